import { parseReport } from './data.js';
import { showWaiting } from './ecdf_chart.js';
import { setOrigin } from './format.js';
import { endOfBars } from './gantt/model.js';
import { showGantt } from './gantt/section.js';
import { showQueue, showUtilisation } from './load_charts.js';
import { showMoney } from './money/section.js';
import { showSite } from './site_charts.ts';
import { showSlowdown } from './slowdown.js';
import { start } from './start.js';
import { showSummary } from './summary.js';
import { showTrust } from './trust/section.js';
import { TimeView } from './time_view.js';
import { showWaitTables } from './wait_tables.ts';

/** The end of the time axes: the last thing that happened. */
function endOf(data) {
  const end = Math.max(data.summary.makespan_s, endOfBars(data.gantt));
  return end > 0 ? end : data.load.bucket_s * data.load.queue.length;
}

function show(text) {
  const data = parseReport(text);
  const view = new TimeView(endOf(data));
  setOrigin(data.site?.origin_s ?? 0);
  showSite(data, view);
  showSummary(data);
  showWaitTables(data);
  showTrust(data, view);
  showMoney(data);
  showUtilisation(data, view);
  showQueue(data, view);
  showWaiting(data);
  showSlowdown(data);
  showGantt(data, view);
}

start('report', show);
