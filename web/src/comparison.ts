// The page of `nexa sim compare`.

import { caption, h } from './dom.js';
import { siteCheck, warning, type SiteCheck } from './site.ts';
import { start } from './start.js';
import { provenance } from './summary.js';
import { textTable, type TextTable } from './tables.ts';

interface Variant {
  name: string;
  policy: string;
  warnings: string[];
  tables: TextTable[];
}

interface Comparison {
  title: string;
  site: SiteCheck;
  provenance: { label: string; value: string }[];
  variants: Variant[];
}

function variantPart({ name, policy, tables }: Variant): Element {
  return h(
    'figure',
    { class: 'variant' },
    h('h3', {}, `${name} (${policy})`),
    tables.map(textTable),
    caption(
      'A group gains or loses if the 95 % confidence interval of its change in mean wait ' +
        'excludes zero. Waits are paired by job; other metrics are paired by seed.',
    ),
  );
}

function show(text: string): void {
  const data: Comparison = JSON.parse(text);
  document.title = `${data.title} – nexapod`;
  document.getElementById('title')?.replaceChildren(data.title);
  const overview = textTable({
    title: 'Mean wait of all jobs',
    head: ['variant', ...data.variants[0].tables[0].head.slice(1)],
    rows: data.variants.map(({ name, tables }) => [name, ...tables[0].rows[0].slice(1)]),
    intervals: [],
  });
  const warnings = data.variants.flatMap((variant) =>
    variant.warnings.map((text) => warning(`${variant.name}: ${text}`)),
  );
  document
    .getElementById('summary-body')
    ?.append(...siteCheck(data.site, 'The baseline and the record'), ...warnings, overview);
  document.querySelector('main')?.append(h('section', {}, provenance(data.provenance)));
  document.getElementById('variants-body')?.append(...data.variants.map(variantPart));
}

start('comparison', show);
