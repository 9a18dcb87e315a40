// Imports small transcripts through the API.
import { mkdirSync, mkdtempSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import type { ImportProgress } from '@aepkit/model/api';
import { type Client, createClient } from '@aepkit/model/api/client';
import { tempDir } from '@aepkit/testkit';
import { afterEach, beforeAll, beforeEach, expect, vi } from 'vitest';

import { type Live, startLive } from '../support.js';
import type { Lines } from './transcript-lines.js';

export const PATIENT = { timeout: 40_000, interval: 10 };

let root: string;
export let home: string;
export let api: Client;
export let hook: Live['post'];

/** Gives each test of a file a new home folder. All of them share one monitor. */
export function useImports(): void {
  beforeAll(async () => {
    const dir = await tempDir();
    root = dir.path;
    const prices = ['acme-large input=4 output=20'];
    // A background sync would leave its thread running with an earlier test's environment.
    const live = await startLive({ capture: 'redacted', prices, 'keep-importing': false });
    const { authorization = '' } = await live.authorize('owner');
    api = createClient({ url: live.url, token: authorization.slice('Bearer '.length) });
    hook = live.post;
    return async () => {
      await live.close();
      await dir[Symbol.asyncDispose]();
    };
  });

  beforeEach(() => {
    home = mkdtempSync(join(root, 'home-'));
    vi.stubEnv('HOME', home);
    vi.stubEnv('USERPROFILE', home);
  });

  afterEach(() => {
    vi.unstubAllEnvs();
  });
}

function toText(lines: Lines): string {
  return Array.isArray(lines) ? lines.map(toText).join('') : `${JSON.stringify(lines)}\n`;
}

/** Writes a transcript that the agent has not touched for an hour. */
export function write(name: string, ...lines: readonly Lines[]): string {
  return writeText(name, toText(lines));
}

/** Like {@link write}, for any content. */
export function writeText(name: string, content: string | Buffer): string {
  const path = join(home, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  const time = Date.now() / 1000 - 3600;
  utimesSync(path, time, time);
  return path;
}

/** Like {@link write}, for an agent that keeps its sessions in SQLite. */
export function writeDatabase(file: string, sql: string): void {
  const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
  using database = new DatabaseSync(write(file));
  database.exec(sql);
}

export async function runImport(): Promise<ImportProgress | null> {
  await api.call('POST /api/import', { body: {} });
  const read = async () => (await api.call('GET /api/import')).import;
  await expect.poll(async () => (await read())?.state, PATIENT).toBe('done');
  return await read();
}

/** Returns what aepkit shows of the session whose id starts like this. */
export async function show({ id }: { readonly id: string }) {
  const [session] = (await api.call('GET /api/sessions', { prefix: id })).sessions;
  if (session === undefined) throw new Error('the session is missing');
  const { sessionId } = session;
  const { rows: turns } = await api.call('GET /api/sessions/{sessionId}/turns', { sessionId });
  const { rows: calls } = await api.call('GET /api/sessions/{sessionId}/calls', { sessionId });
  const usage = await api.call('GET /api/usage', { sessionId, by: 'model' });
  return { ...session, turns, calls, usage, usd: usage.total.cost.usd };
}

export async function importAndShow(session: { readonly id: string }): ReturnType<typeof show> {
  await runImport();
  return await show(session);
}

/** Returns the conversation of a session, as a line `kind: text` for each item. */
export async function readItems(session: { readonly id: string }): Promise<string[]> {
  const { sessionId } = await show(session);
  const { items } = await api.call('GET /api/sessions/{sessionId}/conversation', { sessionId });
  return items
    .filter(({ kind }) => kind !== 'end')
    .map((item) => ('text' in item && item.text ? `${item.kind}: ${item.text}` : item.kind));
}
