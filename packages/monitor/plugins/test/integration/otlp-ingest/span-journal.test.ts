import '@aepkit/testkit/home-guard';

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { HISTORY } from '@aepkit/history/storage';
import { DATA_LAYOUT } from '@aepkit/history/storage/data-folder';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import type { Span } from '../../../src/otlp/index.js';
import {
  AGENT,
  buildTrace,
  connectAsOwner,
  send,
  startIngest,
  summarize,
  TOOL,
} from '../../otlp-ingest/support.js';

const SECRET = `ghp_${'a1B2c3'.repeat(6)}`;

function buildTurn(session = 's'): Span[] {
  const call = {
    'gen_ai.tool.call.arguments': JSON.stringify({ command: `deploy quince ${SECRET}` }),
    'gen_ai.tool.call.result': `kumquat ${SECRET}`,
  };
  const [root, tool, model] = buildTrace(
    'bot',
    {
      attributes: { ...AGENT, 'session.id': session, user_prompt: `Mend the persimmon ${SECRET}` },
    },
    { attributes: { ...TOOL, ...call } },
    {
      attributes: { 'gen_ai.operation.name': 'chat', 'gen_ai.usage.input_tokens': 4321 },
      error: `medlar ${SECRET}`,
    },
  );
  return [root!, tool!, model!];
}

/** Returns the journal as a `kill -9` right after the response would leave it. */
async function readJournal(spans: Span[], capture: string): Promise<string> {
  await using dir = await tempDir();
  await using monitor = await startIngest({ data: dir.path, capture });
  expect((await send(monitor, spans)).status).toBe(200);
  return readFileSync(join(dir.path, 'spans.jsonl'), 'utf8');
}

it('spans that were acknowledged before a crash join the rest of their turn', async () => {
  const [root, ...children] = buildTurn();
  await using dir = await tempDir();
  const path = join(dir.path, 'spans.jsonl');
  writeFileSync(path, `${await readJournal(children, 'redacted')}\n{"torn`);
  {
    await using monitor = await startIngest({ data: dir.path });
    await send(monitor, [root!]);
  }
  expect(existsSync(path)).toBe(false);
  await using monitor = await startIngest({ data: dir.path });
  expect(await summarize(monitor, 'bot')).toMatchObject([{ input: 4321, outcomes: ['completed'] }]);
  const events = await Array.fromAsync(monitor.service(HISTORY)!.events(), ({ event }) => event);
  expect(JSON.stringify(events)).toMatch(/quince.*kumquat/);
});

it.for([
  ['full', ['persimmon', 'quince', 'kumquat', 'medlar', SECRET, ':4321']],
  ['redacted', ['persimmon', 'quince', 'kumquat', 'medlar', ':4321']],
  ['default', [':4321']],
  ['metadata', [':4321']],
  ['none', []],
] as const)('at %s, the journal has only what the history would', async ([capture, expected]) => {
  const journal = await readJournal(buildTurn(), capture);
  const words = ['persimmon', 'quince', 'kumquat', 'medlar', SECRET, ':4321'];
  expect(words.filter((word) => journal.includes(word))).toEqual(expected);
});

/** Leaves the session `s` in the history, with the id 1. */
async function storeSession(data: string): Promise<void> {
  await using monitor = await startIngest({ data });
  await send(monitor, buildTurn());
}

/** Returns which of these traces have a span in any file of the journal. */
function findJournaled(data: string, traces: Record<string, Span[]>): string[] {
  const files = readdirSync(data).filter((file) => file.startsWith('spans'));
  const text = files.map((file) => readFileSync(join(data, file), 'utf8')).join();
  return Object.keys(traces).filter((name) => text.includes(traces[name]![0]!.traceId));
}

it("a deletion erases its session's spans from the journal, and any that may be its own", async () => {
  await using dir = await tempDir();
  await storeSession(dir.path);
  await using monitor = await startIngest({ data: dir.path });
  const traces = { deleted: buildTurn(), unnamed: buildTurn().slice(1), other: buildTurn('t') };
  await send(monitor, Object.values(traces).flat());
  const api = await connectAsOwner(monitor);
  await api.call('POST /api/delete', { body: { sessionIds: [1] } });
  expect(findJournaled(dir.path, traces)).toEqual(['other']);

  const startMs = Date.now() + 60_000;
  const later = buildTurn().map((span) => ({ ...span, startMs, endMs: startMs }));
  await send(monitor, [...traces.deleted.slice(1), ...later]);
  expect(findJournaled(dir.path, { ...traces, later })).toEqual(['other', 'later']);
});

it('a recovery finishes a deletion, and does not bring the session back', async () => {
  await using dir = await tempDir();
  await storeSession(dir.path);
  const traces = { deleted: buildTurn(), other: buildTurn('t') };
  const journal = await readJournal(Object.values(traces).flat(), 'redacted');
  {
    await using monitor = await startIngest({ data: dir.path });
    await monitor.service(HISTORY)!.delete([1]);
  }
  for (const file of ['spans.jsonl', 'spans.jsonl.1-a.tmp']) writeFileSync(dir.file(file), journal);
  {
    await using _monitor = await startIngest({ data: dir.path });
    expect(findJournaled(dir.path, traces)).toEqual(['other']);
  }
  await using monitor = await startIngest({ data: dir.path });
  expect(await summarize(monitor, 'bot')).toMatchObject([{ session: 't' }]);
});

it('recovered spans are stored at the current capture level', async () => {
  await using dir = await tempDir();
  writeFileSync(dir.file('spans.jsonl'), await readJournal(buildTurn(), 'full'));
  await (await startIngest({ data: dir.path, capture: 'metadata' }))[Symbol.asyncDispose]();
  await using monitor = await startIngest({ data: dir.path });
  const events = await Array.fromAsync(monitor.service(HISTORY)!.events(), ({ event }) => event);
  expect(events).not.toEqual([]);
  expect(JSON.stringify(events)).not.toMatch(/persimmon|quince|kumquat|medlar/);
});

it.for(['spans.jsonl', 'spans.jsonl.1-a.tmp'])('an uninstall deletes %s', (name) => {
  expect(DATA_LAYOUT.owns(name, false)).toBe(true);
});

it("spans that can't be journaled aren't acknowledged", async () => {
  await using dir = await tempDir();
  await using monitor = await startIngest({ data: dir.path });
  mkdirSync(join(dir.path, 'spans.jsonl'));
  expect((await send(monitor, buildTurn())).status).toBe(503);
});
