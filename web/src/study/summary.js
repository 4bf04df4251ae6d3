// What was found, in words and figures.

import { h, table } from '../dom.js';
import { count, counted } from '../format.js';
import { figure, figureList } from '../summary.js';
import { difference } from './scores.js';

/** The best point on the hold-out, where there is one. */
export const bestRow = (data) => data.holdout.find((row) => row.point === data.best[0]);

export function leadText(data) {
  const [best] = data.best;
  const objective = data.objectives[0].figure;
  const sentences = [
    `${counted(data.points.length, 'point')} of ${counted(data.parameters.length, 'open value')} ` +
      `were tried in ${counted(data.runs, 'run')}.`,
  ];
  if (best === undefined) return sentences[0];
  const row = bestRow(data);
  if (row) {
    sentences.push(
      `The best of them is ${data.points[best].name}. On workloads that it was not tuned on, ` +
        `${objective} differs by ${difference(row.difference)} (${difference(row.low)} to ` +
        `${difference(row.high)}). Assessment: ${row.assessment}.`,
    );
  } else {
    sentences.push(
      `The best of them is ${data.points[best].name}. There is no hold-out, so nobody knows how it ` +
        'does on other workloads.',
    );
  }
  if (!data.complete) sentences.push('The study has not come to its end.');
  return sentences.join(' ');
}

export function showSummary(data) {
  document.title = `${data.name} – nexapod study`;
  document.getElementById('title').textContent = data.name;
  const [best] = data.best;
  const body = document.getElementById('summary-body');
  body.append(h('p', { class: 'lead' }, leadText(data)));
  if (best === undefined) return;
  const point = data.points[best];
  const row = bestRow(data);
  body.append(
    figureList(
      figure('Best point', point.name, `of ${count(data.points.length)}`),
      figure('In training', difference(point.scores[0]), `${counted(point.blocks, 'block')}`),
      figure('On the hold-out', row ? difference(row.difference) : '–', 'to the default'),
      figure('Runs', count(data.runs), 'simulations'),
      figure('Saved by racing', count(data.runs_saved), 'runs'),
      figure('Default', data.baselines[0], 'the first baseline'),
    ),
    table({
      caption: `Values of ${point.name}`,
      head: ['open value', 'value'],
      rows: data.parameters
        .map((parameter, i) => [parameter.name, point.texts[i]])
        .filter(([, text]) => text !== null),
      name: 'found',
    }),
    h(
      'div',
      { class: 'snippet screen-only' },
      h('h3', {}, 'Use it'),
      h('pre', {}, `nexa tune apply ${data.file} --point ${best + 1} --out policy.yaml`),
      h('h3', { class: 'second' }, 'See the jobs of a run with other points'),
      h('pre', {}, `nexa tune ${data.file} --resume --report study.html --gantt 1,2`),
    ),
  );
}
