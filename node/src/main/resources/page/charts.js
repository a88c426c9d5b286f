import {bytes, lag, make, say} from './dom.js';

const SHOWN = 3600;
const LEAST = 300;
const dark = matchMedia('(prefers-color-scheme: dark)');
const place = document.getElementById('charts');
const dashes = [[], [6, 4], [2, 3], [10, 3, 2, 3]];

const clock = new Intl.DateTimeFormat(undefined, {timeStyle: 'short'});
const milliseconds = number => `${number < 10 ? number.toFixed(1) : Math.round(number)} ms`;

/** The charts: `of` returns a value per member, and `least` is the smallest maximum of the y axis. */
const charts = [
  {title: 'WAL written', least: 1000, unit: number => `${bytes(number)}/s`, of: rate},
  {title: 'Replication delay per commit', least: 1, unit: milliseconds, of: status => standbys(status, member => member.delayMicros / 1000)},
  {title: 'Replication lag', least: 1000, unit: bytes, of: status => standbys(status, lag)},
];

let before = null;

function position(lsn) {
  const [high, low] = lsn.split('/').map(part => parseInt(part, 16));
  return high * 2 ** 32 + low;
}

function rate(status, now) {
  const primary = status.members.find(member => member.role === 'primary' && member.lsn);
  const last = before;
  before = primary && {name: primary.member, at: now, lsn: position(primary.lsn)};
  return last && before && last.name === before.name
      ? {[primary.member]: Math.max(0, before.lsn - last.lsn) / (now - last.at)}
      : {};
}

function standbys(status, value) {
  return Object.fromEntries(status.members
      .filter(member => member.role === 'standby' && member.lagBytes !== null)
      .map(member => [member.member, value(member)]));
}

function colour(name) {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim();
}

function begin(chart) {
  chart.value = make('span');
  chart.canvas = make('div');
  place.append(make('figure', {}, make('figcaption', {}, make('h2', {textContent: chart.title}), chart.value),
      chart.canvas));
  chart.times = [];
  chart.lines = new Map();
}

/** Creates the chart. Runs again when a member is added or the colour scheme changes. */
function build(chart) {
  const axis = {stroke: colour('--muted'), grid: {stroke: colour('--line'), width: 1}, ticks: {show: false},
    font: '11px system-ui'};
  chart.plot?.destroy();
  chart.plot = new uPlot({
    width: chart.canvas.clientWidth,
    height: 120,
    legend: {show: false},
    cursor: {show: false},
    scales: {
      x: {range: plot => [Math.min(plot.data[0][0] ?? Infinity, Date.now() / 1000 - LEAST), Date.now() / 1000]},
      y: {range: (plot, lowest, highest) => [0, Math.max(chart.least, highest * 1.1)]},
    },
    axes: [{...axis, space: 70, size: 28, values: (plot, times) => times.map(at => clock.format(at * 1000))}, {...axis, size: 64, space: 34, values: (plot, values) => values.map(chart.unit)}],
    series: [{}, ...[...chart.lines.keys()].map((name, i) => (
      {stroke: colour('--accent'), width: 1.5, dash: dashes[i % dashes.length], points: {show: false}}))],
  }, [chart.times, ...chart.lines.values()], chart.canvas);
}

function add(chart, now, values) {
  const names = Object.keys(values);
  const fresh = names.filter(name => !chart.lines.has(name));
  fresh.forEach(name => chart.lines.set(name, chart.times.map(() => null)));
  chart.times.push(now);
  chart.lines.forEach((line, name) => line.push(values[name] ?? null));
  while (chart.times[0] < now - SHOWN) {
    chart.times.shift();
    chart.lines.forEach(line => line.shift());
  }
  say(chart.value, names.map(name => `${name} ${chart.unit(values[name])}`).join(', ') || 'none');
  if (fresh.length || !chart.plot) build(chart);
  else chart.plot.setData([chart.times, ...chart.lines.values()]);
}

charts.forEach(begin);

/** Loads the hour before the UI was opened from the member that serves it. */
async function recall(origin) {
  try {
    const answer = await fetch(`${origin}/regent/hour`, {signal: AbortSignal.timeout(2000)});
    for (const moment of answer.ok ? await answer.json() : []) {
      charts.forEach(chart => add(chart, moment.at / 1000, chart.of(moment, moment.at / 1000)));
    }
  } catch {
    // The charts start empty.
  }
  recalled = true;
}

let recalled = false;
let recalling = null;

/** Adds a sample, at most once a second. */
export function plot(status, origin) {
  const now = Date.now() / 1000;
  if (!recalled) {
    recalling ??= recall(origin);
    return;
  }
  if (now - (charts[0].times.at(-1) ?? 0) < 0.9) return;
  charts.forEach(chart => add(chart, now, chart.of(status, now)));
}

dark.addEventListener('change', () => charts.filter(chart => chart.plot).forEach(build));
addEventListener('resize', () => charts.forEach(chart =>
    chart.plot?.setSize({width: chart.canvas.clientWidth, height: 120})));
