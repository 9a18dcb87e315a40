import { once } from 'node:events';

import type { AepEvent } from '@aepkit/envelope';
import { buildEvent, buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { aepIn, startEndpoint } from '../support.js';

const TOKEN = 'a-token-for-this-test-only';
const RETRY = 'x.acme.control.retry';
const RESPOND = 'control.attention.respond';

interface Agent {
  /** How it acknowledges a command. With `null`, it stays silent. */
  readonly ack?: { readonly type: string; readonly data: object } | null;
}

/** Starts a relay with an agent on the session `s1`, and collects the commands that reach it. */
async function start({ ack = { type: 'control.accepted', data: {} } }: Agent = {}) {
  const home = await tempDir();
  const endpoint = await startEndpoint({ token: TOKEN });
  const socket = new WebSocket(
    `${endpoint.url.replace('http', 'ws')}/socket?access_token=${TOKEN}`,
  );
  onTestFinished(async () => {
    socket.close();
    await endpoint[Symbol.asyncDispose]();
    await home.remove();
  });

  const send = (message: object) => socket.send(JSON.stringify(message));
  const commands: AepEvent[] = [];
  socket.addEventListener('message', ({ data }) => {
    const command = JSON.parse(data as string) as AepEvent;
    if (!('aep' in command)) return;
    commands.push(command);
    if (ack !== null) send(buildEvent({ ...ack, session: 's1', seq: 1, cause: command.id }));
  });
  await once(socket, 'open');
  const control = { accepts: [RETRY, RESPOND], ack_window_ms: ack === null ? 1 : 30_000 };
  const identity = { agent: buildEvent().agent };
  send({ type: 'hello', versions: ['0.1'], role: 'emitter', identity, capabilities: { control } });
  await once(socket, 'message');
  send(buildEvent({ session: 's1', seq: 0 }));

  const env = { AEP_URL: endpoint.url, AEP_TOKEN: TOKEN };
  const aep = (line: string, input = '') => aepIn(home.path).run(line.split(' '), { env, input });
  await vi.waitUntil(async () => (await aep('roster')).stdout.includes('s1'), 10_000);
  return { aep, commands };
}

it('emit sends a command over the socket, and reports that the agent accepted it', async () => {
  const { aep, commands } = await start();
  expect(await aep(`emit --type ${RETRY} --session s1 --data {"order":"o1"}`)).toMatchObject({
    code: 0,
    stderr: 'The agent accepted the command.\n',
  });
  expect(commands).toMatchObject([{ type: RETRY, agent: 'aep-cli', data: { order: 'o1' } }]);
});

it.for<[string, Agent, string, number, RegExp]>([
  [
    'the agent rejects it',
    { ack: { type: 'control.rejected', data: { reason: 'busy' } } },
    `${RETRY} --session s1`,
    3,
    /rejected this: it's busy/,
  ],
  ['the agent stays silent', { ack: null }, `${RETRY} --session s1`, 4, /may still act/],
  ["the agent doesn't list it", {}, 'control.pause --session s1', 3, /accepts.*aep roster/],
  ['the session is unknown', {}, `${RETRY} --session s2`, 3, /no agent is connected/],
])('emit fails with the reason if %s', async ([, agent, flags, code, reason]) => {
  const { aep } = await start(agent);
  const exit = await aep(`emit --type ${flags}`);
  expect([exit.code, exit.stderr]).toEqual([code, expect.stringMatching(reason)]);
});

it('emit skips the commands in a pipe, and sends the Events around them', async () => {
  const { aep, commands } = await start();
  const command = await aep(`emit --type ${RETRY} --session s1 --dry-run`);
  const input = `${command.stdout}${buildWire({ session: 's2' }).json}\n`;
  const { code, stderr } = await aep('emit -', input);
  expect(stderr).toMatch(/-:1: commands are never sent from a file.*\n1 accepted\n1 line skipped/);
  expect([code, commands]).toEqual([1, []]);
});

it('emit makes a request the cause of its answer', async () => {
  await using home = await tempDir();
  const line = `emit --type ${RESPOND} --session s --subject q1 --data {"answer":{"option":"a"}} --dry-run`;
  const { stdout } = await aepIn(home.path).run(line.split(' '));
  expect(JSON.parse(stdout)).toMatchObject({ subject: 'q1', cause: 'q1' });
});

it.for([
  [RETRY, 'a command needs --session'],
  [`${RETRY} --session s --seq 1`, "--seq doesn't apply to a command"],
  ['control.cancel --session s', 'invalid-command: data.scope: expected run or session'],
])('emit --type %s is a usage error, even without an endpoint', async ([flags, message]) => {
  await using home = await tempDir();
  const { code, stderr } = await aepIn(home.path).run(`emit --type ${flags}`.split(' '));
  expect([code, stderr]).toEqual([2, `aep: ${message}\n`]);
});
