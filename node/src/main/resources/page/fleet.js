// Lists the clusters of a shared arbiter, which sorts those with problems first.
const PERIOD = 2000;
const SIGNS = { good: '✓', warning: '!', unknown: '?', bad: '✕' };

const source = document.getElementById('source');
const warning = document.getElementById('warning');
let shown = '';
const rows = document.querySelector('#clusters tbody');

function cell(content) {
  const cell = document.createElement('td');
  cell.append(content);
  return cell;
}

function name(line) {
  if (!line.page) {
    return line.cluster;
  }
  const link = document.createElement('a');
  link.href = `http://${line.page}/`;
  link.textContent = line.cluster;
  return link;
}

function row(line) {
  const row = document.createElement('tr');
  row.className = line.tone;
  const sign = document.createElement('span');
  sign.className = 'sign';
  sign.textContent = SIGNS[line.tone] ?? '?';
  const first = cell(sign);
  first.append(name(line));
  const none = line.commitsTone === 'unknown' ? 'unknown' : 'no primary';
  row.append(first, cell(line.primary ?? none), cell(line.commits), cell(line.code ? `${line.next} [${line.code}]` : line.next));
  return row;
}

function show(fleet) {
  const all = fleet.clusters;
  const troubled = all.filter(line => line.tone !== 'good').length;
  const room = fleet.room ? ` · capacity for about ${fleet.room.clusters} more` : '';
  source.textContent = (troubled ? `${troubled} of ${all.length} need attention` : `all ${all.length} healthy`) + room;
  document.title = troubled ? `(${troubled}) Regent: clusters` : 'Regent: clusters';
  warning.hidden = !fleet.warning;
  warning.textContent = `This arbiter: ${fleet.warning}`;
  rows.replaceChildren(...all.map(row));
}

async function look() {
  try {
    const answer = await fetch('/regent/clusters');
    if (!answer.ok) {
      throw new Error(`status ${answer.status}`);
    }
    const text = await answer.text();
    if (text !== shown) { // Redrawing would disturb a selection or a click.
      show(JSON.parse(text));
      shown = text;
    }
  } catch (failure) {
    shown = '';
    source.textContent = `the arbiter does not answer: ${failure.message}`;
  }
  setTimeout(look, PERIOD);
}

look();
