import { createClient } from '@aepkit/model/api/client';
import { buildWire, tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { describe, expect, it } from 'vitest';

import { startEndpoint } from '../../control/fake-agent.js';
import { fakeApi } from '../../fake-api.js';
import { aepIn } from '../../support.js';

const REQUEST = {
  type: 'attention.requested',
  data: {
    kind: 'other',
    prompt: 'Deploy?',
    respond_via: ['control'],
    options: ['allow', 'deny'].map((id) => ({ id, label: id })),
  },
};

type Endpoint = Awaited<ReturnType<typeof startEndpoint>>;

async function listIds({ aep }: Endpoint, ...flags: string[]): Promise<string[]> {
  const { stdout } = await aep.run(['inbox', '--json', ...flags]);
  return lines(stdout).map((line) => (JSON.parse(line) as { id: string }).id);
}

/** Opens requests in one session, a second apart. Returns their ids. */
async function ask(agent: ReturnType<Endpoint['connectAgent']>, count: number): Promise<string[]> {
  const start = Date.now() - count * 1000;
  const time = (index: number) => new Date(start + index * 1000).toISOString();
  return await Promise.all(
    Array.from({ length: count }, (_, index) => agent.emit({ ...REQUEST, time: time(index) })),
  );
}

describe.each(['monitor', 'relay'] as const)('at a %s', (kind) => {
  it('inbox lists open requests, oldest first, and leaves out closed ones and other sessions', async () => {
    await using endpoint = await startEndpoint(kind);
    const agent = endpoint.connectAgent('my-agent', 's');
    const [first, closed = '', third] = await ask(agent, 3);
    await agent.emit({ type: 'attention.timeout', subject: closed });
    await ask(endpoint.connectAgent('my-agent', 'other'), 1);

    expect(await listIds(endpoint, '--session', 's')).toEqual([first, third]);
  });

  it('inbox allow and inbox deny send their option, in the name of aep', async () => {
    await using endpoint = await startEndpoint(kind);
    const agent = endpoint.connectAgent('my-agent', 's');
    const [first = '', second = ''] = await ask(agent, 2);

    expect(await endpoint.aep.run(['inbox', 'allow', first])).toMatchObject({ code: 0 });
    await endpoint.aep.run(['inbox', 'deny', second, '--text', 'no']);
    expect(agent.commands).toMatchObject([
      { agent: 'aep-cli', subject: first, data: { answer: { option: 'allow' } } },
      { agent: 'aep-cli', subject: second, data: { answer: { option: 'deny', text: 'no' } } },
    ]);
  });

  it('inbox allow refuses an id that two requests have, even if one of them is closed', async () => {
    await using endpoint = await startEndpoint(kind);
    const agent = endpoint.connectAgent('my-agent', 's');
    const forger = endpoint.connectAgent('forger', 'other');
    const id = await agent.emit(REQUEST);
    await forger.emit({ ...REQUEST, id });
    await forger.emit({ type: 'attention.timeout', subject: id });

    expect((await endpoint.aep.run(['inbox', 'allow', id])).stderr).toContain('two requests');
    expect([...agent.commands, ...forger.commands]).toEqual([]);
  });
});

it('inbox allow refuses an id that one source has used for two different requests', async () => {
  // The client drops a duplicate, unless it has a higher capture level.
  const messages = [
    { capture: 'redacted', data: REQUEST.data },
    { capture: 'full', data: { ...REQUEST.data, prompt: 'Delete everything?' } },
  ].map((copy) => `data: ${buildWire({ ...REQUEST, id: 'twice', ...copy }).json}\n\n`);
  await using home = await tempDir();
  await using api = await fakeApi({
    'GET /stream': () => `${messages.join('')}: replay-complete\n\n`,
  });

  expect(await aepIn(home.path).run(['inbox', 'allow', 'twice', '--url', api.url])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('two requests have the id twice'),
  });
});

it('inbox agrees with the page on which requests are open, and answers no other', async () => {
  await using endpoint = await startEndpoint('monitor');
  const agent = endpoint.connectAgent('my-agent', 's');
  // The history keeps only the latest 50 requests of a session open.
  const [dismissed = ''] = await ask(agent, 60);
  const page = await createClient(endpoint).call('GET /api/requests', { limit: 200 });

  expect(page.requests).toHaveLength(50);
  expect(await listIds(endpoint)).toEqual(page.requests.map(({ event }) => event).toReversed());
  expect(await endpoint.aep.run(['inbox', 'allow', dismissed])).toMatchObject({ code: 3 });
  expect(agent.commands).toEqual([]);
});

it('inbox lists more requests than fit one response', async () => {
  await using endpoint = await startEndpoint('monitor');
  for (const session of 'abcde') await ask(endpoint.connectAgent('my-agent', session), 41);

  expect(new Set(await listIds(endpoint)).size).toBe(205);
});

it('inbox withdraws its prompt while the agent is disconnected, and asks again afterwards', async () => {
  await using endpoint = await startEndpoint('monitor');
  const agent = endpoint.connectAgent('my-agent', 's');
  await ask(agent, 1);
  const running = endpoint.aep.start(['inbox', '--interactive', '--watch']);
  await running.output(/then Enter/);
  await agent.close();
  await running.output(/isn't connected/);
  expect((await endpoint.aep.run(['inbox'])).stdout).toMatch(/isn't connected.*\n$/);

  const reconnected = endpoint.connectAgent('my-agent', 's');
  await reconnected.emit({ type: 'progress.status', seq: 10 });
  await running.output(/Deploy[^]*isn't connected[^]*Deploy/);
  running.stdin.end('q\n');
  expect(await running.exit).toMatchObject({ code: 0 });
});
