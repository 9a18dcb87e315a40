// What the monitor's page keeps in a browser's storage, apart from its key.
import { readFile, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';

import { build } from 'esbuild';

import type { Filled } from '../frozen-files.ts';
import type { Home } from '../home.ts';

const FILE = 'storage.json';
const SOURCES = new URL('../../../../packages/monitor/console/src', import.meta.url);
const ADDRESS = 'http://127.0.0.1:8787/';
/** Review drafts expire, so the page's clock stands still. */
const NOW = Date.UTC(2026, 0, 1);

/** Makes the page's own modules available to a script. */
const IMPORTS = `
import { changePreferences, preferences } from './data/preferences.js';
import { getDraft, isTracked, setDraft, trackReply } from './reply/drafts.js';
import { openDraft } from './views/session/changes/draft.js';
const review = openDraft({ sessionId: 1, session: 'shop/1' });`;

const WRITE = `
changePreferences({ theme: 'dark', keys: false, notify: true, push: 'off', person: 'kim' });
changePreferences({ isWelcomed: true, refusalsClearedAt: 1 });
setDraft(1, 'And the "blue" ones? 😀');
trackReply('reply-one');
const lines = [{ type: 'added', text: 'const price = 49;', number: 3 }];
review.add({ file: 'cart.ts', lines, above: 'let total;', place: { part: 0, start: 2, end: 2 } });
review.write(review.draft.comments[0].id, 'Why 49?');
review.writeMessage('Nearly there');`;

const READ = `
globalThis.result = JSON.stringify({
  preferences: preferences.value,
  reply: getDraft(1),
  isTracked: isTracked('reply-one'),
  review: review.draft,
});`;

type Items = Record<string, string>;

interface Storages {
  readonly local: Items;
  readonly session: Items;
}

export async function fillPage(home: Home): Promise<Filled> {
  const storages = { local: {}, session: {} };
  const expected = await runInPage(WRITE + READ, storages);
  await writeFile(home.file(FILE), `${JSON.stringify(storages, undefined, 2)}\n`);
  return { paths: [FILE], expected };
}

export async function readPage(home: Home): Promise<unknown> {
  return await runInPage(READ, JSON.parse(await readFile(home.file(FILE), 'utf8')) as Storages);
}

async function runInPage(script: string, { local, session }: Storages): Promise<unknown> {
  const stdin = { contents: IMPORTS + script, resolveDir: fileURLToPath(SOURCES) };
  const define = { 'import.meta.env.MODE': '"production"' };
  const { outputFiles } = await build({ stdin, define, bundle: true, write: false });
  const window = {
    result: '',
    localStorage: toStorage(local),
    sessionStorage: toStorage(session),
    document: { baseURI: ADDRESS },
    location: new URL(ADDRESS),
    addEventListener: () => undefined,
    crypto,
    TextEncoder,
    URL,
  };
  runInNewContext(`Date.now = () => ${NOW};\n${outputFiles[0]?.text ?? ''}`, window);
  return JSON.parse(window.result);
}

function toStorage(items: Items) {
  return {
    getItem: (key: string) => items[key] ?? null,
    setItem(key: string, value: string) {
      items[key] = value;
    },
  };
}
