// Bundles src/ into one template file for each page. `node build.js [FOLDER]`.
import { createHash } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { pages } from './pages.js';

const root = dirname(fileURLToPath(import.meta.url));

async function bundle(entry, options) {
  const result = await build({
    entryPoints: [join(root, entry)],
    absWorkingDir: root,
    bundle: true,
    minify: true,
    write: false,
    metafile: true,
    charset: 'utf8',
    target: ['chrome100', 'firefox100', 'safari15'],
    legalComments: 'none',
    logLevel: 'warning',
    ...options,
  });
  return {
    text: result.outputFiles[0].text.trim(),
    packages: packagesOf(Object.keys(result.metafile.inputs)),
  };
}

/** The packages that some of these files belong to. */
function packagesOf(paths) {
  const names = paths.map((path) => path.match(/^node_modules\/([^/]+)/)?.[1]);
  return [...new Set(names.filter(Boolean))];
}

/** A comment with the name, version and licence of a package that a page contains. */
async function licenceOf(name) {
  const folder = join(root, 'node_modules', name);
  const { version } = JSON.parse(await readFile(join(folder, 'package.json'), 'utf8'));
  const licence = await readFile(join(folder, 'LICENSE'), 'utf8');
  return `<!--\nThis page contains ${name} ${version}:\n\n${licence.trim()}\n-->\n`;
}

/** Replaces a marker that must occur exactly once. */
function fill(text, marker, value) {
  const parts = text.split(marker);
  if (parts.length !== 2) throw new Error(`${marker} occurs ${parts.length - 1} times`);
  return parts.join(value);
}

const hashOf = ({ text }) => `sha256-${createHash('sha256').update(text).digest('base64')}`;

async function withCode(template, js, css) {
  let page = fill(template, '@SCRIPT_HASH@', hashOf(js));
  const licences = await Promise.all(js.packages.map(licenceOf));
  page = fill(page, '@LICENCES@\n', licences.join(''));
  page = fill(page, '@STYLE@', css.text);
  return fill(page, '@SCRIPT@', js.text);
}

export async function buildDashboard() {
  const js = await bundle('src/dashboard/main.tsx', { format: 'iife' });
  const css = await bundle('src/style/dashboard.css', {});
  const page = await readFile(join(root, 'src/dashboard/page.html'), 'utf8');
  return withCode(fill(page, '@STYLE_HASH@', hashOf(css)), js, css);
}

const linkOf = ({ id, link, hidden }) =>
  `      <a href="#${id}"${hidden ? ' hidden' : ''}>${link}</a>`;

const sectionOf = ({ id, title, hidden }) => `\
  <section id="${id}" aria-labelledby="${id}-title"${hidden ? ' hidden' : ''}>
    <h2 id="${id}-title">${title}</h2>
    <div id="${id}-body"></div>
  </section>`;

export async function buildPage(name) {
  const { script, style, title, kind, schema, sections } = pages[name];
  const js = await bundle(script, { format: 'iife' });
  const css = await bundle(style, {});
  let page = await readFile(join(root, 'src/page.html'), 'utf8');
  page = page.replaceAll('@TITLE@', title);
  page = fill(page, '@KIND@', kind);
  page = fill(page, '@SCHEMA@', schema);
  page = fill(page, '@LINKS@', sections.map(linkOf).join('\n'));
  page = fill(page, '@SECTIONS@', sections.map(sectionOf).join('\n'));
  page = await withCode(page, js, css);
  // The writer of the page splits it at this marker.
  if (page.split('@NEXA_REPORT_DATA@').length !== 2) throw new Error('no single data marker');
  return page;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const folder = process.argv[2] ?? join(root, 'dist');
  await mkdir(folder, { recursive: true });
  for (const name of [...Object.keys(pages), 'dashboard']) {
    const page = await (name in pages ? buildPage(name) : buildDashboard());
    await writeFile(join(folder, `${name}.html`), page);
    console.log(`${name}.html: ${page.length} characters`);
  }
}
