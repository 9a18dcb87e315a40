import { LISTEN_MS, RELEASED } from '@aepkit/agents/hook-client/protocol';
import { tick } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, vi } from 'vitest';

import { AgentPlugin } from '../../../src/live/session/agent-plugin.js';
import { createSessions } from '../fakes.js';

const NAME = { agent: 'opencode', session: 's' };
const NEXT_POLL_MS = 3000;

function start() {
  const sessions = createSessions();
  const { plugin } = sessions.open(NAME);
  return {
    clock: fakeClock(),
    sessions,
    plugin,
    poll: (name = NAME, signal = new AbortController().signal) =>
      sessions.open(name, { isOwn: true }).plugin.poll(signal),
    send: (type: string) => plugin.send({ type }),
  };
}

it('a message goes to the poll of its own session only', async () => {
  const { sessions, plugin, poll, send } = start();
  const others = [poll({ ...NAME, session: 'other' }), poll({ ...NAME, agent: 'pi' })];
  expect([plugin.isListening(), await send('stop')]).toEqual([false, false]);
  const own = poll();
  expect([await send('stop'), await own]).toEqual([true, { type: 'stop', session: 's' }]);
  await sessions.close();
  expect(await Promise.all(others)).toEqual([undefined, undefined]);
});

it('messages in a row wait for the next polls, and keep their order', async () => {
  const { clock, poll, send } = start();
  const first = poll();
  const sent = [send('gate'), send('stop'), send('prompt')];
  expect(await first).toMatchObject({ type: 'gate' });
  await clock.advance(NEXT_POLL_MS - 1);
  expect(await poll()).toMatchObject({ type: 'stop' });
  await tick();
  expect(await poll()).toMatchObject({ type: 'prompt' });
  expect(await Promise.all(sent)).toEqual([true, true, true]);
});

it('a message is dropped if the next poll is late, and never delivered afterwards', async () => {
  const { clock, plugin, poll, send } = start();
  void poll();
  await send('gate');
  const sent = send('stop');
  await clock.advance(NEXT_POLL_MS);
  expect([await sent, plugin.isListening()]).toEqual([false, false]);
  const late = poll();
  await clock.advance(LISTEN_MS);
  expect([await late, plugin.isListening()]).toEqual([undefined, false]);
});

it('a poll whose connection has just ended gets no message', async () => {
  const { poll, send } = start();
  const connection = new AbortController();
  void poll(NAME, connection.signal);
  connection.abort();
  expect(await send('prompt')).toBe(false);
});

it('a second poll of a session releases the first, and so does the end of the session', async () => {
  const { plugin, poll } = start();
  const [first, second] = [poll(), poll()];
  expect([await first, plugin.isListening()]).toEqual([{ type: RELEASED }, true]);
  plugin.release();
  expect(await second).toEqual({ type: RELEASED });
});

it('at most 256 sessions listen, and the oldest poll ends', async () => {
  const { plugin, poll } = start();
  const oldest = poll();
  for (let count = 1; count < 256; count += 1) void poll({ ...NAME, session: String(count) });
  expect(plugin.isListening()).toBe(true);
  void poll({ ...NAME, session: 'last' });
  expect(await oldest).toBeUndefined();
});

it('a message gives up on the next poll even if the clock is set back', async () => {
  const clock = fakeClock();
  const plugin = new AgentPlugin('s', () => undefined);
  void plugin.poll(new AbortController().signal);
  await plugin.send({ type: 'stop' });
  vi.setSystemTime(Date.now() - 3_600_000);
  const sent = plugin.send({ type: 'stop' });
  await clock.advance(3000);
  expect(await Promise.race([sent, tick()])).toBe(false);
});

it('of two processes with one session, a message goes to the one that is followed', async () => {
  let followed = 'first';
  const plugin = new AgentPlugin('s', () => followed);
  const polls = ['first', 'second'].map((each) => plugin.poll(new AbortController().signal, each));
  await plugin.send({ type: 'stop' });
  followed = 'second';
  await plugin.send({ type: 'prompt' });
  expect(await Promise.all(polls)).toMatchObject([{ type: 'stop' }, { type: 'prompt' }]);
});
