import type { JsonObject } from '@aepkit/envelope';
import { readRecording, type RecordedLine, testHost } from '@aepkit/testkit';
import { afterEach, expect, it, vi } from 'vitest';

import { SessionCalls } from '../../src/kit/index.js';
import { adapter } from '../../src/pi/index.js';
import { createPlugin, type ExtensionApi } from '../../src/pi/plugin.js';
import { transcript } from '../../src/pi/transcript.js';

afterEach(() => void vi.useRealTimers());

async function play(lines: readonly RecordedLine[]) {
  const host = testHost(SessionCalls);
  const handlers = new Map<string, Parameters<ExtensionApi['on']>[1]>();
  const prompts: string[] = [];
  const turn = new AbortController();
  const entries: object[] = [{ id: 'resumed', usage: { input: 1 } }];
  const toContext = (context: JsonObject) => ({
    cwd: context.cwd as string,
    sessionManager: { getSessionId: () => context.session as string, getEntries: () => entries },
    signal: turn.signal,
    abort: () => turn.abort(),
  });
  const startCall = () => handlers.get('tool_call')?.({}, toContext({ session: 's' }));
  const start = () =>
    createPlugin(host)({
      on: (name, handler) => void handlers.set(name, handler),
      sendUserMessage: (text) => prompts.push(text),
    });
  await start();
  const text = await host.play(lines, async ({ hook, payload, context = { session: 's' } }) => {
    await handlers.get(hook)?.(payload, toContext(context));
    if (hook === 'session_shutdown') await start();
  });
  return {
    host,
    entries,
    turn,
    startCall,
    emit: (name: string, event: object) => handlers.get(name)?.(event, toContext({ session: 's' })),
    prompts,
    text,
    sent: host.sent,
    names: host.sent.map(({ hook }) => hook),
  };
}

const message = (role: string, members: JsonObject = {}): RecordedLine => ({
  hook: 'message_end',
  payload: { message: { role, ...members } },
});

it('the extension turns what pi gave it into the recorded hook calls', async () => {
  const { text } = await play(
    readRecording(new URL('../../recordings/pi/plugin.jsonl', import.meta.url)),
  );
  await expect(text).toMatchFileSnapshot('../../recordings/pi/sessions.jsonl');
});

it('the extension reports the usage in new entries, once', async () => {
  const { entries, emit, sent } = await play([message('user')]);
  entries.push({ type: 'usage', id: 'warm', usage: { cacheRead: 500 } });
  await emit('message_end', { message: { role: 'user' } });
  await emit('session_shutdown', {});
  expect(sent.filter(({ hook }) => hook === 'Usage')).toMatchObject([{ payload: { input: 500 } }]);
});

const OVERLOADED = [
  message('user'),
  message('assistant', { stopReason: 'error', errorMessage: '503 Overloaded' }),
  { hook: 'agent_end', payload: {} },
];

it('a turn continues if pi retries after an error, however long the retry takes [T-257]', async () => {
  vi.useFakeTimers();
  const retried = await play([...OVERLOADED, { hook: 'agent_start', payload: {} }]);
  await vi.runAllTimersAsync();
  await retried.emit('message_end', { message: { role: 'assistant', stopReason: 'stop' } });
  expect(retried.sent.slice(1).map(({ hook }) => hook)).toEqual(['UserPromptSubmit', 'Stop']);
});

it('a turn fails once pi has let the time for a retry pass', async () => {
  vi.useFakeTimers();
  const { sent } = await play(OVERLOADED);
  expect(sent.at(-1)?.hook).toBe('UserPromptSubmit');
  await vi.runAllTimersAsync();
  expect(sent.at(-1)).toMatchObject({ payload: { error_details: '503 Overloaded' } });
});

it('a turn fails at once if pi exits after an error', async () => {
  const { names } = await play([...OVERLOADED, { hook: 'session_shutdown', payload: {} }]);
  expect(names.slice(2)).toEqual(['StopFailure', 'SessionEnd']);
});

it('reloading the extensions does not end the session', async () => {
  const { names } = await play([
    message('user'),
    { hook: 'session_shutdown', payload: { reason: 'reload' } },
  ]);
  expect(names).not.toContain('SessionEnd');
});

it('the transcript of a fork leaves out the messages that pi has copied', () => {
  const reader = transcript.createReader();
  reader.read('{"type":"session","id":"s","timestamp":"2026-01-02T00:00:00Z"}');
  const stepsOn = (day: string) =>
    reader.read(`{"type":"message","timestamp":"${day}T00:00:00Z","message":{"role":"user"}}`)
      ?.length;
  expect([stepsOn('2026-01-01'), stepsOn('2026-01-03')]).toEqual([0, 1]);
});

it('the Events have the reasons that pi gives, and a limit is not a failure [T-241] [T-258]', async () => {
  const { sent } = await play([
    { hook: 'session_start', payload: { reason: 'fork' } },
    message('user'),
    message('assistant', { stopReason: 'length' }),
    { hook: 'session_compact', payload: { reason: 'overflow' } },
    { hook: 'session_shutdown', payload: { reason: 'quit' } },
  ]);
  const pi = adapter.create({ host: 'laptop' });
  expect(sent.flatMap(({ payload }) => pi.handle(payload)).map(({ event }) => event)).toMatchObject(
    [
      { type: 'session.started', data: { trigger: 'fork' } },
      { type: 'run.started' },
      { type: 'run.finished', data: { reason: 'length' } },
      { type: 'session.compacted', data: { trigger: 'overflow' } },
      { type: 'session.ended', data: { reason: 'normal', trigger: 'quit' } },
    ],
  );
});

it('the extension gives pi a prompt only for the session that it shows', async () => {
  const { host, prompts } = await play([message('user')]);
  await host.message({ type: 'prompt', session: 'other', text: 'Not this' });
  await host.message({ type: 'prompt', session: 's', text: 'Go on' });
  expect(prompts).toEqual(['Go on']);
});

it('a stop ends the turn only of the session that pi shows', async () => {
  const { host, turn } = await play([message('user')]);
  await host.message({ type: 'stop', session: 'other' });
  expect(turn.signal.aborted).toBe(false);
  await host.message({ type: 'stop', session: 's' });
  expect(turn.signal.aborted).toBe(true);
});

it('a call is blocked after a stop, and if Esc ends its pause', async () => {
  const { host, turn, startCall } = await play([message('user')]);
  expect(await startCall()).toBeUndefined();
  host.passPausePoint = () => Promise.resolve('Stopped from aepkit');
  expect(await startCall()).toMatchObject({ block: true });

  host.passPausePoint = () => new Promise(() => undefined);
  const paused = startCall();
  turn.abort();
  expect(await paused).toMatchObject({ block: true });
});
