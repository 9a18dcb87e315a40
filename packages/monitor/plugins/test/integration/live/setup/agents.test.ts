import { AGENTS } from '@aepkit/agents';
import type { AepEvent } from '@aepkit/envelope';
import { StreamValidator, validatePayload } from '@aepkit/taxonomy';
import { expect, it } from 'vitest';

import { readCalls, startLive } from '../../../live/support.js';

function expectValid(events: readonly AepEvent[]): void {
  const validator = new StreamValidator();
  for (const event of events) {
    const errors = validator.push(event).filter(({ severity }) => severity === 'error');
    expect([event.type, validatePayload(event), errors]).toEqual([event.type, [], []]);
  }
  expect(validator.end().filter(({ severity }) => severity === 'error')).toEqual([]);
}

it('the recorded calls of each agent give valid sessions, and so do their records on any route', async () => {
  await using live = await startLive();
  const records: object[] = [];
  for (const [agent, load] of AGENTS) {
    const adapter = (await load()).adapter.create({ host: 'elsewhere' });
    // The `notify` program of Codex is not a hook.
    for (const { payload } of readCalls(agent).filter(({ hook }) => hook !== 'notify')) {
      expect((await live.post(agent, payload, { as: 'anonymous' })).status).toBe(202);
      // The same session again, like calls that waited in a spool.
      const idempotencyKey = `01JAAA0000000${String(records.length + 1).padStart(11, '0')}00`;
      const record = adapter.read(payload, { idempotencyKey });
      records.push({ ...record, session: `${record.session}.late` });
    }
  }
  const direct = await live.stored();

  const lines = [...records, { ...records[0], agent: 'other' }].map((each) => JSON.stringify(each));
  const headers = { 'content-type': 'application/x-ndjson' };
  const { body } = await live.post('codex', `${lines.join('\n')}\n`, { as: 'anonymous', headers });
  expect(body).toMatchObject({
    known: 0,
    refused: [{ line: lines.length, error: 'invalid-record' }],
  });

  const late = (await live.stored()).slice(direct.length);
  for (const agent of AGENTS.keys()) {
    const story = (events: readonly AepEvent[]): string[] =>
      events
        .filter((event) => event.agent === agent)
        .map(({ type, session = '', seq }) => `${session.replace(/\.late$/, '')} ${seq} ${type}`);
    expectValid(direct.filter((event) => event.agent === agent));
    expect(story(direct)).not.toEqual([]);
    expect(story(late).sort()).toEqual(story(direct).sort());
  }
});
