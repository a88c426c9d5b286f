/** Creates an element with these properties and children. */
export function make(tag, properties = {}, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

/** Sets the text only if it differs, to avoid needless repaints and screen reader announcements. */
export function say(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/** The WAL that a standby has not confirmed, or has not replayed if that is more. */
export const lag = member => Math.max(member.lagBytes, member.replay?.bytes ?? 0);

export function bytes(number) {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  let unit = 0;
  while (number >= 1000 && unit < units.length - 1) {
    number /= 1000;
    unit++;
  }
  return `${unit && number < 100 ? number.toFixed(1) : Math.round(number)} ${units[unit]}`;
}
