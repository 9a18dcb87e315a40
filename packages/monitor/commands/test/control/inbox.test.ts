// The dialogue against a relay. `integration/control` covers monitors and terminals.
import { createTestHost } from '@aepkit/commands/testing';
import { createId } from '@aepkit/envelope';
import { HAS_DETOURS } from '@aepkit/model/preview';
import { SHOWN_IN } from '@aepkit/taxonomy/internal';
import { buildEvent } from '@aepkit/testkit';
import { Wakeup } from '@aepkit/utils';
import { afterAll, expect, it } from 'vitest';

import { openInput } from '../../src/control/answer-input.js';
import { SentAnswers } from '../../src/control/sent-answers.js';
import { createContext } from '../support.js';
import { startEndpoint } from './fake-agent.js';

const endpoint = await startEndpoint('relay');
const { aep } = endpoint;
afterAll(() => endpoint[Symbol.asyncDispose]());

const options = ['allow', 'deny'].map((id) => ({ id, label: id }));
const PERMISSION = { kind: 'permission', prompt: 'ls', respond_via: ['control'], options };
const TERMINAL_ONLY = { respond_via: ['terminal'] };

/** Connects an agent with one open request for each argument. */
async function ask(...requests: readonly object[]) {
  const session = createId();
  const agent = endpoint.connectAgent('bot', session);
  const ids: string[] = [];
  for (const data of requests) {
    ids.push(await agent.emit({ type: 'attention.requested', data: { ...PERMISSION, ...data } }));
  }
  return { ...agent, ids, id: ids[0] ?? '', inbox: ['inbox', '--session', session] };
}

it('aep inbox --json prints nothing but Events', async () => {
  const { inbox, id } = await ask({});
  expect(JSON.parse((await aep.run([...inbox, '--json'])).stdout)).toMatchObject({ id });
});

it('aep inbox only suggests a command for requests that take one', async () => {
  const { inbox, ids } = await ask(TERMINAL_ONLY, {});
  expect((await aep.run(inbox)).stdout.match(/To answer: .*/g)).toEqual([
    `To answer: aep inbox allow|deny ${ids[1]}`,
  ]);
});

it('each line answers the next answerable request, until q', async () => {
  const { inbox, ids, commands } = await ask(TERMINAL_ONLY, {}, {}, {}, {});
  await aep.run([...inbox, '--interactive'], { input: 'y\nn\nq\ny\n' });
  expect(commands.map(({ subject }) => subject)).toEqual([ids[1], ids[2]]);
});

it('aep inbox says that a request has expired, and exits after the last one', async () => {
  const { inbox, id, emit } = await ask({});
  const running = aep.start([...inbox, '--interactive']);
  await running.output(/then Enter/);
  await emit({ type: 'attention.timeout', subject: id });
  await running.output(/No more requests/);
  running.stdin.end();
  expect(await running.exit).toMatchObject({
    stdout: expect.stringContaining('The request has expired.'),
    stderr: 'No more requests.\n',
  });
});

it.each([
  [false, [], 0],
  [true, [], 3],
  [true, ['--confirm-paths'], 0],
])(
  'with misleading paths: %s, aep inbox allow %j exits with %i',
  async (hasDetours, flags, code) => {
    const { id } = await ask({ [HAS_DETOURS]: hasDetours });
    expect(await aep.run(['inbox', 'allow', id, ...flags])).toMatchObject({ code });
  },
);

it.each([
  ['preview', 'allow', 3],
  ['preview', 'deny', 0],
  ['prompt', 'allow', 0],
])(
  'with no preview of a request shown in its %s, aep inbox %s exits with %i',
  async (place, verb, code) => {
    const agent = endpoint.connectAgent('bot', createId());
    // The preview of a new request is waited for.
    const time = new Date(Date.now() - 60_000).toISOString();
    const data = { ...PERMISSION, [SHOWN_IN]: place };
    const id = await agent.emit({ type: 'attention.requested', time, data });
    expect(await aep.run(['inbox', verb, id])).toMatchObject({ code });
  },
);

it("aep inbox allow --id doesn't get past a missing preview unless it's really a retry", async () => {
  const agent = endpoint.connectAgent('bot', createId());
  const time = new Date(Date.now() - 60_000).toISOString();
  const data = { ...PERMISSION, [SHOWN_IN]: 'preview' };
  const id = await agent.emit({ type: 'attention.requested', time, data });
  expect(await aep.run(['inbox', 'allow', id, '--id', createId()])).toMatchObject({ code: 3 });
});

it('aep inbox deny --wait fails if something else closes the request', async () => {
  const { id, emit } = await ask({});
  const running = aep.start(['inbox', 'deny', id, '--wait', '60']);
  await running.output(/Sent\./);
  await emit({ type: 'attention.timeout', subject: id });
  expect(await running.exit).toMatchObject({ code: 3 });
});

it("an ack doesn't confirm an answer", () => {
  const request = buildEvent({ type: 'attention.requested', data: PERMISSION });
  const sent = new SentAnswers(() => undefined);
  sent.add(request, { title: 'Cart', answer: { option: 'allow' } });
  sent.push({ ...request, type: 'control.accepted', subject: request.id }, true);
  expect(sent.takeResults()).toEqual([]);
  sent.push({ ...request, type: 'attention.resolved', subject: request.id }, true);
  expect(sent.takeResults()).toEqual(['Allowed · Cart']);
});

it('nothing more is asked once the input has ended', async () => {
  const host = createTestHost({ input: '' });
  using input = openInput(createContext(host), new Wakeup());
  await input.ask('First?');
  await input.ask('Second?');
  expect(host.written.stdout).toBe('First?');
});
