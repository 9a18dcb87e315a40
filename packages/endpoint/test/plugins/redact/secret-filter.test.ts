import type { Principal } from '@aepkit/access';
import { RESPOND } from '@aepkit/client/internal/control';
import { createId, type WireEvent } from '@aepkit/envelope';
import { callbackSink, type PeerConnection } from '@aepkit/hub';
import { buildWire } from '@aepkit/testkit';
import { Thread } from '@aepkit/utils/threads';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';

import { redactPlugin } from '../../../src/plugins/redact/index.js';
import { startPlugins } from '../../../src/testing.js';

const principal: Principal = {
  name: 'kim',
  scopes: new Set(['emit', 'observe', 'control']),
  authenticated: true,
};
const POST = { principal, via: 'post' } as const;

const endpoint = await startPlugins([redactPlugin], { settings: { 'redact-pattern': ['hush'] } });
afterAll(() => endpoint.close());
const { hub } = endpoint.host;

const storedIn = (session: string) => endpoint.events.filter((event) => event.session === session);
const note = (session: string, seq: number, data?: object) =>
  buildWire({ id: `${session}-${seq}`, session, seq, type: 'x.acme.note.added', data });

function spyOnThread() {
  const spy = vi.spyOn(Thread.prototype, 'call');
  onTestFinished(() => spy.mockRestore());
  return spy;
}

/** Connects an agent that asks a question, and someone who can send it commands. */
async function ask(prompt: string) {
  const session = createId();
  const delivered: WireEvent[] = [];
  const connect = (role: 'emitter' | 'consumer') => {
    const connection: PeerConnection = {
      id: createId(),
      principal,
      role,
      capabilities: { control: { accepts: [RESPOND], ack_window_ms: 1000 } },
      send: (command) => delivered.push(command) > 0,
    };
    hub.connect({ sink: callbackSink(() => undefined), principal, peer: connection });
    return { principal, via: 'connection', connection } as const;
  };
  const options = ['allow', 'deny'].map((id) => ({ id, label: id }));
  const data = { kind: 'permission', prompt, options };
  const type = 'attention.requested';
  const request = buildWire({ id: createId(), session, seq: 0, type, capture: 'redacted', data });
  await hub.ingest([request], connect('emitter'));

  const user = connect('consumer');
  return {
    session,
    delivered,
    command: (answer: object) =>
      buildWire({
        id: createId(),
        session,
        seq: undefined,
        type: RESPOND,
        subject: request.event.id,
        capture: 'full',
        data: { answer },
      }),
    send: (command: WireEvent) => hub.ingest([command], user),
  };
}

it.each(['metadata', 'redacted', 'full'])(
  'a listed secret is not stored at the level %s, and a resend is still a duplicate',
  async (capture) => {
    const session = createId();
    const wire = buildWire({ id: session, session, capture, data: { text: 'say hush' } });
    await hub.ingest([wire], POST);
    expect(storedIn(session)).toEqual([{ ...wire.event, data: { text: 'say [REDACTED:secret]' } }]);
    expect(await hub.ingest([wire], POST)).toEqual({ admissions: ['duplicate'] });
  },
);

it("a sender's batches keep their order and share a trip to the thread", async () => {
  const [session, calls] = [createId(), spyOnThread()];
  const batches = [note(session, 0, { a: 'hush' }), note(session, 1), note(session, 2, { a: 'b' })];
  const accepted = vi.fn();
  await Promise.all(batches.map((wire) => hub.ingest([wire], { ...POST, accepted })));
  expect(storedIn(session).map(({ data }) => data?.a)).toEqual([
    '[REDACTED:secret]',
    undefined,
    'b',
  ]);
  expect(calls).toHaveBeenCalledOnce();
  // A batch can still fail in the thread, so the next one must not be sent yet.
  expect(accepted).not.toHaveBeenCalled();
});

it('if the thread fails, nothing is stored or delivered, and a retry works', async () => {
  const { session, command, send, delivered } = await ask('Deploy?');
  const [wire, answer] = [note(session, 1, { a: 'hush' }), command({ option: 'deny' })];
  const calls = spyOnThread().mockRejectedValue(new Error('out of memory'));
  await expect(hub.ingest([wire], POST)).rejects.toMatchObject({ code: 'unavailable' });
  await expect(send(answer)).rejects.toMatchObject({ code: 'unavailable' });
  expect([storedIn(session).length, delivered.length]).toEqual([1, 0]);

  calls.mockRestore();
  await hub.ingest([wire], POST);
  await send(answer);
  expect([storedIn(session).length, delivered.length]).toEqual([3, 1]);
});

it('a command is stored without the secret, while its target gets the exact bytes', async () => {
  const { session, command, send, delivered } = await ask('Deploy?');
  const answer = command({ option: 'deny', text: 'use hush' });
  await send(answer);
  await send(answer);
  expect(delivered.map(({ json }) => json)).toEqual([answer.json, answer.json]);
  expect(storedIn(session)[1]?.data).toEqual({
    answer: { option: 'deny', text: 'use [REDACTED:secret]' },
  });
});

it('without previews, an altered question can only be denied, and a whole one allowed', async () => {
  const altered = await ask('Deploy with hush?');
  for (const answer of [{ option: 'allow' }, { text: 'Allow' }, { text: 'yes' }]) {
    await expect(altered.send(altered.command(answer))).rejects.toThrow('can only deny it');
  }
  await altered.send(altered.command({ option: 'deny' }));
  const whole = await ask('Deploy?');
  await whole.send(whole.command({ option: 'allow' }));
  expect([altered.delivered.length, whole.delivered.length]).toEqual([1, 1]);
});

it('without a listed secret, Events are stored unchanged and no thread is used', async () => {
  await using plain = await startPlugins([redactPlugin]);
  const calls = spyOnThread();
  const { event } = note('s', 0, { password: 'hunter22' });
  await plain.emit([event]);
  expect(plain.events).toEqual([event]);
  expect(calls).not.toHaveBeenCalled();
});
