import {make} from './dom.js';

const list = document.getElementById('problems');
const clock = new Intl.DateTimeFormat(undefined, {timeStyle: 'long'});

/** The start time of each problem, computed once so that the text does not flicker. */
let begun = new Map();
let shown = '';

const key = finding => `${finding.members} ${finding.problem}`;

function headline(finding) {
  const where = finding.members.length ? `${finding.members.join(', ')}: ` : '';
  const since = begun.has(key(finding)) ? `, since ${begun.get(key(finding))}` : '';
  const [title] = finding.problem.split(/: | \((?=[^)]*: )/); // A quoted error can be many lines long.
  return make('p', {},
      make('strong', {textContent: `${where}${title}`}),
      `${finding.problem.slice(title.length)}${since}${finding.meaning ? `; ${finding.meaning}` : ''}${finding.code ? ` [${finding.code}]` : ''}`);
}

/** The remedy of the root cause applies to a consequence, unless that has a command of its own. */
function item(finding) {
  const element = make('li', {className: finding.tone}, headline(finding));
  const remedy = finding.remedy || (finding.code === 'UNCLASSIFIED' ? '' : 'this usually resolves automatically');
  if (remedy && (!finding.causedBy || finding.command)) {
    element.append(make('p', {className: 'remedy', textContent: remedy}));
  }
  if (finding.command) element.append(make('p', {className: 'command'}, make('code', {textContent: finding.command})));
  return element;
}

/** Joins consecutive problems that differ only in their member, as regent doctor does. */
function merged(findings) {
  const text = finding => JSON.stringify({...finding, members: null});
  return findings.reduce((all, finding) => all.length && text(all.at(-1)) === text(finding)
      ? [...all.slice(0, -1), {...finding, members: [...all.at(-1).members, ...finding.members]}]
      : [...all, finding], []);
}

/** Lists the problems in the order of the status: each root cause, with its consequences below it. */
export function report(all) {
  const findings = merged(all);
  const now = JSON.stringify(findings.map(finding => ({...finding, forMillis: null})));
  if (now === shown) return; // Redrawing would disturb a selection.
  shown = now;
  begun = new Map(findings.filter(finding => finding.forMillis !== null).map(finding =>
    [key(finding), begun.get(key(finding)) ?? clock.format(new Date(Date.now() - finding.forMillis))]));
  const roots = [];
  for (const finding of findings) {
    if (finding.causedBy && roots.length) roots.at(-1).lastChild.append(item(finding));
    else roots.push(item(finding));
    if (!finding.causedBy) roots.at(-1).append(make('ul', {ariaLabel: 'Consequences'}));
  }
  list.replaceChildren(...roots);
}
