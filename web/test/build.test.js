import assert from 'node:assert/strict';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';
import { pages } from '../pages.js';

const file = (path) => new URL(`../${path}`, import.meta.url);
const read = (path) => readFileSync(file(path), 'utf8');

test(
  'the checked-in pages are what their sources build',
  {
    skip: existsSync(file('node_modules/esbuild'))
      ? false
      : 'needs web/node_modules: run web/build.sh once',
  },
  async () => {
    const { buildDashboard, buildPage } = await import('../build.js');
    assert.ok(
      (await buildDashboard()) === read('dist/dashboard.html'),
      'dist/dashboard.html is stale: run web/build.sh',
    );
    for (const name of Object.keys(pages)) {
      assert.ok(
        (await buildPage(name)) === read(`dist/${name}.html`),
        `dist/${name}.html is stale: run web/build.sh`,
      );
    }
  },
);

test('the lock file pins exact versions and names no host', () => {
  const manifest = JSON.parse(read('package.json'));
  const lock = JSON.parse(read('package-lock.json'));
  for (const [name, specifier] of Object.entries(manifest.devDependencies)) {
    const [, aliasOf, version] = specifier.match(/^(?:npm:(.+)@)?(.*)$/);
    assert.match(version, /^\d+\.\d+\.\d+$/);
    assert.equal(lock.packages[`node_modules/${name}`].name, aliasOf);
    assert.equal(lock.packages[`node_modules/${name}`].version, version);
    assert.match(lock.packages[`node_modules/${name}`].integrity, /^sha512-/);
  }
  assert.ok(!read('package-lock.json').includes('"resolved"'));
});

test('each page is one file with one place for its data', () => {
  for (const name of Object.keys(pages)) {
    const page = read(`dist/${name}.html`);
    assert.equal(page.split('@NEXA_REPORT_DATA@').length, 2);
    assert.equal(page.includes('Copyright (c) 2022 Leon Sorokin'), page.includes('u-over'));
    assert.doesNotMatch(page, /\b(?:src|href)="(?!data:|#)|@import|url\(/);
  }
});

/** All files that a file imports, by relative paths, and the packages that any of them names. */
function importsOf(url, files = new Set(), packages = new Set()) {
  if (files.has(url.href)) return packages;
  files.add(url.href);
  for (const [, name] of readFileSync(url, 'utf8').matchAll(/^(?:import|.* from) '(.+)';$/gm)) {
    if (name.startsWith('.')) importsOf(new URL(name, url), files, packages);
    else if (!name.startsWith('node:')) packages.add(`${name} (by ${url.pathname})`);
  }
  return packages;
}

test('tests need no packages, since a fresh clone has none', () => {
  for (const name of readdirSync(file('test')))
    assert.deepEqual([...importsOf(file(`test/${name}`))], [], name);
});
