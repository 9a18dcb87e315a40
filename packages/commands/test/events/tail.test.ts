import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { runProducer, SubscriptionProducer } from '@aepkit/subscription-model';
import { encodeEventMessage } from '@aepkit/subscription-model/internal';
import { webSocketAcceptor } from '@aepkit/subscription-model/websocket';
import { buildSession, buildWire, type TempDir, tempDir } from '@aepkit/testkit';
import { lines, silentServer } from '@aepkit/testkit/commands';
import { afterAll, describe, expect, it } from 'vitest';

import { aepIn, countWrites, startEndpoint } from '../support.js';

describe('tail --no-follow without Events to show', () => {
  /** Returns the messages of `tail`, by default in a terminal. */
  async function told(home: TempDir, args: readonly string[], terminal = true): Promise<string> {
    return (await aepIn(home.path).run(['tail', '--no-follow', ...args], { terminal })).stderr;
  }
  const NO_MATCH = ['--session', 'nosuch'];

  it('tail --no-follow says that an endpoint has no Events to show, but only in a terminal', async () => {
    await using home = await tempDir();
    await using endpoint = await startEndpoint();
    const { url } = endpoint;
    expect(await told(home, [url])).toBe('there are no Events\n');
    expect(await told(home, [url, ...NO_MATCH])).toBe('no Event matches\n');
    expect(await told(home, [url, ...NO_MATCH], false)).toBe('');
    await aepIn(home.path).run([
      'emit',
      '--url',
      url,
      '--type',
      'progress.status',
      '--session',
      's',
    ]);
    const withState = [url, '--state', home.file('state')];
    expect(await told(home, withState)).toBe('');
    expect(await told(home, withState)).toMatch(/^continuing after .*\nno new Events\n$/);
  });

  it('tail --no-follow says that a log has no Events to show', async () => {
    await using home = await tempDir();
    const log = home.file('s.jsonl');
    writeFileSync(log, `${buildWire({ seq: 1 }).json}\n`);
    expect(await told(home, [log])).toBe('');
    expect(await told(home, [log, ...NO_MATCH])).toBe('no Event matches\n');
    expect(await told(home, [log, ...NO_MATCH], false)).toBe('');
    expect(await told(home, [log, '--lines', '0'])).toBe('');
    const withState = [log, '--state', home.file('state')];
    expect(await told(home, withState)).toBe('');
    expect(await told(home, withState)).toMatch(/^continuing after .*\nno new Events\n$/);
  });
});

describe('tail', async () => {
  const home = await tempDir();
  const aep = aepIn(home.path);
  const endpoint = await startEndpoint();
  afterAll(() => endpoint[Symbol.asyncDispose]().then(home.remove));

  it('tail escapes control characters, shortens long lines, and stops after --count', async () => {
    const events = buildSession(5, {
      session: 's\u001b[2J',
      subject: 'x\u001b]52;c;aGk=\u0007\rfake',
      data: { tool: { name: 'n\u202e'.repeat(500) } },
    });
    await aep.run(['emit', '-'], {
      env: { AEP_URL: endpoint.url },
      input: events.map(({ json }) => json).join('\n'),
    });
    const shown = await aep.run(['tail', '--count', '2', '--url', endpoint.url]);
    expect(shown.code).toBe(0);
    expect(lines(shown.stdout)).toHaveLength(2);
    expect(shown.stdout).toContain('\\x1b]52;c;aGk=\\x07\\x0dfake');

    expect(shown.stdout).not.toMatch(/[\u001b\u0007\r\u202e]/);
    const raw = await aep.run(['tail', '--json', '--count', '2', '--url', endpoint.url]);
    expect(lines(raw.stdout)).toEqual(events.slice(0, 2).map(({ json }) => json));
  });

  it('tail reports an invalid filter, and fails', async () => {
    const { code, stdout, stderr } = await aep.run([
      'tail',
      '--filter',
      '{"seq":1}',
      '--url',
      endpoint.url,
    ]);
    expect([code, stdout, stderr]).toEqual([1, '', expect.stringContaining('seq')]);
  });
});

describe('tail without an answer', () => {
  it('tail says that it waits if a collector accepts the connection and does not answer', async () => {
    await using home = await tempDir();
    await using silent = await silentServer();
    const tail = aepIn(home.path).start(['tail', '--url', silent.url]);
    expect((await tail.output(/^waiting for (.*)$/m))[1]).toBe(`${silent.url}/`);
    expect((await tail.stop('SIGINT')).stdout).toBe('');
  });
});

it('tail asks for a URL if the program has no local collector', async () => {
  await using home = await tempDir();
  expect(await aepIn(home.path).run(['tail'])).toEqual({
    code: 2,
    stdout: '',
    stderr: 'aep: specify an endpoint with --url or AEP_URL\n',
  });
});

describe.each(['an endpoint', 'a log'])('tail --since and --until, on %s', async (kind) => {
  const home = await tempDir();
  const aep = aepIn(home.path);
  const endpoint = await startEndpoint();
  afterAll(() => endpoint[Symbol.asyncDispose]().then(home.remove));

  const input = [1, 2, 3, 4]
    .map((day) =>
      buildWire({ id: `e${day}`, seq: day, time: new Date(2020, 0, day).toISOString() }),
    )
    .map(({ json }) => `${json}\n`)
    .join('');
  writeFileSync(home.file('s.jsonl'), input);
  await aep.run(['emit', '-', '--url', endpoint.url], { input });
  const source = kind === 'a log' ? home.file('s.jsonl') : endpoint.url;
  const tail = (flags: string) => aep.run(['tail', source, ...flags.split(' ')]);
  const ids = async (flags: string): Promise<string[]> =>
    lines((await tail(`--json ${flags}`)).stdout).map(
      (line) => (JSON.parse(line) as { id: string }).id,
    );

  it('tail shows a period with its dates, and ends after the stored Events', async () => {
    expect(lines((await tail('--since 2020-01-02 --until 2020-01-04')).stdout)).toEqual([
      expect.stringMatching(/^2020-01-02 00:00:00 s1 /),
      expect.stringMatching(/^2020-01-03 00:00:00 s1 /),
    ]);
    expect(await ids('--since 2020-01-03 --count 1')).toEqual(['e3']);
  });

  it('tail gives the same answer twice, and saves nothing', async () => {
    expect(await ids('--count 2')).toEqual(['e1', 'e2']);
    expect(await ids('--count 2')).toEqual(['e1', 'e2']);
    expect(readdirSync(home.path)).toEqual(['s.jsonl']);
  });

  it.each([
    '--since today --until yesterday',
    '--since 1h --live',
    '--until 1h --state file',
    '--since soon',
  ])('tail rejects %s', async (flags) => {
    expect(await tail(flags)).toMatchObject({ code: 2, stdout: '' });
  });
});

it('tail --delivery writes each Event on its own, since it acknowledges it next', async () => {
  const producer = new SubscriptionProducer({ source: 'test' });
  for (const wire of buildSession(20)) producer.publish(encodeEventMessage(wire));
  const accept = webSocketAcceptor();
  await using server = createServer().on('upgrade', (request, socket, head) => {
    accept(
      request,
      socket,
      head,
      (duplex) => void runProducer(producer, duplex, { transport: 'websocket' }),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await countWrites(['tail', '--no-follow', '--delivery', 'at_least_once', url])).toBe(20);
});

it.each([
  [
    ['--session', 'cust-7/'],
    ['cust-7/', 'cust-7/a', 'cust-7/b'],
  ],
  [
    ['--session', 'cust-70/', '--session', 'x'],
    ['cust-70/a', 'x'],
  ],
  [['--filter', '{"session":"cust-7/"}'], ['cust-7/']],
])('tail %j selects the same sessions in a server and in a log', async (flags, expected) => {
  await using home = await tempDir();
  await using endpoint = await startEndpoint();
  const aep = aepIn(home.path);
  const input = ['cust-7/', 'cust-7/a', 'cust-70/a', 'cust-7/b', 'x', 'x/1']
    .map((session) => `${buildWire({ id: session, session, seq: 1 }).json}\n`)
    .join('');
  writeFileSync(home.file('log.jsonl'), input);
  await aep.run(['emit', '-', '--url', endpoint.url], { input });

  for (const source of [endpoint.url, home.file('log.jsonl'), home.path]) {
    const { stdout } = await aep.run(['tail', source, '--no-follow', '--json', ...flags]);
    expect(lines(stdout).map((line) => (JSON.parse(line) as { id: string }).id)).toEqual(expected);
  }
});
