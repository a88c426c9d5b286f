import {bytes, lag, make, say} from './dom.js';

const still = matchMedia('(prefers-reduced-motion: reduce)');
const list = document.getElementById('members');
const links = document.getElementById('links');
const cards = new Map();
let drawn = '';
let shown = null;

function card(name) {
  const parts = {
    name: make('h2', {textContent: name}),
    role: make('strong'),
    phase: make('p'),
    bar: make('i'),
  };
  const facts = make('dl');
  for (const [key, title] of Object.entries({
    writes: 'Clients', copy: 'Data', cache: 'Cache', lease: 'Lease', vote: 'Vote', reaches: 'Reaches'})) {
    parts[key] = make('dd');
    facts.append(make('div', {className: key}, make('dt', {textContent: title}), parts[key]));
  }
  parts.behind = make('dd', {className: 'behind'});
  parts.copy.after(parts.behind);
  parts.leaseText = make('span');
  parts.lease.append(make('span', {className: 'bar'}, parts.bar), parts.leaseText);
  parts.slots = make('p', {className: 'slots'});
  parts.misses = make('p', {className: 'misses'});
  parts.saved = make('p', {className: 'saved'});
  parts.trouble = make('p', {className: 'trouble'});
  parts.item = make('li', {}, make('header', {}, parts.name, parts.role), parts.phase, facts, parts.slots, parts.misses, parts.saved, parts.trouble);
  list.append(parts.item);
  return parts;
}

/** Lists the logical replication slots and their consumers. For a standby, lists only slots that the primary lacks. */
function readers(member) {
  const slots = (member.slots ?? []).filter(slot => member.role === 'primary' || slot.state === 'former');
  const named = slots.slice(0, 10).map(slot =>
    `${slot.slot}: ${slot.reader ?? 'no consumer'}, retains ${bytes(slot.retainedBytes)}, ${slot.state.replaceAll('-', ' ')}`);
  const atLeast = member.slots?.length >= 100 ? 'at least ' : ''; // The status lists only 100 slots.
  return named.join('; ') + (slots.length > 10 ? ` and ${atLeast}${slots.length - 10} more` : '');
}

/** Lists a member's lapses, late renewals and delays of more than half a lease, as regent status does. */
function nearMisses(day, leaseMillis) {
  if (!day) return '';
  const count = (n, what) => n > 0 && `${n} ${what}${n === 1 ? '' : 's'}`;
  const longest = (millis, what) => millis > leaseMillis / 2 && `longest ${what} ${(millis / 1000).toFixed(1)} s`;
  const parts = [
    count(day.lapses, 'lease lapse'), count(day.lateRenewals, 'late renewal'),
    longest(day.longestPauseMillis, 'pause'), longest(day.longestClockJumpMillis, 'clock jump'),
    longest(day.longestRoundTripMillis, 'round trip'), longest(day.longestFsyncMillis, 'fsync'),
  ].filter(part => part);
  return parts.length ? `Near misses in 24 h: ${parts.join(', ')}` : '';
}

/** Lists the folders in which a member has saved commits that the primary lacks. */
function savedWal(folders) {
  const named = folders.map(({folder, commits}) => `${commits ?? 'an unknown number of'} commit${commits === 1 ? '' : 's'} in ${folder}`);
  return named.length ? `Saved WAL that the primary lacks: ${named.join('; ')}. Clients may have seen these commits succeed.` : '';
}

/** Returns the members that this one does not reach. Its gossip omits those that were stopped gracefully. */
function missed(member, status) {
  return member.unreachable && status.members.filter(other => member.unreachable.includes(other.member)
      || other.cutOffFrom?.includes(member.member)
      || (!other.reachable && !other.cutOffFrom?.length)).map(other => other.member);
}

function reaches(member, status) {
  const names = missed(member, status);
  if (!names) return 'unknown';
  return names.length ? `all except ${names.join(', ')}` : 'all members';
}

/** Animates the remaining lease time until the next status shows a renewal. */
function run(bar, member, whole) {
  const left = Math.min(1, (member.leaseLeftMillis ?? 0) / whole);
  bar.getAnimations().forEach(animation => animation.cancel());
  bar.style.transform = `scaleX(${left})`;
  if (left && !still.matches) {
    bar.animate({transform: [`scaleX(${left})`, 'scaleX(0)']},
        {duration: member.leaseLeftMillis, fill: 'forwards'});
  }
}

function cache({role, cache: state}) {
  if (role !== 'standby' || !state?.hotBytes) return '';
  return `${state.state}, ${Math.round(100 * state.cachedBytes / state.hotBytes)} % of ${bytes(state.hotBytes)}`;
}

function update(parts, member, status) {
  const data = member.postgresPort !== null;
  const voters = status.clusterState?.witnesses ?? [];
  parts.item.className = [
    member.reachable ? member.role : 'silent', data ? 'data' : '', member.ready ? 'ready' : ''].join(' ');
  say(parts.role, member.reachable ? member.role.replace('none', '') : 'no answer');
  say(parts.phase, member.reachable ? member.phase : `unreachable from ${status.answeredBy}`);
  say(parts.writes, member.fence ? (member.fence.open ? 'can write' : 'cannot write') : 'unknown');
  const primary = status.members.find(other => other.member === status.clusterState?.primary);
  const remote = primary && primary.site !== member.site;
  say(parts.copy, member === primary ? (member.role === 'primary' ? 'primary' : 'last known primary')
      : member.inSync ? 'in sync' : remote ? `remote standby, site ${member.site || '(unnamed)'}` : 'not in sync');
  say(parts.behind, member.lagBytes === null ? '' : `${bytes(lag(member))} behind`);
  const longer = member.longerLease && `${(member.longerLease.millis / 1000).toFixed(1)} s, because ${member.longerLease.reason}`;
  say(parts.leaseText, member.leaseLeftMillis ? longer ?? 'valid' : member.reachable ? 'none' : 'unknown');
  run(parts.bar, member, status.leaseMillis);
  say(parts.vote, !voters.length || voters.includes(member.member) ? 'counts' : 'does not count');
  say(parts.reaches, reaches(member, status));
  say(parts.cache, cache(member));
  parts.cache.parentNode.hidden = !cache(member);
  say(parts.slots, readers(member));
  say(parts.misses, nearMisses(member.nearMisses, status.leaseMillis));
  say(parts.saved, savedWal(member.savedWal ?? []));
  const codes = (status.findings ?? []).filter(finding => finding.members.includes(member.member)).map(finding => finding.code);
  say(parts.trouble, [...new Set(codes)].join(', '));
}

/** Returns a curve between two cards, both whole and split into one half per end. */
function halves(from, to, depth, sideways) {
  const bend = sideways
      ? [from[0] + 2 * depth, (from[1] + to[1]) / 2]
      : [(from[0] + to[0]) / 2, from[1] + 2 * depth];
  const between = (a, b) => [(a[0] + b[0]) / 2, (a[1] + b[1]) / 2];
  const first = between(from, bend);
  const last = between(bend, to);
  const middle = between(first, last);
  return {
    middle,
    whole: `M${from}Q${bend} ${to}`,
    near: `M${from}Q${first} ${middle}`,
    far: `M${to}Q${last} ${middle}`,
  };
}

function shape(tag, attributes, text = '') {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  element.textContent = text;
  return element;
}

/** Returns where a line leaves a card: at its top or bottom, or at its side if the cards are stacked. */
function anchor(name, edge, sideways, shift = 0) {
  const box = cards.get(name).item;
  const {offsetLeft: x, offsetTop: y, offsetWidth: width, offsetHeight: height} = box;
  return sideways
      ? [edge === 'wal' ? x + width : x, y + height / 2 + shift]
      : [x + width / 2 + shift, edge === 'wal' ? y : y + height];
}

function seen(observer, subject, status) {
  const names = missed(observer, status);
  if (!names) return 'unknown';
  return names.includes(subject.member) ? 'broken' : 'whole';
}

function connect(status) {
  const members = status.members;
  const sideways = members.length > 1
      && cards.get(members[0].member).item.offsetLeft === cards.get(members[1].member).item.offsetLeft;
  const primary = members.find(member => member.role === 'primary');
  const shapes = [];
  members.forEach((one, i) => members.slice(i + 1).forEach((other, gap) => {
    const line = halves(anchor(one.member, 'reach', sideways, 12), anchor(other.member, 'reach', sideways, -12),
        (sideways ? -1 : 1) * (10 + 9 * gap), sideways);
    const views = [seen(one, other, status), seen(other, one, status)];
    shapes.push(shape('path', {d: line.near, class: `reach ${views[0]}`}));
    shapes.push(shape('path', {d: line.far, class: `reach ${views[1]}`}));
    if (views.includes('broken')) {
      shapes.push(shape('text', {x: line.middle[0], y: line.middle[1] + 5, class: 'cut'}, '✕'));
    }
  }));
  members.filter(member => primary && member !== primary && member.lagBytes !== null).forEach(standby => {
    const source = standby.upstream ? members.find(member => member.member === standby.upstream) : primary;
    if (!source) return; // This standby restores from the WAL archive.
    const gap = Math.abs(members.indexOf(standby) - members.indexOf(source));
    const ahead = members.indexOf(standby) > members.indexOf(source) ? 1 : -1;
    const line = halves(anchor(source.member, 'wal', sideways, 14 * ahead),
        anchor(standby.member, 'wal', sideways, -14 * ahead), (sideways ? 1 : -1) * (12 + 10 * gap), sideways);
    shapes.push(shape('path', {d: line.whole, class: `wal ${standby.inSync ? 'in-sync' : ''}`, 'marker-end': 'url(#arrow)'}));
    if (!sideways && !list.classList.contains('many')) {
      shapes.push(shape('text', {x: line.middle[0], y: line.middle[1] - 7, class: 'lag'},
          `WAL, ${bytes(lag(standby))} behind`));
    }
  });
  const arrow = shape('marker', {
    id: 'arrow', viewBox: '0 0 8 8', refX: 7, refY: 4, markerWidth: 5, markerHeight: 5, orient: 'auto'});
  arrow.append(shape('path', {d: 'M0 0 8 4 0 8z'}));
  links.replaceChildren(arrow, ...shapes);
}

/** Redraws the lines only if they have changed, because redrawing restarts their animation. */
function reconnect(status) {
  const now = JSON.stringify([innerWidth, status.members.map(member =>
      [member.member, member.role, member.inSync, member.upstream, member.lagBytes, lag(member), missed(member, status), cards.get(member.member).item.offsetHeight])]);
  if (now !== drawn) connect(status);
  drawn = now;
}

export function draw(status) {
  shown = status;
  const names = status.members.map(member => member.member);
  cards.forEach((parts, name) => {
    if (!names.includes(name)) {
      parts.item.remove();
      cards.delete(name);
    }
  });
  for (const member of status.members) {
    if (!cards.has(member.member)) cards.set(member.member, card(member.member));
    update(cards.get(member.member), member, status);
  }
  list.classList.toggle('many', names.length > 3); // Labels on the lines would overlap.
  reconnect(status);
}

addEventListener('resize', () => shown && reconnect(shown));
