// Streams the status from one member, and switches to another when necessary.

/** This timeout is longer than a member needs to answer while other members are down. */
const SILENCE = 1500;

/** The polling interval of a background tab, which keeps its title current. */
const GLANCE = 10000;

/** The interval between searches for a member with a better view. */
const PATIENCE = 3000;

const home = location.origin;

/** Returns the member's origin, with the same protocol as this UI. */
export const address = member => `${location.protocol}//${member.page}`;

const answering = status => status.members.filter(member => member.reachable).length;

/**
 * Calls `show` with each status and its origin, or with null while no member answers. If the current
 * member stops answering or is cut off from the majority, switches to the first member with a better
 * view. If all views are equally good, prefers the member that served the UI.
 */
export function follow(show) {
  const streams = new Map();
  let origins = [home];
  let current = null;
  let last = null;
  let asked = 0;
  let watch = 0;
  let glances = 0;

  function listen(origin) {
    if (streams.has(origin)) return;
    const stream = new EventSource(`${origin}/regent/live`);
    streams.set(origin, stream);
    stream.onmessage = event => hear(origin, JSON.parse(event.data));
    stream.onerror = () => {
      close(origin);
      if (origin === current) ask();
    };
  }

  function close(origin) {
    streams.get(origin)?.close();
    streams.delete(origin);
  }

  function hear(origin, status) {
    const more = current ? answering(status) - answering(last) : 1;
    if (origin !== current && (more < 0 || (more === 0 && origin !== home))) {
      close(origin);
      return;
    }
    if (origin !== current) [...streams.keys()].filter(other => other !== origin).forEach(close);
    current = origin;
    last = status;
    origins = [...new Set([home, ...status.members.map(address)])];
    show(status, origin);
    expect();
    const alone = answering(status) * 2 <= status.members.length;
    if ((alone || origin !== home) && performance.now() - asked > PATIENCE) {
      asked = performance.now();
      (alone ? origins : [home]).forEach(listen);
    }
  }

  function expect() {
    clearTimeout(watch);
    watch = setTimeout(() => {
      if (!current) show(null);
      ask();
    }, SILENCE);
  }

  function ask() {
    current = null;
    asked = performance.now();
    origins.forEach(listen);
    expect();
  }

  async function glance() {
    for (const origin of origins) {
      try {
        const answer = await fetch(`${origin}/regent/status`, {signal: AbortSignal.timeout(SILENCE)});
        const status = await answer.json();
        if (answer.ok && document.hidden) show(status, origin);
        if (answer.ok) return;
      } catch {
        // Try the other members.
      }
    }
    if (document.hidden) show(null);
  }

  document.addEventListener('visibilitychange', () => {
    clearInterval(glances);
    if (document.hidden) {
      clearTimeout(watch);
      [...streams.keys()].forEach(close);
      glances = setInterval(glance, GLANCE);
    } else {
      ask();
    }
  });
  ask();
}
