// The page of `nexa node suspects`.

import { caption, foldedTable, h, openSection, table } from './dom.js';
import { warning } from './site.ts';
import { start } from './start.js';

interface Job {
  job: string;
  user: string;
  name: string;
  start: string;
  elapsed_s: number;
  ending: string;
}

interface RankedNode {
  name: string;
  status: string;
  jobs: number;
  failed: number;
  expected: number;
  time: number | null;
  evidence: { kind: string; text: string; jobs: Job[] }[];
}

interface Suspects {
  from: string;
  to: string;
  summary: string[];
  warnings: string[];
  nodes: RankedNode[];
}

const mostLabels = 8;
const mostJobs = 1000;

function label(x: string, y: number, anchor: string, text: string): Element {
  return h('text', { x, y, 'text-anchor': anchor }, text);
}

/** A dot for each node, in the order of their names. `valueOf` gives per cent. */
function nodeChart(
  ranked: RankedNode[],
  kind: string,
  title: string,
  valueOf: (node: RankedNode) => number,
): Element {
  const byName = new Intl.Collator('en', { numeric: true });
  const nodes = [...ranked].sort((a, b) => byName.compare(a.name, b.name));
  const marked = ranked.filter((node) => node.evidence.some((sign) => sign.kind === kind));
  const high = nodes.reduce((most, node) => Math.max(most, Math.ceil(valueOf(node) / 5) * 5), 5);
  const low = nodes.reduce((least, node) => Math.min(least, valueOf(node)), 0);
  const y = (value: number) => 26 + (160 * (high - value)) / (high - low);
  const grid = [0, high / 2, high].flatMap((value) => [
    h('line', { class: value ? 'grid' : 'zero', x1: 0, x2: '100%', y1: y(value), y2: y(value) }),
    label('0', y(value) - 4, 'start', `+${value} %`),
  ]);
  const dots = nodes.flatMap((node, i) => {
    const [cx, cy] = [`${12 + (84 * (i + 0.5)) / nodes.length}%`, y(valueOf(node))];
    const rank = marked.indexOf(node);
    const look = rank < 0 ? { r: 3 } : { r: 5, class: node.status };
    const dot = h('circle', { cx, cy, ...look }, h('title', {}, `${node.name}: ${node.status}`));
    return rank < 0 || rank >= mostLabels ? [dot] : [dot, label(cx, cy - 10, 'middle', node.name)];
  });
  return h(
    'figure',
    {},
    h('h2', {}, title),
    h('svg', { class: 'nodes', height: 195, role: 'img', 'aria-label': title }, grid, dots),
    caption('One dot per node, by name, over the whole record. Red is suspect, yellow is unclear.'),
  );
}

function timeline({ from, to }: Suspects, node: RankedNode, jobs: Job[]): Element {
  const since = (time: string) => Date.parse(`${time}Z`) - Date.parse(`${from}Z`);
  const places = jobs.map((job) => `${((100 * since(job.start)) / (since(to) || 1)).toFixed(1)}%`);
  return h(
    'svg',
    { class: 'nodes', height: 50, role: 'img', 'aria-label': 'Starts of the affected jobs' },
    h('line', { class: 'zero', x1: 0, x2: '100%', y1: 24, y2: 24 }),
    [...new Set(places)].map((x) => h('rect', { class: node.status, x, width: 2, height: 24 })),
    label('0', 42, 'start', from.replace('T', ' ')),
    label('100%', 42, 'end', to.replace('T', ' ')),
  );
}

function jobTable(node: RankedNode, jobs: Job[]): Element {
  return table({
    caption: `The latest ${Math.min(jobs.length, mostJobs)} affected jobs on ${node.name}`,
    head: ['job', 'user', 'name', 'start', 'ending', 'seconds'],
    rows: jobs
      .slice(-mostJobs)
      .map((job) => [job.job, job.user, job.name, job.start, job.ending, String(job.elapsed_s)]),
    text: 5,
  });
}

function show(text: string): void {
  const data: Suspects = JSON.parse(text);
  const known = data.nodes.filter((node) => node.status !== 'unknown');
  const timed = known.filter((node) => node.time !== null);
  const extraFailures = (node: RankedNode) => (100 * (node.failed - node.expected)) / node.jobs;
  const extraTime = (node: RankedNode) => 100 * (Number(node.time) - 1);
  document
    .getElementById('summary-body')
    ?.append(
      ...data.summary.map((line) => h('p', {}, line)),
      ...data.warnings.map(warning),
      nodeChart(known, 'failures', 'Failed jobs beyond the expected share', extraFailures),
      nodeChart(timed, 'slowness', 'Run time beyond the usual', extraTime),
    );
  for (const node of known) {
    for (const { text: words, jobs } of node.evidence) {
      openSection('evidence')?.append(
        h(
          'figure',
          {},
          h('h3', {}, `${node.name}: ${node.status}`),
          h('p', {}, words),
          timeline(data, node, jobs),
          foldedTable(`${jobs.length} affected jobs`, () => jobTable(node, jobs)),
        ),
      );
    }
  }
}

start('report', show);
