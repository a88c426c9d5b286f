import {make, say} from './dom.js';

const TOKEN = 'regent operator token';
const RETRY_FOR = 10000;

/** An accepted command that has not completed by this time is reported as failed. */
const LIMIT = 60000;

/** Whether a token would cross the network unencrypted. */
const insecure = location.protocol === 'http:' && !['localhost', '127.0.0.1', '[::1]'].includes(location.hostname);
const find = id => document.getElementById(id);
const dialog = find('order');
const output = dialog.querySelector('output');
const confirm = find('order-confirm');
const input = find('order-token').querySelector('input');
const successors = find('order-to').querySelector('select');
let status = null;
let order = null;
let waiting = null;

const primary = () => status.clusterState?.primary;
const inSync = () => status.clusterState?.inSync.map(copy => copy.member) ?? [];

/** The estimate is null while replay makes no progress. */
const hasBacklog = ({inSync, replay}) => inSync && replay && (replay.millis ?? Infinity) > 1000;

const ORDERS = {
  'switch-over': {
    title: 'Switch over',
    effect: () => `${inSync().join(' or ') || 'A standby'} becomes the primary, and ${primary()} its standby. `
        + (status.members.some(hasBacklog)
          ? 'A standby has a backlog of WAL to replay, so clients may be unable to write for a long time. They must reconnect. '
          : 'Clients cannot write for about a second, and must reconnect. ')
        + 'No commit is lost.',
    document: () => ({order: 'switch-over', during: status.clusterState.epoch, to: successors.value}),
    done: before => status.clusterState.epoch > before.epoch && status.summary[0].tone === 'good'
        && (primary() === before.primary ? `Not done: ${primary()} is the primary again` : `${primary()} is the primary now`),
  },
  pause: {
    title: 'Pause automatic failover',
    effect: () => `${primary()} keeps serving clients. If it fails, no standby takes over until you resume.`,
    document: () => ({order: 'pause'}),
    done: () => status.clusterState.paused && 'Paused: no standby takes over until you resume',
  },
  resume: {
    title: 'Resume automatic failover',
    effect: () => 'A standby takes over again when the primary fails. If it has failed already, one does so now.',
    document: () => ({order: 'resume'}),
    done: () => !status.clusterState.paused && 'Resumed: failover is automatic again',
  },
};

function ask(name) {
  order = ORDERS[name];
  waiting = null;
  say(find('order-title'), order.title);
  say(find('order-effect'), order.effect());
  say(confirm, order.title);
  say(output, '');
  find('order-to').hidden = name !== 'switch-over' || inSync().length < 2;
  successors.replaceChildren(make('option', {value: '', textContent: 'whichever has the most WAL'}),
      ...inSync().map(member => make('option', {value: member, textContent: member})));
  say(find('order-token').querySelector('small'),
      `On ${status.answeredBy}: cat /var/lib/regent/witness/operator.token. The browser keeps the token until you close this tab.`);
  settle(insecure);
  find('order-by-https').hidden = !insecure;
  find('order-by-https').querySelector('a').href = location.href.replace('http:', 'https:');
  dialog.showModal();
}

function settle(over) {
  find('order-token').hidden = insecure || Boolean(sessionStorage.getItem(TOKEN));
  confirm.hidden = over;
  confirm.disabled = false;
  say(dialog.querySelector('[value=close]'), over ? 'Close' : 'Cancel');
}

async function send(text) {
  const answer = await fetch('/regent/orders', {
    method: 'POST', body: text, headers: {Authorization: `Bearer ${sessionStorage.getItem(TOKEN)}`}});
  if (answer.status === 401) sessionStorage.removeItem(TOKEN);
  return answer.json();
}

/** Sends the command, and retries a temporary rejection for a while, as the CLI does. */
async function give() {
  if (input.value) sessionStorage.setItem(TOKEN, input.value.trim());
  input.value = '';
  confirm.disabled = true;
  say(output, 'Sending …');
  const before = {...status.clusterState, at: performance.now()};
  const text = JSON.stringify(order.document());
  try {
    let answer = await send(text);
    while (!answer.accepted && answer.passing && performance.now() - before.at < RETRY_FOR) {
      await new Promise(then => setTimeout(then, 250));
      answer = await send(text);
    }
    say(output, answer.accepted ? `${answer.sentence} …` : `Rejected: ${answer.reason}`);
    if (answer.accepted) waiting = before;
    settle(answer.accepted);
  } catch {
    say(output, 'This member did not answer. Check the status to see whether the command took effect.');
    settle(true);
  }
}

/** Updates the buttons. Commands go only to the member that served the UI, because each member has its own token. */
export function offer(now, origin) {
  status = now;
  const away = origin !== location.origin;
  const title = away ? `Open the web UI of ${status.answeredBy} at ${origin} to send commands` : '';
  const paused = Boolean(status.clusterState?.paused);
  say(find('pause'), paused ? 'Resume …' : 'Pause …');
  find('pause').value = paused ? 'resume' : 'pause';
  for (const button of find('orders').children) {
    button.disabled = away || !status.clusterState;
    button.title = title;
  }
  const isReady = role => status.members.some(member => member.role === role && member.ready && (role === 'primary' || member.inSync));
  if (!away && !(isReady('primary') && isReady('standby'))) {
    find('switch-over').disabled = true;
    find('switch-over').title = 'A switchover needs a primary, and a standby that is in sync';
  }
  const took = waiting && performance.now() - waiting.at;
  const done = waiting && order.done(waiting);
  if (done || took > LIMIT) {
    say(output, done ? `${done}, after ${(took / 1000).toFixed(1)} s.` : 'The command did not complete within a minute. See the history.');
    waiting = null;
  }
}

/** Disables the buttons while no member is reachable. */
export function withdraw() {
  for (const button of find('orders').children) {
    button.disabled = true;
    button.title = 'No member answers';
  }
}

find('switch-over').addEventListener('click', () => ask('switch-over'));
find('pause').addEventListener('click', event => ask(event.target.value));
confirm.addEventListener('click', give);
input.addEventListener('keydown', event => {
  if (event.key === 'Enter') {
    event.preventDefault();
    give();
  }
});
