import {
  appendFileSync,
  mkdirSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';

import type { WireEvent } from '@aepkit/envelope';
import { buildEvent, buildSession, buildWire, tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { aepIn, countWrites } from '../support.js';

const text = (events: readonly WireEvent[]): string =>
  events.map(({ json }) => `${json}\n`).join('');
const ids = (output: string): string[] =>
  lines(output).map((line) => (JSON.parse(line) as { id: string }).id);
const idsOf = (events: readonly WireEvent[]): string[] => events.map(({ event }) => event.id);
/** Matches once an Event has been shown. */
const shown = (event: WireEvent | undefined): RegExp =>
  new RegExp(`"id":"${event?.event.id ?? ''}"`);

describe('aep tail FILE', () => {
  it('aep tail cuts a long line in a terminal, but not in a pipe', async () => {
    await using dir = await tempDir();
    const message = `${'Round the totals. '.repeat(20)}git push`;
    const event = buildEvent({ type: 'progress.status', data: { message } });
    writeFileSync(dir.file('log.jsonl'), `${JSON.stringify(event)}\n`);
    const tail = (terminal: boolean) =>
      aepIn(dir.path).run(['tail', '--no-follow', dir.file('log.jsonl')], { terminal });

    expect((await tail(false)).stdout).toContain(message);
    expect((await tail(true)).stdout).toMatch(/ message=.{71}…\n$/);
  });

  it.each([
    ['logs/s.jsonl', [], 0],
    ['logs', [], 0],
    ['logs/s.jsonl', ['--lines', '2'], 1],
    ['logs', ['--lines', '2'], 1],
  ])('tail --no-follow %s %j shows a last line without a line feed', async (path, flags, start) => {
    await using home = await tempDir();
    const events = buildSession(3);
    mkdirSync(home.file('logs'));
    writeFileSync(home.file('logs/s.jsonl'), text(events).trimEnd());
    const args = ['tail', '--no-follow', '--json', ...flags, home.file(path)];
    const { stdout, stderr } = await aepIn(home.path).run(args);
    expect([ids(stdout), stderr]).toEqual([idsOf(events.slice(start)), '']);
  });

  it('tail --no-follow reports a half-written last line, which --state keeps for later', async () => {
    await using home = await tempDir();
    const log = home.file('s.jsonl');
    const events = buildSession(2);
    const tail = (...flags: string[]) =>
      aepIn(home.path).run(['tail', '--no-follow', '--json', ...flags, log]);
    writeFileSync(log, text(events).slice(0, -20));
    expect((await tail()).stderr).toContain(`${log}:2: not shown`);
    const first = await tail('--state', home.file('state'));
    expect(first.stderr).toContain(`${log}:2: not shown`);
    appendFileSync(log, text(events).slice(-20));
    const second = await tail('--state', home.file('state'));
    expect(ids(first.stdout + second.stdout)).toEqual(idsOf(events));
  });

  it('tail --lines reports the invalid lines after its first Event, with their numbers in the file', async () => {
    await using home = await tempDir();
    const log = home.file('s.jsonl');
    const events = buildSession(4);
    writeFileSync(log, `x\n${text(events.slice(0, 3))}x\n${text(events.slice(3))}`);
    const args = ['tail', '--no-follow', '--json', '--lines', '2', log];
    const { stdout, stderr } = await aepIn(home.path).run(args);
    expect(ids(stdout)).toEqual(idsOf(events.slice(2)));
    expect(lines(stderr)).toEqual([expect.stringContaining(`${log}:5: invalid`), '1 invalid line']);
  });

  it('tail shows all the digits of a long id, however deep it is', async () => {
    await using home = await tempDir();
    const event = buildEvent({ type: 'x.shop.order.paid', data: { items: [{ id: 0 }] } });
    const input = JSON.stringify(event).replace('"id":0', '"id":-9007199254740993');
    const { stdout } = await aepIn(home.path).run(['tail', '-'], { input });
    expect(stdout).toContain(' id=-9007199254740993');
  });

  it('tail writes many Events at once, but each on its own if it saves its position', async () => {
    await using home = await tempDir();
    writeFileSync(home.file('s.jsonl'), text(buildSession(20)));
    const count = (...flags: string[]) =>
      countWrites(['tail', '--no-follow', ...flags, home.file('s.jsonl')]);
    expect([await count(), await count('--state', home.file('state'))]).toEqual([1, 20]);
  });

  const STORE = 'postgres://app:tiger42@db/events';

  it.each([
    [['tail', STORE], {}],
    [['tail', 'postgres://db/events?password=tiger42'], {}],
    [['tail', 'jdbc:postgres://db/events?sslpassword=tiger42'], {}],
    [['tail', `--url=${STORE}`], {}],
    [['tail'], { AEP_URL: STORE }],
    [['tail'], { AEP_URL: 'postgres://db/events?password=a@tiger42' }],
    [['tail', '--count', 'postgres://db/events?password=tiger42'], {}],
    [['validate', STORE], {}],
    [['validate', 'postgres://db/events?password=a@tiger42'], {}],
    [['validate', 'postgres://a/tiger42@db/events'], {}],
  ])("%j refuses a database's URL without printing its password", async (args, env) => {
    await using home = await tempDir();
    const { code, stdout, stderr } = await aepIn(home.path).run(args, { env });
    expect([code, stderr]).toEqual([2, expect.stringMatching(/postgres:.*db.events/)]);
    expect(stdout + stderr).not.toContain('tiger42');
  });

  it.each(['backup:12.jsonl', 'C://logs/kim@home.jsonl'])(
    'tail waits for the file %s',
    async (log) => {
      needs('sh');
      await using home = await tempDir();
      const tail = aepIn(home.path).start(['tail', log]);
      await tail.output(/^waiting for .*jsonl$/m);
      expect((await tail.stop('SIGINT')).code).toBe(0);
    },
  );

  it('tail -f follows a log, as it does by default', async () => {
    await using home = await tempDir();
    const log = home.file('s.jsonl');
    const events = buildSession(3);
    writeFileSync(log, text(events.slice(0, 2)));
    const tail = aepIn(home.path).start(['tail', '-f', log, '--json']);
    await tail.output(shown(events[1]));
    appendFileSync(log, text(events.slice(2)));
    await tail.output(shown(events[2]));
    expect((await tail.stop('SIGINT')).code).toBe(0);
  });

  it('tail --state follows a log that is created later, through rotation and truncation, and the next run continues after this one [B-014]', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const log = home.file('s.jsonl');
    const command = ['tail', log, '--json', '--state', home.file('state')];
    const events = buildSession(12);
    const tail = aep.start(command);
    await tail.output(/^waiting for .*s\.jsonl$/m);
    writeFileSync(log, text(events.slice(0, 2)));
    await tail.output(shown(events[1]));
    appendFileSync(log, events[2]?.json.slice(0, 20) ?? '');
    renameSync(log, `${log}.1`);
    appendFileSync(`${log}.1`, `${events[2]?.json.slice(20) ?? ''}\n`);
    writeFileSync(log, text(events.slice(3, 5)));
    await tail.output(shown(events[4]));
    truncateSync(log, 0);
    await tail.output(/was truncated/);
    appendFileSync(log, text(events.slice(5, 6)));
    await tail.output(shown(events[5]));
    expect((await tail.stop('SIGINT')).code).toBe(0);
    expect(ids(tail.stdout())).toEqual(idsOf(events.slice(0, 6)));

    // No tail runs while the log is written and rotated twice.
    appendFileSync(log, text(events.slice(6, 7)));
    renameSync(log, `${log}.2`);
    writeFileSync(log, text(events.slice(7, 8)));
    renameSync(log, `${log}.3`);
    writeFileSync(log, text(events.slice(8, 10)));
    const next = await aep.run([...command, '--no-follow']);
    expect([next.code, ids(next.stdout), next.stderr]).toEqual([
      0,
      idsOf(events.slice(6, 10)),
      expect.stringContaining('continuing after the last run'),
    ]);
    expect((await aep.run([...command, '--no-follow'])).stdout).toBe('');
    rmSync(home.file('state'));
    const counted = await aep.run([...command, '--count', '1']);
    expect(ids(counted.stdout)).toEqual(idsOf(events.slice(8, 9)));
    // The position was stored after the only Event that it showed.
    expect(ids((await aep.run([...command, '--no-follow'])).stdout)).toEqual(
      idsOf(events.slice(9, 10)),
    );
  });

  it.each(['', 'not JSON\n'])('tail -n counts a repeated line once, before %j', async (rest) => {
    await using home = await tempDir();
    const log = home.file('s.jsonl');
    const events = buildSession(3);
    writeFileSync(log, text([...events, events[2]!, events[2]!]) + rest);
    const { stdout } = await aepIn(home.path).run([
      'tail',
      log,
      '--json',
      '--no-follow',
      '-n',
      '2',
    ]);
    expect(ids(stdout)).toEqual(idsOf(events.slice(1)));
  });

  it('tail repeats nothing of a slow copy, but shows a new Event at an old position', async () => {
    await using home = await tempDir();
    const log = home.file('s.jsonl');
    const events = buildSession(4);
    const rewritten = buildWire({ ...events[0]!.event, id: 'another' });
    writeFileSync(log, text(events.slice(0, 3)));
    const tail = aepIn(home.path).start(['tail', log, '--json']);
    await tail.output(shown(events[2]));
    writeFileSync(log, text(events.slice(0, 1)));
    await tail.output(/was truncated/);
    appendFileSync(log, text(events.slice(1)));
    await tail.output(shown(events[3]));
    writeFileSync(log, text([rewritten]));
    await tail.output(shown(rewritten));
    await tail.stop('SIGINT');
    expect(ids(tail.stdout())).toEqual(idsOf([...events, rewritten]));
  });

  it('tail --state reports that a log was replaced, and shows the new one', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const log = home.file('s.jsonl');
    const command = ['tail', log, '--json', '--state', home.file('state')];
    const [first, second] = buildSession(2);
    writeFileSync(log, text([first!]));
    await aep.run([...command, '--no-follow']);
    writeFileSync(home.file('new'), text([second!]));
    renameSync(home.file('new'), log);
    const { stdout, stderr } = await aep.run([...command, '--no-follow']);
    expect(ids(stdout)).toEqual(idsOf([second!]));
    expect(lines(stderr)[1]).toBe(
      `${log} was replaced since the last run. Continuing from its beginning. Earlier Events may be missing`,
    );
  });

  it('tail prints a log again each time that it reads it', async () => {
    await using home = await tempDir();
    const log = home.file('s.jsonl');
    const stdout = text(buildSession(2));
    writeFileSync(log, stdout);
    const read = () => aepIn(home.path).run(['tail', log, '--json', '--no-follow']);
    expect([await read(), await read()]).toEqual(Array(2).fill({ code: 0, stdout, stderr: '' }));
  });

  it('tail reports and counts invalid lines, and reports an unknown version once [B-016, B-017]', async () => {
    await using home = await tempDir();
    const log = home.file('s.jsonl');
    const [first, second] = buildSession(2);
    writeFileSync(
      log,
      `${first?.json ?? ''}\nx\u001b[2J\n{"aep":"1.0"}\n{"aep":"1.0"}\n{"aep":"0.1","aep":"0.1"}\n${second?.json ?? ''}\n`,
    );
    const { code, stdout, stderr } = await aepIn(home.path).run([
      'tail',
      log,
      '--json',
      '--no-follow',
    ]);
    expect([code, ids(stdout)]).toEqual([0, [first?.event.id, second?.event.id]]);
    expect(lines(stderr)).toEqual([
      expect.stringMatching(/s\.jsonl:2: invalid Event: invalid-json at /),
      expect.stringMatching(/s\.jsonl:3: unknown protocol version "1\.0"/),
      expect.stringMatching(/s\.jsonl:5: invalid Event: duplicate-member at /),
      '2 invalid lines',
    ]);
  });

  it('tail filters Events, limits their content, and starts where the flags say', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const log = home.file('s.jsonl');
    const events = [
      ...buildSession(3, {
        severity: 'warning',
        capture: 'full',
        data: { tool: { name: 'shell' }, args: { secret: 1 } },
      }),
      ...buildSession(3, { first: 3, type: 'run.started', data: undefined }),
    ];
    writeFileSync(log, text(events));
    const run = async (...args: string[]): Promise<string> => {
      const { code, stdout, stderr } = await aep.run([
        'tail',
        '--json',
        '--no-follow',
        ...args,
        log,
      ]);
      expect([args, code, stderr]).toEqual([args, 0, '']);
      return stdout;
    };
    expect(ids(await run('--type', 'run.*'))).toEqual(idsOf(events.slice(3)));
    expect(ids(await run('--type', 'run.*', '--type', 'tool.*'))).toEqual(idsOf(events));
    expect(ids(await run('--severity', 'warning'))).toEqual(idsOf(events.slice(0, 3)));
    expect(ids(await run('-n', '2'))).toEqual(idsOf(events.slice(4)));
    expect(ids(await run('-n', '2', '--type', 'tool.*'))).toEqual(idsOf(events.slice(1, 3)));
    expect(await run('-n', '0')).toBe('');
    const lowered = await run('--capture', 'metadata', '--count', '1');
    expect([lowered.includes('secret'), lowered.includes('"capture":"metadata"')]).toEqual([
      false,
      true,
    ]);
    expect((await run()).includes('secret')).toBe(true);

    const live = aep.start(['tail', log, '--json', '--live']);
    const last = aep.start(['tail', log, '--json', '-n', '1']);
    await last.output(shown(events[5]));
    const stream = await aep.run(['tail', '-', '--json'], { input: `x\n${events[0]?.json ?? ''}` });
    expect([ids(stream.stdout), stream.stderr]).toEqual([
      idsOf(events.slice(0, 1)),
      expect.stringContaining('-:1: invalid Event'),
    ]);
    expect(
      ids((await aep.run(['tail', '-', '--json', '-n', '2'], { input: text(events) })).stdout),
    ).toEqual(idsOf(events.slice(4)));
    const fresh = buildSession(1, { first: 6 });
    // The other command does not report when it is ready. It cannot miss all of these.
    await expect
      .poll(() => {
        appendFileSync(log, text(fresh));
        return live.stdout();
      })
      .toContain('\n');
    await last.output(shown(fresh[0]));
    expect(new Set(ids(live.stdout()))).toEqual(new Set(idsOf(fresh)));
    expect(ids(last.stdout()).slice(0, 2)).toEqual(idsOf([...events.slice(5), ...fresh]));
    await live.stop('SIGINT');
    await last.stop('SIGINT');
  });

  it('tail rejects flags that exclude each other', async () => {
    needs('sh');
    await using home = await tempDir();
    const aep = aepIn(home.path);
    for (const args of [
      ['tail', 'x', '--url', 'http://127.0.0.1:9'],
      ['tail', 'x', '--live', '--lines', '1'],
      ['tail', 'x', '--state', home.file('state'), '--live'],
      ['tail', 'x', '--state', home.file('state'), '--lines', '1'],
      ['tail', '-', '--state', home.file('state')],
      ['tail', 'x', '--state', ''],
      ['tail', '--since', '2026-01-31', '08:00:00'],
      ['tail', '-n', '3', '--url', 'http://127.0.0.1:9'],
      ['tail', home.file('none'), '--no-follow'],
      ['tail', home.file('none'), '--filter', '{"seq":1}'],
      ['tail', '/dev/null'],
    ]) {
      const { code, stdout, stderr } = await aep.run(args);
      expect([args, code, stdout, stderr.startsWith('aep: ')]).toEqual([args, 2, '', true]);
    }
    expect((await aep.run(['tail', 'http://127.0.0.1:9', '--no-follow'])).stderr).toContain(
      'cannot reach http://127.0.0.1:9/',
    );
  });
});

describe('aep tail FOLDER', () => {
  it('tail --no-follow lets the event loop run, so that Ctrl-C ends a long folder early', async () => {
    await using home = await tempDir();
    mkdirSync(home.file('logs'));
    for (let i = 0; i < 20; i++) writeFileSync(home.file(`logs/${i}.jsonl`), text(buildSession(1)));
    let now = performance.now();
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (now += 1));
    onTestFinished(() => clock.mockRestore());
    const tail = aepIn(home.path).start(['tail', '--no-follow', '--json', home.file('logs')]);
    await tail.output(/\n/);
    expect(lines((await tail.stop('SIGINT')).stdout).length).toBeLessThan(20);
  });

  it('tail --state follows all logs in the folder, also new ones, and the next run continues in each', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const root = home.file('logs');
    const command = ['tail', root, '--json', '--state', home.file('state')];
    for (const agent of ['a', 'b']) mkdirSync(home.file('logs', agent), { recursive: true });
    const one = buildSession(6, { session: 'one', time: '2026-01-01T00:00:02Z' });
    const two = buildSession(6, { session: 'two', time: '2026-01-01T00:00:01Z' });
    const [first, second] = [
      home.file('logs', 'a', 'one.jsonl'),
      home.file('logs', 'b', 'two.jsonl'),
    ];
    writeFileSync(first, text(one.slice(0, 2)));
    const tail = aep.start(command);
    await tail.output(shown(one[1]));
    writeFileSync(second, text(two.slice(0, 2)));
    await tail.output(shown(two[1]));
    appendFileSync(first, text(one.slice(2, 3)));
    await tail.output(shown(one[2]));
    renameSync(first, `${first}.1`);
    writeFileSync(first, text(one.slice(3, 4)));
    await tail.output(shown(one[3]));
    expect((await tail.stop('SIGTERM')).code).toBe(0);
    expect(ids(tail.stdout())).toEqual(
      idsOf([...one.slice(0, 2), ...two.slice(0, 2), ...one.slice(2, 4)]),
    );

    appendFileSync(first, text(one.slice(4, 5)));
    renameSync(first, `${first}.2`);
    writeFileSync(first, text(one.slice(5)));
    appendFileSync(second, text(two.slice(2)));
    const next = await aep.run([...command, '--no-follow']);
    expect([next.code, ids(next.stdout)]).toEqual([0, idsOf([...one.slice(4), ...two.slice(2)])]);
    expect((await aep.run([...command, '--no-follow'])).stdout).toBe('');
    // The latest Events of all logs.
    expect(ids((await aep.run(['tail', root, '--json', '--no-follow', '-n', '2'])).stdout)).toEqual(
      idsOf([...two.slice(5), ...one.slice(5)]),
    );
  });
});
