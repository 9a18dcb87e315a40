import '@aepkit/testkit/home-guard';

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { HISTORY } from '@aepkit/history/storage';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import type { Span } from '../../src/otlp/index.js';
import { AGENT, buildTrace, send, startIngest, summarize, TOOL } from './support.js';

const SECRET = `ghp_${'a1B2c3'.repeat(6)}`;

function buildTurn(): Span[] {
  const call = {
    'gen_ai.tool.call.arguments': JSON.stringify({ command: `deploy quince ${SECRET}` }),
    'gen_ai.tool.call.result': `kumquat ${SECRET}`,
  };
  const [root, tool, model] = buildTrace(
    'bot',
    { attributes: { ...AGENT, 'session.id': 's', user_prompt: `Mend the persimmon ${SECRET}` } },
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
  ['metadata', [':4321']],
  ['none', []],
] as const)('at %s, the journal has only what the history would', async ([capture, expected]) => {
  const journal = await readJournal(buildTurn(), capture);
  const words = ['persimmon', 'quince', 'kumquat', 'medlar', SECRET, ':4321'];
  expect(words.filter((word) => journal.includes(word))).toEqual(expected);
});

it("spans that can't be journaled aren't acknowledged", async () => {
  await using dir = await tempDir();
  await using monitor = await startIngest({ data: dir.path });
  mkdirSync(join(dir.path, 'spans.jsonl'));
  expect((await send(monitor, buildTurn())).status).toBe(503);
});
