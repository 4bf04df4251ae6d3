import { siteCheck } from '../site.ts';
import { start } from '../start.js';
import { showConvergence, showFront, showPoints, showSlices } from './charts.js';
import { showHoldout } from './holdout.js';
import { showSchedules } from './schedules.js';
import { showSummary } from './summary.js';

function show(text) {
  const data = JSON.parse(text);
  if (data.schema !== 'nexa.study/1') throw new Error(`unknown schema '${data.schema}'`);
  data.points.forEach((point, i) => {
    point.name = `#${i + 1}`;
  });
  for (const [name, site] of Object.entries(data.sites ?? {})) {
    const parts = siteCheck(site, `The baseline and the record: ${name}`);
    document.getElementById('summary-body').append(...parts);
  }
  showSummary(data);
  showHoldout(data);
  if (data.points.length === 0) return;
  showFront(data);
  showPoints(data);
  showSlices(data);
  showConvergence(data);
  showSchedules(data);
}

start('study', show);
