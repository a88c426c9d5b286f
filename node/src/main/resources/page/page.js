import {follow} from './live.js';
import {say} from './dom.js';
import {draw} from './picture.js';
import {plot} from './charts.js';
import {remember} from './timeline.js';
import {offer, withdraw} from './orders.js';

const find = id => document.getElementById(id);
const rows = [...find('summary').children];
const clock = new Intl.DateTimeFormat(undefined, {timeStyle: 'long'});
const SECOND = 1000;
let heard = null;

/** It may be this browser that is cut off, and the cluster be well. */
function lose() {
  const name = find('cluster').textContent;
  document.title = `? · ${name}`;
  say(find('source'), heard
      ? `This browser has reached no member since ${clock.format(heard)}. What follows is from then.`
      : 'This browser reaches no member.');
  withdraw();
}

const changes = new Map();

/** No sentence changes more than once a second: whoever reads it, or has it read aloud, gets to its end. */
function change(row, line) {
  const last = changes.get(row) ?? {at: -SECOND};
  clearTimeout(last.later);
  const [title, text] = row.children;
  const sentence = line.code ? `${line.text} [${line.code}]` : line.text;
  if (title.textContent === line.title && text.textContent === sentence) {
    return;
  }
  const now = () => {
    row.className = line.tone;
    say(title, line.title);
    say(text, sentence);
    changes.set(row, {at: performance.now()});
  };
  const wait = last.at + SECOND - performance.now();
  if (wait > 0) last.later = setTimeout(now, wait);
  else now();
}

function show(status, origin) {
  document.body.classList.toggle('stale', !status);
  if (!status) {
    lose();
    return;
  }
  heard = new Date();
  document.title = `${status.summary[0].text} · ${status.cluster}`;
  say(find('cluster'), status.cluster);
  say(find('source'), `${status.clusterState?.paused ? 'paused; ' : ''}live, as ${status.answeredBy} sees it`);
  status.summary.forEach((line, row) => change(rows[row], line));
  const command = status.findings?.find(finding => finding.command && !finding.members.length)?.command;
  find('command').hidden = !command;
  say(find('command').firstElementChild, command ?? '');
  draw(status);
  plot(status, origin);
  remember(status, origin);
  offer(status, origin);
}

follow(show);
