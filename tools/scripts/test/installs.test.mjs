// The rules that keep our packages independent.
import '@aepkit/testkit/home-guard';

import { readFileSync } from 'node:fs';
import { basename } from 'node:path';

import { expect, it } from 'vitest';

import { INDEPENDENT, MONITOR } from '../../eslint-config/src/layers.mjs';
import { findInstalls, PAGE, renderPage } from '../installs.mjs';

const SERVER_PARTS = ['@aepkit/hub', '@aepkit/access', '@aepkit/plugin', 'hono'];

const installs = await findInstalls();
const manifests = [...installs].map(([name, tree]) => tree.get(name));
const installedWith = (name) => [...installs.get(name).keys()];
const toNames = (list) => list.map(({ name }) => name);

it.each([...installs.keys()].filter((name) => /^@aepkit\/(binding|client|emitter)/.test(name)))(
  '%s installs no part of a server',
  (name) => {
    expect(installedWith(name).filter((each) => SERVER_PARTS.includes(each))).toEqual([]);
  },
);

it.each(INDEPENDENT)('%s installs at most six packages, counting its optional peers', (short) => {
  const name = `@aepkit/${short}`;
  const { peerDependencies = {} } = installs.get(name).get(name);
  const names = [...installedWith(name), ...Object.keys(peerDependencies)];
  expect(names.length, names.join(' ')).toBeLessThanOrEqual(6);
});

it('the emitter installs at most twelve packages', () => {
  const names = installedWith('@aepkit/emitter');
  expect(names.length, names.join(' ')).toBeLessThanOrEqual(12);
});

it.each(['@aepkit/redaction', '@aepkit/weida'])('%s does not install the envelope', (name) => {
  expect(installedWith(name)).not.toContain('@aepkit/envelope');
});

it('only programs choose a version of Hono, and libraries have it as a peer', () => {
  const choosers = manifests.filter(({ dependencies }) => dependencies?.hono !== undefined);
  expect(toNames(choosers)).toEqual(['@aepkit/collector', '@aepkit/relay']);
});

it('published packages pin each other exactly, since they share internals', () => {
  const loose = manifests.filter(({ dependencies, peerDependencies }) =>
    Object.entries({ ...dependencies, ...peerDependencies }).some(
      // pnpm replaces this range with the exact version when it packs.
      ([name, range]) => name.startsWith('@aepkit/') && range !== 'workspace:*',
    ),
  );
  expect(toNames(loose)).toEqual([]);
});

it('no package of the monitor is published', () => {
  const folders = MONITOR.flatMap(({ packages }) => packages);
  expect(folders.filter((folder) => installs.has(`@aepkit/${folder.split('/')[0]}`))).toEqual([]);
});

it('no published package installs a private one, such as a part of the monitor', () => {
  const all = [...installs.values()].flatMap((tree) => [...tree.values()]);
  expect(installs.has('@aepkit/collector')).toBe(true);
  expect(toNames(all.filter((manifest) => manifest.private === true))).toEqual([]);
});

it('the relay installs no log', () => {
  expect(installedWith('@aepkit/relay').filter((name) => name.includes('/log-'))).toEqual([]);
});

it('the command installs nothing but itself', () => {
  expect(installedWith('@aepkit/cli')).toEqual(['@aepkit/cli']);
});

it('docs/kit/packages.md links to every published package', () => {
  const page = readFileSync(PAGE, 'utf8');
  expect(toNames(manifests).filter((name) => !page.includes(`/${basename(name)})`))).toEqual([]);
});

it('docs/kit/packages.md agrees with the manifests', async () => {
  const remedy = 'to renew its tables, run: node tools/scripts/installs.mjs';
  expect(readFileSync(PAGE, 'utf8'), remedy).toBe(await renderPage(installs));
});
