import {make, say} from './dom.js';

/** The number of rows shown initially, and added by each click. */
const SHOWN = 50;

/** These kinds are always shown. Consecutive rows of other kinds are collapsed. */
const NOTEWORTHY = new Set(['failover', 'switchover', 'start', 'outage', 'database', 'order', 'cluster', 'setting', 'hook', 'finding']);
const CHANGES = new Set(['failover', 'switchover']);
const FEW = 3;

/** The interval between requests while the status is unchanged, because members record some entries later. */
const PERIOD = 10000;

const find = id => document.getElementById(id);
const list = find('timeline');
const older = find('older');
const items = new Map();
const folds = new Map();
const today = new Intl.DateTimeFormat(undefined, {timeStyle: 'medium'});
const earlier = new Intl.DateTimeFormat(undefined, {dateStyle: 'medium', timeStyle: 'medium'});
let shown = SHOWN;
let known = '';
let asked = 0;

function clock(at) {
  const date = new Date(at);
  return (date.toDateString() === new Date().toDateString() ? today : earlier).format(date);
}

const time = at => make('time', {dateTime: at, title: `${at} (UTC)`, textContent: clock(at)});

const words = stage => stage.replace(/([A-Z])/g, ' $1').toLowerCase();

/** How long each stage of a failover took, drawn to scale. */
function stages(facts) {
  const took = Object.entries(facts.stagesMillis);
  const whole = took.reduce((sum, [, millis]) => sum + millis, 0) || 1;
  let begin = 0;
  const rows = took.map(([stage, millis]) => {
    const bar = make('i');
    bar.style.marginLeft = `${100 * begin / whole}%`;
    bar.style.width = `${100 * millis / whole}%`;
    begin += millis;
    return make('tr', {}, make('th', {scope: 'row', textContent: words(stage)}),
        make('td', {textContent: `${millis} ms`}), make('td', {className: 'scale'}, bar));
  });
  const votes = facts.votes?.length ? `Votes: ${facts.votes.join(', ')}` : 'No votes were needed';
  return [make('table', {}, make('tbody', {}, ...rows)), make('p', {textContent: votes})];
}

function item(entry) {
  const line = [time(entry.at), make('b', {textContent: entry.member}), make('span', {textContent: entry.sentence})];
  return make('li', {className: entry.kind}, entry.facts?.stagesMillis
      ? make('details', {}, make('summary', {}, ...line), ...stages(entry.facts))
      : make('div', {}, ...line));
}

/** Arranges the elements in this order, without closing them or moving the focus. */
function arrange(parent, elements) {
  elements.forEach((element, i) => {
    if (parent.children[i] !== element) parent.insertBefore(element, parent.children[i] ?? null);
  });
  while (parent.children.length > elements.length) parent.lastChild.remove();
}

/** Collapses several rows, newest first, into one that is identified by its oldest row. */
function fold(run) {
  const oldest = run.at(-1).element;
  if (!folds.has(oldest)) {
    const text = make('span');
    const content = make('ol');
    folds.set(oldest, {text, content, element: make('li', {className: 'rest'},
        make('details', {}, make('summary', {}, time(run.at(-1).entry.at), make('b'), text), content))});
  }
  const {text, content, element} = folds.get(oldest);
  const members = [...new Set(run.map(({entry}) => entry.member))].sort();
  say(text, `${run.length} minor changes on ${members.join(', ')} until ${clock(run[0].entry.at)}`);
  arrange(content, run.map(({element: row}) => row));
  return element;
}

function rows(entries) {
  const all = [];
  let run = [];
  const close = () => {
    all.push(...run.length > FEW ? [fold(run)] : run.map(({element}) => element));
    run = [];
  };
  for (const each of entries) {
    if (NOTEWORTHY.has(each.entry.kind) || each.entry.facts?.step?.startsWith('wal-')) {
      close();
      all.push(each.element);
    } else {
      run.push(each);
    }
  }
  close();
  return all;
}

function draw() {
  const entries = [...items.values()].sort((a, b) => b.at - a.at || a.fromEnd - b.fromEnd);
  const all = rows(entries);
  arrange(list, all.slice(0, shown));
  older.hidden = all.length <= shown;
  const last = entries.find(({entry}) => CHANGES.has(entry.kind))?.entry;
  say(find('last-change'), last ? `Last failover or switchover: ${clock(last.at)}, ${last.sentence}` : '');
}

/** Fetches all histories through one member, because this browser may not reach the others. */
async function refresh(origin) {
  const answer = await fetch(`${origin}/regent/histories`, {signal: AbortSignal.timeout(5000)});
  const {entries, silent} = await answer.json();
  let at = Infinity; // The node places an entry of a clock that was ahead before entries with earlier times.
  [...entries].reverse().forEach((entry, fromEnd) => {
    const key = `${entry.member} ${entry.number}`;
    at = Math.min(at, Date.parse(entry.at));
    items.set(key, {entry, element: items.get(key)?.element ?? item(entry), at, fromEnd});
  });
  say(find('missing'), silent.length ? `Entries are missing from unreachable members: ${silent.join(', ')}.` : '');
  draw();
}

/** Ignores a failure, because another request follows. */
function ask(origin) {
  asked = performance.now();
  refresh(origin).catch(() => {});
}

/** Refreshes the history when the status has changed, and otherwise once per period. */
export function remember(status, origin) {
  const state = status.clusterState;
  const now = JSON.stringify([state?.epoch, state?.revision,
    status.members.map(member => [member.role, member.reachable, member.ready]), status.findings?.map(finding => finding.code)]);
  if (now !== known) setTimeout(ask, 3000, origin); // A failover is recorded only after it has completed.
  if (now !== known || performance.now() - asked > PERIOD) ask(origin);
  known = now;
}

older.addEventListener('click', () => {
  shown += SHOWN;
  draw();
});
