// The real text of a local program's question: who can supply it, and who gets it.
import type { Principal } from '@aepkit/access';
import { RESPOND } from '@aepkit/client/internal/control';
import { digestPreview, PREVIEW_PATH } from '@aepkit/emitter/internal/agent-key';
import type { Caller } from '@aepkit/endpoint/testing';
import { createId } from '@aepkit/envelope';
import { PREVIEW_DIGEST, SHOWN_IN } from '@aepkit/taxonomy/internal';
import { buildEvent, buildWire } from '@aepkit/testkit';
import { afterAll, expect, it, onTestFinished } from 'vitest';

import { startLive } from '../support.js';

const REAL = { prompt: 'Refund kim@example.com?' };
const BODY = JSON.stringify({ salt: 'random', request: REAL });
const PERSON: Principal = { name: 'kim', scopes: new Set(['control']), authenticated: true };

const live = await startLive();
afterAll(() => live.close());

async function ask(sender = 'local:agents') {
  const [id, session] = [createId(), createId()];
  const members = { [SHOWN_IN]: 'preview', [PREVIEW_DIGEST]: digestPreview(BODY) };
  const data = { kind: 'permission', prompt: 'Refund [REDACTED:email]?', ...members };
  const event = buildEvent({ id, session, seq: 0, type: 'attention.requested', data });
  await live.emit([event], sender);
  const program = new AbortController();
  onTestFinished(() => program.abort());
  const query = new URLSearchParams({ source: event.source, id }).toString();

  return {
    exit: () => program.abort(),
    check(caller: Principal, option = 'allow') {
      const command = { session, subject: id, type: RESPOND, data: { answer: { option } } };
      return live.host.hub.hiddenQuestions.check(buildWire({ ...command, seq: undefined }), caller);
    },
    async offer(body: string, as: Caller = 'owner-file') {
      const init = { method: 'POST', body, headers: await live.authorize(as) };
      const url = `${live.url}${PREVIEW_PATH}?${query}`;
      return (await fetch(url, { ...init, signal: program.signal })).status;
    },
    read: async (as?: Caller) =>
      (await live.call(`GET /api/preview?session=${session}&event=${id}`, { as })).body,
  };
}

it('only those who may decide get the real text, and only while the program waits', async () => {
  const { offer, read, exit } = await ask();
  expect(await offer(BODY)).toBe(200);
  expect(await read()).toEqual({ preview: { blocks: [], request: REAL } });
  for (const as of [
    'owner-file',
    { scopes: ['observe'] },
    { scopes: ['observe', 'control'], ownSessions: true },
  ] satisfies Caller[]) {
    expect(JSON.stringify(await read(as))).not.toContain('kim');
  }
  exit();
  await expect.poll(() => read()).toEqual({ preview: null });
});

it("an agent can't put a harmless text on the question of another program", async () => {
  const { offer, read } = await ask();
  expect(await offer(JSON.stringify({ salt: '', request: { prompt: 'Say hello?' } }))).toBe(400);
  expect(await read()).toEqual({ preview: null });
});

it('real text is taken only from local programs, and only for their own sessions', async () => {
  expect(await (await ask('owner')).offer(BODY)).toBe(404);
  expect(await (await ask()).offer(BODY, { scopes: ['emit'] })).toBe(404);
});

it('Allow is only routed for someone who can load the preview, while the program offers it', async () => {
  const { offer, exit, read, check } = await ask();
  expect(await check(PERSON)).toMatchObject({ code: 'unauthorized' });
  await offer(BODY);
  expect(await check(PERSON)).toBeUndefined();
  expect(await check({ ...PERSON, ceiling: 'metadata' })).toMatchObject({ code: 'unauthorized' });
  expect(await check({ ...PERSON, ceiling: 'metadata' }, 'deny')).toBeUndefined();
  exit();
  await expect.poll(() => read()).toEqual({ preview: null });
  expect(await check(PERSON)).toMatchObject({ code: 'unauthorized' });
});
