import type { Principal } from '@aepkit/access';
import { createId, parseEvent, type WireEvent } from '@aepkit/envelope';
import { SHOWN_IN } from '@aepkit/taxonomy/internal';
import { buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import {
  callbackSink,
  createHub,
  createRouter,
  type EventLog,
  memoryLog,
  type PeerConnection,
} from '../src/index.js';
import { EVERYTHING, settle } from './support.js';

const RESPOND = 'control.attention.respond';
const ALLOW = { option: 'allow' };
const REFUSAL = 'can only deny it';

const hush = (events: readonly WireEvent[]) =>
  Promise.resolve(
    events.map(({ json }) =>
      parseEvent(json.replaceAll('hush', '***').replace('"full"', '"redacted"')),
    ),
  );

/** A hub that an agent is connected to. */
function start(events: EventLog = memoryLog()) {
  const hub = createHub({ events, commands: createRouter() });
  const [delivered, live]: WireEvent[][] = [[], []];
  function connect(role: 'emitter' | 'consumer', principal: Principal) {
    const connection: PeerConnection = {
      id: createId(),
      principal,
      role,
      capabilities: { control: { accepts: [RESPOND], ack_window_ms: 1000 } },
      send: (command) => delivered!.push(command) > 0,
    };
    hub.connect({ sink: callbackSink(() => undefined), principal, peer: connection });
    return { principal, via: 'connection', connection } as const;
  }
  events.onCommit((batch) => live!.push(...batch.events));
  const agent = connect('emitter', EVERYTHING);
  const emit = (more: object) =>
    hub.ingest([buildWire({ id: createId(), session: 's', ...more })], agent);

  return {
    hub,
    events,
    emit,
    async ask(more: object, attributes: object = {}) {
      const options = ['allow', 'deny'].map((id) => ({ id, label: id }));
      const data = { kind: 'permission', prompt: 'Run?', options, ...more };
      const type = 'attention.requested';
      await emit({ id: 'q', seq: 0, type, capture: 'full', data, ...attributes });
      return live!.at(-1)!.event;
    },
    /** Resolves with whether the agent got it. */
    async answer(answer: object, principal = EVERYTHING) {
      const address = { id: createId(), session: 's', seq: undefined, subject: 'q' };
      const command = buildWire({ ...address, type: RESPOND, capture: 'full', data: { answer } });
      await hub.ingest([command], connect('consumer', principal));
      return delivered!.some(({ event }) => event.id === address.id);
    },
  };
}

function startRedacting(events?: EventLog) {
  const server = start(events);
  server.hub.redactWith({ at: 'ingest', redact: hush });
  return server;
}

it.each([
  ['prompt', { prompt: 'Run hush?' }, 'preview'],
  ['prompt, which a hook said was whole', { prompt: 'hush', [SHOWN_IN]: 'prompt' }, 'preview'],
  ['prompt, which was hidden before', { prompt: 'hush', [SHOWN_IN]: 'nowhere' }, 'nowhere'],
  ['label', { options: [{ id: 'a', label: 'hush' }] }, 'preview'],
  ["option's id, which no preview restores", { options: [{ id: 'hush', label: 'A' }] }, 'terminal'],
  ["context, which isn't shown", { context: { a: 'hush' } }, undefined],
])('a question is marked according to the change in its %s', async (_, more, location) => {
  const { hub, ask } = startRedacting();
  hub.hiddenQuestions.hasPreview = () => true;
  expect((await ask(more)).data?.[SHOWN_IN]).toBe(location);
});

it('an altered question can only be denied, however the answer is spelled', async () => {
  const { ask, answer } = startRedacting();
  expect((await ask({ prompt: 'Run hush?' })).data?.[SHOWN_IN]).toBe('terminal');
  for (const each of [ALLOW, { option: 'always' }, { text: ' Allow' }, { text: 'yes' }]) {
    await expect(answer(each)).rejects.toThrow(REFUSAL);
  }
  expect([await answer({ option: 'deny' }), await answer({ text: 'Deny' })]).toEqual([true, true]);
});

it("a refusal doesn't reveal a hidden question under another prefix", async () => {
  const { ask, answer } = startRedacting();
  await ask({ prompt: 'Run hush?' });
  const under = (prefix: string) => ({ ...EVERYTHING, only: { sessionPrefixes: [prefix] } });
  await expect(answer(ALLOW, under('other'))).rejects.toThrow('restricted to other');
  await expect(answer(ALLOW, under('s'))).rejects.toThrow(REFUSAL);
});

it('an altered question that is no permission still takes any answer but Allow', async () => {
  const choice = startRedacting();
  await choice.ask({ kind: 'input', options: [{ id: 'allow', label: 'hush' }] });
  await expect(choice.answer({ text: 'hush' })).rejects.toThrow(REFUSAL);
  const open = startRedacting();
  await open.ask({ kind: 'input', prompt: 'Who is hush?', options: undefined });
  expect(await open.answer({ text: 'Kim' })).toBe(true);
});

it.each([
  ['Run hush?', false],
  ['Run?', true],
])('a hub that only has the log treats %j the same way', async (prompt, mayAllow) => {
  const first = startRedacting();
  await first.ask({ prompt });
  await first.hub.close();
  const { emit, answer } = start(first.events);
  await emit({ seq: 1 });
  expect(await answer(ALLOW).catch(() => false)).toBe(mayAllow);
});

it.each([
  ['Run hush?', false],
  ['Run?', true],
])('%j is treated the same way once the log has evicted it', async (prompt, mayAllow) => {
  const { ask, emit, answer } = startRedacting(memoryLog({ buffer: 2 }));
  await ask({ prompt });
  for (const seq of [1, 2, 3]) await emit({ seq });
  expect(await answer(ALLOW).catch(() => false)).toBe(mayAllow);
});

it("a question at the level none can't be allowed, though other answers pass", async () => {
  const { ask, answer } = start();
  await ask({}, { capture: 'none', data: undefined });
  await expect(answer(ALLOW)).rejects.toThrow(REFUSAL);
  await expect(answer({ text: 'allow' })).rejects.toThrow(REFUSAL);
  expect(await answer({ text: 'Kim' })).toBe(true);
});

it("a harmless question with the same id doesn't stand in for a hidden one", async () => {
  const { ask, emit, answer } = start();
  await ask({ [SHOWN_IN]: 'terminal' });
  const source = 'aep://h/agent/other';
  await ask({}, { source });
  await emit({ source, seq: 1, type: 'attention.timeout', subject: 'q' });
  await expect(answer(ALLOW)).rejects.toThrow(REFUSAL);
});

it('with redaction at fan-out, only a caller who gets the copy is refused', async () => {
  const { hub, ask, emit, answer } = start(memoryLog({ buffer: 1 }));
  hub.redactWith({ at: 'fan-out', redact: hush });
  await ask({ prompt: 'Run hush?' });
  await emit({ seq: 1 });
  await expect(answer(ALLOW, { ...EVERYTHING, ceiling: 'redacted' })).rejects.toThrow(REFUSAL);
  expect(await answer(ALLOW)).toBe(true);
});

it.each([
  ['redacted', 'redacted', true],
  ['full', 'redacted', false],
  ['redacted', 'metadata', false],
  ['metadata', 'metadata', true],
  ['metadata', 'none', false],
] as const)(
  'a question at %s can be allowed with the ceiling %s: %s',
  async (capture, ceiling, may) => {
    const { ask, answer } = start();
    await ask({}, { capture });
    expect(await answer(ALLOW, { ...EVERYTHING, ceiling }).catch(() => false)).toBe(may);
  },
);

it('the log is only searched for a question from before the start, and newest part first', async () => {
  const events = memoryLog();
  const replay = vi.spyOn(events, 'replay');
  const first = startRedacting(events);
  await first.emit({ session: 'earlier', seq: 0 });
  await first.ask({ prompt: 'Run hush?' });
  await expect(first.answer(ALLOW)).rejects.toThrow(REFUSAL);
  await first.emit({ seq: 1 });
  expect(replay).not.toHaveBeenCalled();

  const offsets = [3, 2, 1];
  const second = start({ ...events, findOffset: async () => offsets.shift()! });
  await expect(second.answer(ALLOW)).rejects.toThrow(REFUSAL);
  expect(replay.mock.calls).toMatchObject([
    [{ offset: 2 }, 3, {}],
    [{ offset: 1 }, 2, {}],
  ]);
});

it('whoever has the preview may allow, and may retry once the question has closed', async () => {
  const { hub, ask, emit, answer } = startRedacting();
  const { hiddenQuestions } = hub;
  hiddenQuestions.hasPreview = ({ id }, { name }) =>
    name === 'tester' && hiddenQuestions.find('s', id) !== undefined;
  await ask({ prompt: 'Run hush?' });
  expect(hiddenQuestions.find('s', 'q')?.request.prompt).toBe('Run hush?');
  await expect(answer(ALLOW, { ...EVERYTHING, name: 'phone' })).rejects.toThrow(REFUSAL);
  expect(await answer(ALLOW)).toBe(true);

  await emit({ seq: 1, type: 'attention.resolved', subject: 'q' });
  await settle();
  expect(hiddenQuestions.find('s', 'q')).toBeUndefined();
  expect(await answer(ALLOW)).toBe(true);
});
