import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { createEmitter, memoryTransport } from '@aepkit/emitter';
import { parseEvent } from '@aepkit/envelope';
import { buildSession, buildWire, tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { describe, expect, it } from 'vitest';

import { aepIn, startEndpoint } from '../support.js';

describe('emit', () => {
  it('flags and the emitter library create the same envelope [E-108]', async () => {
    await using home = await tempDir();
    const transport = memoryTransport();
    const emitter = createEmitter({ agent: 'a', host: 'localhost', transport, epochs: 'clock' });
    const session = await emitter.session('s');
    const run = session.startRun('Build it');
    const emission = { subject: 'build', severity: 'notice', data: { percent: 50 } } as const;
    const id = session.emit('progress.status', { ...emission, run: run.id });
    await emitter.close();
    const { event } = transport.events.find((each) => each.event.id === id)!;

    const flags = [
      '--type progress.status --session s --agent a --subject build --severity notice',
      `--run ${run.id} --seq ${event.seq} --epoch ${event.epoch} --data {"percent":50}`,
    ];
    const args = ['emit', '--dry-run', ...flags.join(' ').split(' ')];
    const made = parseEvent((await aepIn(home.path).run(args)).stdout).event;
    expect({ ...made, id, time: event.time }).toEqual(event);
  });

  it.each([
    ['x.shop.message.sent', '{"lines":[{"text":"Hello"}]}', 'full'],
    ['x.shop.message.sent', '{"bytes":5}', undefined],
    ['x.shop.control.ship', '{"order":"o1"}', undefined],
    ['attention.requested', '{"kind":"input","prompt":"Merge with Acme?"}', 'full'],
  ])('emit labels %s with the payload %s as %s', async (type, data, capture) => {
    await using home = await tempDir();
    const args = ['emit', '--dry-run', '--session', 's', '--type', type, '--data', data];
    expect(parseEvent((await aepIn(home.path).run(args)).stdout).event.capture).toBe(capture);
  });

  it('emit warns about an invalid payload with the messages of validate, and sends it anyway', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    await using endpoint = await startEndpoint();
    const flags = ['emit', '--url', endpoint.url, '--session', 's', '--type'];
    const empty = await aep.run([...flags, 'tool.requested', '--data', '{}']);
    expect(empty).toMatchObject({
      code: 0,
      stderr: 'aep: warning: missing-member at $.data.tool: is required\n1 accepted\n',
    });
    const validated = await aep.run(['validate', '-'], {
      input: (await aep.run([...flags, 'tool.requested', '--data', '{}', '--dry-run'])).stdout,
    });
    expect(validated.stdout).toContain('missing-member at $.data.tool: is required\n');
    expect(
      (await aep.run([...flags, 'tool.requested', '--data', '{"tool":{"name":"t","cal_id":"1"}}']))
        .stderr,
    ).toBe(
      'aep: warning: unknown-member at $.data.tool.cal_id: the schema of tool.requested does not list it\n1 accepted\n',
    );
    expect(
      (await aep.run([...flags, 'tool.requested', '--data', '{"tool":{"name":"t","call_id":"1"}}']))
        .stderr,
    ).toBe('1 accepted\n');
    expect(
      (await aep.run([...flags, 'x.acme.tool.done', '--data', '{"any":{"thing":1}}'])).stderr,
    ).toBe('1 accepted\n');

    for (const data of ['{}', '{"tool":{"name":"t"},"a b":1}']) {
      const rejected = await aep.run([...flags, 'tool.requested', '--strict', '--data', data]);
      expect(rejected).toMatchObject({
        code: 1,
        stdout: '',
        stderr: expect.stringMatching(
          /^aep: (missing|unknown)-member at \$\.data(\.tool|\["a b"\]): .*\. Nothing was sent\n$/,
        ) as string,
      });
    }
    expect(
      lines(
        (await aep.run(['tail', endpoint.url, '--json', '--no-follow', '--type', 'tool.*'])).stdout,
      ),
    ).toHaveLength(3);
  });

  it('emit warns about the first 20 invalid lines of a file, and stops before them with --strict', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const log = home.file('log.jsonl');
    const good = buildWire({ seq: 0 });
    const bad = Array.from({ length: 23 }, (_, index) => buildWire({ seq: index + 1, data: {} }));
    await writeFile(log, [good, ...bad].map(({ json }) => `${json}\n`).join(''));
    const sent = await aep.run(['emit', log, '--dry-run']);
    const said = lines(sent.stderr);
    expect([sent.code, lines(sent.stdout).length, said.length]).toEqual([0, 24, 21]);
    expect([said[0], said[20]]).toEqual([
      `aep: warning: ${log}:2: missing-member at $.data.tool: is required`,
      'aep: warning: 3 more lines with problems. To list them, run: aep validate',
    ]);
    const strict = await aep.run(['emit', log, '--dry-run', '--strict']);
    expect(strict).toMatchObject({
      code: 1,
      stdout: `${good.json}\n`,
      stderr: `aep: ${log}:2: missing-member at $.data.tool: is required. Lines from 2 on were not sent\n`,
    });
  });
});

describe('aep emit', () => {
  it('emit counts the accepted Events of a batch that was sent in two halves', async () => {
    const answers = [413, 202, 403];
    const server = createServer((request, response) => {
      request.resume().on('end', () => {
        response.writeHead(answers.shift() ?? 500, { 'content-type': 'application/json' });
        response.end(JSON.stringify({ accepted: 1, error: 'invalid-event', detail: 'no' }));
      });
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    await using home = await tempDir();
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { code, stderr } = await aepIn(home.path).run(['emit', '-', '--url', url], {
      input: buildSession(2)
        .map(({ json }) => `${json}\n`)
        .join(''),
    });
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/\. 1 Event accepted before the error$/m),
    ]);
    server.close();
  });

  it('emit --strict reports how many Events before an invalid line were accepted, and which lines were not sent', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    await using endpoint = await startEndpoint();
    const { url } = endpoint;
    const events = buildSession(510, { session: 's' });
    const file = home.file('events.jsonl');
    // validate also accepts a mark at the start.
    await writeFile(
      file,
      `\uFEFF${events.map(({ json }) => `${json}\n`).join('')}{"bad":1}\n${buildWire({ session: 't' }).json}\n`,
    );
    const { code, stderr } = await aep.run(['emit', file, '--strict', '--url', url]);
    expect(code).toBe(1);
    expect(stderr).toMatch(/:511: .*Lines from 511 on were not sent\. 510 Events accepted before/);
    const held = await aep.run(['tail', '--json', '--no-follow', '--url', url]);
    expect(lines(held.stdout)).toHaveLength(510);
  });
});

describe('usage', () => {
  it.each(['x.acme.hello', 'x.acme', 'hello', 'tools.called'])(
    'emit explains the form of a type if it is %s',
    async (type) => {
      await using home = await tempDir();
      const { code, stderr } = await aepIn(home.path).run([
        'emit',
        '--type',
        type,
        '--session',
        's',
        '--dry-run',
      ]);
      expect([code, stderr]).toEqual([2, expect.stringContaining('x.{vendor}.{category}.{name}')]);
      expect(stderr).toContain(' {category}.{name}');
    },
  );
});

describe('emit --dry-run', () => {
  it('emit names a flag that is missing', async () => {
    await using home = await tempDir();
    const { stderr } = await aepIn(home.path).run(['emit', '--type', 'run.started', '--dry-run']);
    expect(stderr).toBe('aep: an Event of this type needs --session\n');
  });

  it('emit names the path of an invalid member once', async () => {
    await using home = await tempDir();
    const { code, stderr } = await aepIn(home.path).run([
      'emit',
      '--type',
      'tool.requestd',
      '--session',
      's',
      '--dry-run',
    ]);
    expect([code, stderr]).toEqual([
      2,
      expect.stringMatching(
        /^aep: type: is not a registered type of AEP 0\.1\. Use tool\.requested, .* or a vendor type\. Check --type\n$/,
      ),
    ]);
  });

  it('emit --dry-run prints a valid Event with a new epoch', async () => {
    await using home = await tempDir();
    const { code, stdout } = await aepIn(home.path).run([
      'emit',
      '--type',
      'progress.status',
      '--session',
      's 1',
      '--data',
      '{"phase":"build"}',
      '--dry-run',
    ]);
    const event = JSON.parse(stdout) as Record<string, unknown>;
    expect([code, event]).toEqual([
      0,
      expect.objectContaining({
        aep: '0.1',
        type: 'progress.status',
        session: 's 1',
        seq: 0,
        source: 'aep://localhost/agent/aep-cli/session/s%201',
        data: { phase: 'build' },
      }),
    ]);
    expect(event.epoch).toBeGreaterThan(1_700_000_000_000);
  });

  it('emit adds no position to Events of an agent', async () => {
    await using home = await tempDir();
    const { stdout } = await aepIn(home.path).run([
      'emit',
      '--type',
      'agent.heartbeat',
      '--dry-run',
    ]);
    const event = JSON.parse(stdout) as Record<string, unknown>;
    expect([event.seq, event.epoch, event.session]).toEqual([undefined, undefined, undefined]);
  });
});

it('aep emit declares a message as full, unless a level is given that allows it', async () => {
  await using home = await tempDir();
  const args = 'emit --type progress.status --session s --data {"message":"Hi"} --dry-run'.split(
    ' ',
  );
  const emit = (...more: string[]) => aepIn(home.path).run([...args, ...more]);
  expect(JSON.parse((await emit()).stdout)).toMatchObject({
    capture: 'full',
    data: { message: 'Hi' },
  });
  expect((await emit('--capture', 'redacted')).stdout).toContain('"capture":"redacted"');
  expect(await emit('--capture', 'metadata')).toMatchObject({ code: 2, stdout: '' });
});
