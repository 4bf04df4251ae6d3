// What stands round Gantt charts: caption, search for a job, table.

import { caption, empty, foldedTable, h, table } from '../dom.js';
import { count, counted, percent } from '../format.js';
import { timeLabel } from '../time_axis.js';
import { GanttChart } from './chart.js';
import { fateLegend } from './fates.js';
import { GanttModel } from './model.js';
import { scopeText } from './section_text.js';

/** Brings a job into view, in all charts that have it. Returns whether any has. */
function goTo(job, charts, view) {
  const spans = charts.map((chart) => chart.spanOf(job)).filter(Boolean);
  if (spans.length === 0) return false;
  const starts = spans.map(([start]) => start);
  const ends = spans.map(([, end]) => end);
  const longest = Math.max(...spans.map(([start, end]) => end - start), view.end * 1e-4);
  view.set(Math.min(...starts) - 2 * longest, Math.max(...ends) + 2 * longest);
  for (const chart of charts) chart.speak(chart.spanOf(job) ? job : null);
  return true;
}

function finder(charts, view) {
  const input = h('input', {
    type: 'text',
    inputmode: 'numeric',
    id: 'job-number',
    autocomplete: 'off',
    size: '10',
  });
  const answer = h('span', { class: 'answer', role: 'status' });
  return h(
    'form',
    {
      class: 'finder',
      onsubmit: (event) => {
        event.preventDefault();
        const job = Number(input.value.trim());
        const found = input.value.trim() !== '' && goTo(job, charts, view);
        answer.textContent = found ? '' : `job ${input.value.trim() || '?'} is not drawn`;
      },
    },
    h('label', { for: 'job-number' }, 'Find job'),
    input,
    h('button', { type: 'submit' }, 'Show'),
    answer,
  );
}

function zoomButtons(view) {
  const button = (text, label, action) =>
    h('button', { type: 'button', 'aria-label': label, title: label, onclick: action }, text);
  return h(
    'div',
    { class: 'zoom' },
    button('+', 'Zoom in', () => view.zoom(0.5)),
    button('−', 'Zoom out', () => view.zoom(2)),
    button('Whole run', 'Show the whole run', () => view.reset()),
  );
}

function laneTable(model, tiers, view) {
  return table({
    caption: 'What each lane carried',
    head: ['Lane', 'tier', 'cores', 'bars', 'cores held by bars'],
    text: 2,
    rows: model.lanes.map((lane) => [
      lane.name,
      tiers[lane.tier].name,
      count(lane.cores),
      count(lane.bars.length),
      percent(model.areaOf(lane) / (lane.cores * view.end)),
    ]),
  });
}

function help(gantt) {
  const size = 'as long as it ran, as high as the cores it held, so that empty space is idle; ';
  return (
    (gantt.replica
      ? `A bar is a replica of a job: ${size}shades only tell neighbours apart, and a replica that came ` +
        'to nothing is drawn at least so wide that it can be seen. '
      : `A bar is a job: ${size}shades only tell neighbours apart, and a contrasting right end ` +
        'marks a job stopped at its time limit. ') +
    'Cores are packed for the eye, not those of the real nodes. '
  );
}

const controls =
  'Point at a bar for the job’s details. Drag to zoom in, double-click to see the ' +
  'whole run; after a click on the chart the wheel zooms; shift and drag moves. With the ' +
  'keyboard, ← and → go from job to job, + and − zoom, shift with an arrow moves.';

function rangeText(view) {
  const range = h('span', { class: 'range-text' });
  const say = () => {
    const step = view.span / 6;
    const label = (at) => timeLabel(round(at, step), step);
    range.textContent = `${label(view.min)} – ${label(view.max)}`;
  };
  say();
  view.subscribe(say);
  return range;
}

function chartOf({ gantt, tiers }, view) {
  const model = new GanttModel(gantt);
  return new GanttChart(
    model,
    tiers,
    view,
    `Jobs on ${counted(model.lanes.length, 'lane')} over time; ` +
      `${counted(model.barsOfJob.size, 'job')} drawn. Arrow keys go from job to job.`,
  );
}

/**
 * Shows runs over the same time, one below the other.
 * @param {HTMLElement} body
 * @param {{name?: string, gantt: object, tiers: object[]}[]} runs each with a bar at least
 * @param {import('../time_view.js').TimeView} view
 */
export function showRuns(body, runs, view) {
  const charts = runs.map((run) => chartOf(run, view));
  const parts = runs.map(({ name, gantt }, i) => [
    name ? h('h3', {}, name) : null,
    gantt.fate ? fateLegend(gantt.fate) : null,
    charts[i].readout,
    charts[i].element,
  ]);
  const scopes = runs.map(({ gantt }, i) => scopeText(gantt, charts[i].model.barsOfJob.size));
  const isOneScope = scopes.every((scope) => scope === scopes[0]);
  body.append(
    h(
      'figure',
      {},
      h('div', { class: 'tools' }, zoomButtons(view), rangeText(view), finder(charts, view)),
      ...parts.flat(),
      caption(
        isOneScope ? scopes[0] : runs.map(({ name }, i) => `${name}: ${scopes[i]}`).join(' '),
        ' ',
        help(runs[0].gantt),
        h('span', { class: 'screen-only' }, controls),
      ),
    ),
    ...runs.map(({ name, tiers }, i) =>
      foldedTable(`Lanes${name ? ` of ${name}` : ''} as a table`, () =>
        laneTable(charts[i].model, tiers, view),
      ),
    ),
  );
  for (const chart of charts) chart.start();
}

export function showGantt({ gantt, load }, view) {
  const body = document.getElementById('gantt-body');
  if (gantt.lane.length > 0) showRuns(body, [{ gantt, tiers: load.tiers }], view);
  else body.append(empty('No job ran, so there is nothing to draw.'));
}

/** To a unit that suits the step, so that the label stays short. */
function round(at, step) {
  const unit = step >= 3600 ? 3600 : step >= 60 ? 60 : 1;
  return Math.round(at / unit) * unit;
}
