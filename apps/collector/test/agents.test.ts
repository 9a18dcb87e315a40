import type { HookAdapter } from '@aepkit/adapter-kit';
import { AGENTS } from '@aepkit/agents';
import type { AepEvent } from '@aepkit/envelope';
import { StreamValidator, validatePayload } from '@aepkit/taxonomy';
import { readRecording, tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { startCollector } from '../src/index.js';
import { readReplay } from './support.js';

const NAMES = [...AGENTS.keys()];

/** Recorded hook calls of an agent, without those of the `notify` program of Codex. */
function recordedOf(agent: string): object[] {
  const file = new URL(
    `../../../packages/monitor/adapters/recordings/${agent}/sessions.jsonl`,
    import.meta.url,
  );
  return readRecording(file)
    .filter(({ hook }) => hook !== 'notify')
    .map(({ payload }) => payload);
}

async function adapterFor(agent: string): Promise<HookAdapter> {
  const loaded = await AGENTS.get(agent)?.();
  if (loaded === undefined) throw new Error(`no adapter of ${agent}`);
  return loaded.adapter.create({ host: 'elsewhere' });
}

function checked(events: readonly AepEvent[]): readonly AepEvent[] {
  const validator = new StreamValidator();
  for (const event of events) {
    expect([
      event.type,
      validatePayload(event),
      validator.push(event).filter(({ severity }) => severity === 'error'),
    ]).toEqual([event.type, [], []]);
  }
  expect(validator.end().filter(({ severity }) => severity === 'error')).toEqual([]);
  return events;
}

describe('the agents', { timeout: 60_000 }, () => {
  it('collector stores the hook calls of each agent as valid sessions, and accepts their records on any route', async () => {
    await using dir = await tempDir();
    const collector = await startCollector({ port: 0, data: dir.path, spool: 'off' });
    try {
      let keys = 0;
      const mixed: string[] = [];
      for (const agent of NAMES) {
        const adapter = await adapterFor(agent);
        for (const payload of recordedOf(agent)) {
          const response = await fetch(`${collector.url}/hooks/${agent}`, {
            method: 'POST',
            headers: { 'content-type': 'application/json' },
            body: JSON.stringify(payload),
          });
          expect(response.status).toBe(202);
          // The same session again, like calls that waited in a spool.
          const record = adapter.read(payload, {
            idempotencyKey: `01JAAA0000000${String((keys += 1)).padStart(11, '0')}00`,
          });
          mixed.push(JSON.stringify({ ...record, session: `${record.session}.late` }));
        }
      }
      const direct = (await readReplay(collector.url)).data.map(
        (text) => JSON.parse(text) as AepEvent,
      );
      const response = await fetch(`${collector.url}/hooks/codex`, {
        method: 'POST',
        headers: { 'content-type': 'application/x-ndjson' },
        body: `${[...mixed, JSON.stringify({ ...(JSON.parse(mixed[0] ?? '{}') as object), agent: 'other' })].join('\n')}\n`,
      });
      expect(await response.json()).toMatchObject({
        known: 0,
        refused: [{ line: mixed.length + 1, error: 'invalid-record' }],
      });
      const all = (await readReplay(collector.url)).data.map(
        (text) => JSON.parse(text) as AepEvent,
      );
      const story = (events: readonly AepEvent[], agent: string): string[] =>
        events
          .filter((event) => event.agent === agent)
          .map(({ type, session, seq }) => `${session} ${seq} ${type}`);
      for (const agent of NAMES) {
        checked(direct.filter((event) => event.agent === agent));
        const sessions = new Set(
          direct.filter((event) => event.agent === agent).map(({ session }) => session),
        );
        expect(sessions.size).toBeGreaterThan(0);
        const late = story(all, agent).filter((line) => line.includes('.late '));
        expect(late.map((line) => line.replace('.late ', ' ')).sort()).toEqual(
          story(direct, agent).sort(),
        );
      }
    } finally {
      await collector.close();
    }
  });

  it.each([
    [undefined, 'full'],
    ['redacted', 'redacted'],
    ['metadata', 'metadata'],
    ['none', 'none'],
    ['nonsense', 'none'],
  ])('a hook call can lower its capture level: %s', async (header, capture) => {
    await using dir = await tempDir();
    const collector = await startCollector({
      port: 0,
      data: dir.path,
      spool: 'off',
      capture: 'full',
      'local-read': 'full',
    });
    try {
      const body = JSON.stringify({
        session_id: 's',
        hook_event_name: 'UserPromptSubmit',
        prompt: 'AKIAIOSFODNN7EXAMPLE and words',
      });
      await fetch(`${collector.url}/hooks/claude-code`, {
        method: 'POST',
        headers: {
          'content-type': 'application/json',
          ...(header === undefined ? {} : { 'aep-capture': header }),
        },
        body,
      });
      const [event] = (await readReplay(collector.url)).data.map(
        (text) => JSON.parse(text) as AepEvent,
      );
      expect(event?.capture).toBe(capture);
      expect(JSON.stringify(event).includes('AKIA')).toBe(capture === 'full');
    } finally {
      await collector.close();
    }
  });

  it('collector keeps all 19 digits of an id in a hook call', async () => {
    await using dir = await tempDir();
    const collector = await startCollector({
      port: 0,
      data: dir.path,
      spool: 'off',
      capture: 'redacted',
      'local-read': 'full',
    });
    try {
      const body =
        '{"session_id":"s","hook_event_name":"PreToolUse","tool_name":"react","tool_input":{"id":1497549923779084388}}';
      await fetch(`${collector.url}/hooks/claude-code`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body,
      });
      expect((await readReplay(collector.url)).data[0]).toContain(
        '"args_redacted":{"id":"1497549923779084388"}',
      );
    } finally {
      await collector.close();
    }
  });

  it('collector rejects an unknown agent, and says where agents are listed', async () => {
    await using dir = await tempDir();
    const collector = await startCollector({ port: 0, data: dir.path, spool: 'off' });
    try {
      const response = await fetch(`${collector.url}/hooks/other`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: '{}',
      });
      expect([response.status, await response.json()]).toMatchObject([
        404,
        {
          error: 'unknown-agent',
          detail: 'this agent is unknown. GET /api/agents lists the agents',
        },
      ]);
    } finally {
      await collector.close();
    }
  });
});
