import {follow} from './live.js';
import {say} from './dom.js';
import {draw} from './picture.js';
import {plot} from './charts.js';
import {report} from './problems.js';
import {remember} from './timeline.js';
import {offer, withdraw} from './orders.js';

const find = id => document.getElementById(id);
const rows = [...find('summary').children];
const clock = new Intl.DateTimeFormat(undefined, {timeStyle: 'long'});
const SECOND = 1000;
let heard = null;

/** Reports a lost connection. The cluster may be healthy, with only this browser cut off. */
function lose() {
  const name = find('cluster').textContent;
  document.title = `? · ${name}`;
  say(find('source'), heard
      ? `This browser has not reached any member since ${clock.format(heard)}. The data below is from that time.`
      : 'This browser cannot reach any member.');
  withdraw();
}

const changes = new Map();

/** Updates a summary line at most once a second, so that people and screen readers can finish reading it. */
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

/** Adds the time of the last backup to the verdict. A member that runs Regent 0.4.0 sends no verdict. */
function backupLine(status) {
  const line = status.backupSummary ?? (status.backups && {title: 'Backups', text: status.backups.text, tone: 'unknown'});
  const last = status.members.map(member => member.lastBackup).filter(time => time).sort().at(-1);
  const lastText = last ? `; last backup ${last.replace('T', ' ').replace('Z', '+00')}` : '';
  const secondText = status.backups?.second ? `. Second repository: ${status.backups.second.text}` : '';
  return line && {...line, text: line.text + lastText + secondText};
}

function show(status, origin) {
  document.body.classList.toggle('stale', !status);
  if (!status) {
    lose();
    return;
  }
  heard = new Date();
  const findings = status.findings ?? [];
  const causes = findings.filter(finding => !finding.causedBy).length;
  document.title = `${causes ? `(${causes}) ` : ''}${status.summary[0].text} · ${status.cluster}`;
  say(find('cluster'), status.cluster);
  say(find('source'), `${status.clusterState?.paused ? 'paused; ' : ''}live, as seen by ${status.answeredBy}`);
  status.summary.forEach((line, row) => change(rows[row], line));
  const wait = status.waitingFor;
  find('waiting').hidden = !wait || status.summary.some(line => line.text.includes(wait.text));
  const unknown = wait?.reason === 'COPY' ? '' : ', no estimate of the end';
  say(find('waiting'), wait ? `${wait.text}; ${Math.floor(wait.forMillis / SECOND)} s so far${
    wait.leftMillis === null ? unknown : `, about ${Math.ceil(wait.leftMillis / SECOND)} s left`}` : '');
  const backups = backupLine(status);
  find('backups').hidden = !backups;
  if (backups) change(find('backups'), backups);
  report(findings);
  draw(status);
  plot(status, origin);
  remember(status, origin);
  offer(status, origin);
}

follow(show);
