// The real text of a local program's question: who can supply it, and who gets it.
import { RESPOND } from '@aepkit/client/internal/control';
import { digestPreview, PREVIEW_PATH } from '@aepkit/emitter/internal/agent-key';
import { type Caller, startPlugins } from '@aepkit/endpoint/testing';
import { createId, type WireEvent } from '@aepkit/envelope';
import { type Hub, HubError } from '@aepkit/hub';
import { definePlugin } from '@aepkit/plugin';
import { PREVIEW_DIGEST, SHOWN_IN } from '@aepkit/taxonomy/internal';
import { buildEvent } from '@aepkit/testkit';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';

import { serveProgramPreviews } from '../../../src/live/approvals/program-previews.js';
import { HOOKS } from '../../../src/live/ingest/hook-principal.js';
import { startLive } from '../support.js';

const REAL = { prompt: 'Refund kim@example.com?' };
const BODY = JSON.stringify({ salt: 'random', request: REAL });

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

it.for([
  ['allow', 'connection', true],
  ['deny', 'connection', false],
  ['maybe', 'connection', false],
  ['allow', 'adapter', false],
] as const)(
  "%s by %s from someone who can't see the preview is refused: %s",
  async ([option, via, isRefused]) => {
    const options = ['allow', 'deny'].map((id) => ({ id, label: id }));
    const members = { [SHOWN_IN]: 'preview', [PREVIEW_DIGEST]: digestPreview(BODY) };
    const event = buildEvent({
      type: 'attention.requested',
      data: { kind: 'permission', options, ...members },
    });
    const history = { event: () => ({ event }), findSender: () => 'local:agents' };
    const addPolicy = vi.fn<Hub['addPolicy']>();
    const plugin = definePlugin({
      name: 'previews',
      setup(host) {
        const previews = serveProgramPreviews(
          { ...host, hub: { addPolicy } as never },
          history as never,
        );
        return { stop: () => previews.close() };
      },
    });
    await using endpoint = await startPlugins([plugin]);
    const headers = await endpoint.authorize('owner-file');
    const response = await fetch(endpoint.url + PREVIEW_PATH, {
      method: 'POST',
      body: BODY,
      headers,
    });

    const data = { answer: { option } };
    const command = { event: buildEvent({ type: RESPOND, subject: event.id, data }) } as WireEvent;
    const principal = { ...HOOKS, ceiling: 'metadata' } as const;
    const check = () => addPolicy.mock.lastCall?.[0].check?.([command], { principal, via });
    if (isRefused) expect(check).toThrow(HubError);
    else expect(check).not.toThrow();
    await response.body?.cancel();
  },
);
