import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';

import { buildSession, tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { afterAll, describe, expect, it } from 'vitest';

import { aepIn, startMonitor } from '../../support.js';

const data = await tempDir();
const shared = await startMonitor(aepIn(data.path), {
  data: data.path,
  buffer: 3,
  'max-event-bytes': 2000,
  'max-batch': 3,
});
const { url } = shared;
afterAll(() => shared.close().then(data.remove));

describe('aep history export', () => {
  it('export filters by attribute and time, with a monitor and with its data folder', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const old = buildSession(3, { session: 'old', agent: 'x', time: '2020-05-05T00:00:00.000Z' });
    const now = buildSession(3, {
      session: 'new',
      agent: 'y',
      time: new Date().toISOString(),
      type: 'run.started',
      data: undefined,
    });
    await aep.run(['emit', '-', '--url', url], {
      input: [...old, ...now].map(({ json }) => `${json}\n`).join(''),
    });
    const both = async (...args: string[]): Promise<string[]> => {
      const live = await aep.run(['history', 'export', '-', ...args, '--url', url]);
      const stored = await aep.run(['history', 'export', '-', ...args, '--data', data.path]);
      expect([live.code, stored.code, stored.stdout]).toEqual([0, 0, live.stdout]);
      return lines(live.stdout);
    };
    const texts = (events: typeof old): string[] => events.map(({ json }) => json);
    expect(await both('--session', 'old')).toEqual(texts(old));
    expect(await both('--agent', 'y', '--type', 'run.*')).toEqual(texts(now));
    expect(await both('--since', '1d')).toEqual(texts(now));
    expect(await both('--until', '2021-01-01')).toEqual(texts(old));
    expect(
      await both('--since', '2020-05-05T00:00:00Z', '--until', '2020-05-05T00:00:00.001Z'),
    ).toEqual(texts(old));
    expect(await both('--agent', 'none')).toEqual([]);
    expect(
      (await aep.run(['history', 'export', home.file('none'), '--agent', 'none', '--url', url]))
        .code,
    ).toBe(0);
    expect(readdirSync(home.file('none'))).toEqual([]);
  });

  it('export rejects a folder with other files, and does not change it', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    await aep.run(['emit', '-', '--url', url], { input: `${buildSession(1)[0]?.json ?? ''}\n` });
    mkdirSync(home.file('empty'));
    expect((await aep.run(['history', 'export', home.file('empty'), '--url', url])).code).toBe(0);
    const rejected = await aep.run(['history', 'export', home.file('empty'), '--url', url]);
    expect([rejected.code, rejected.stderr]).toEqual([2, expect.stringContaining('--force')]);
    expect(
      (await aep.run(['history', 'export', home.file('empty'), '--force', '--url', url])).code,
    ).toBe(0);
    mkdirSync(home.file('photos', 'summer'), { recursive: true });
    writeFileSync(home.file('photos', 'summer', 'sea.jpg'), 'sea');
    const foreign = await aep.run([
      'history',
      'export',
      home.file('photos'),
      '--force',
      '--url',
      url,
    ]);
    expect([foreign.code, foreign.stderr]).toEqual([
      2,
      expect.stringContaining('sea.jpg does not belong to an export'),
    ]);
    expect(readFileSync(home.file('photos', 'summer', 'sea.jpg'), 'utf8')).toBe('sea');
    const file = await aep.run([
      'history',
      'export',
      home.file('photos', 'summer', 'sea.jpg'),
      '--url',
      url,
    ]);
    const name = await aep.run(['history', 'export', home.file('all.jsonl'), '--url', url]);
    const both = await aep.run(['history', 'export', '-', '--url', url, '--data', data.path]);
    const time = await aep.run(['history', 'export', '-', '--since', 'recently']);
    expect([file.code, name.code, both.code, time.code]).toEqual([2, 2, 2, 2]);
    const here = aep.start(['history', 'export', '.', '--url', url], { cwd: home.file('empty') });
    expect(await here.exit).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('it contains the working directory') as string,
    });
    const nowhere = await aep.run([
      'history',
      'export',
      home.file('x'),
      '--data',
      home.file('nowhere'),
    ]);
    expect([nowhere.code, nowhere.stderr]).toEqual([
      1,
      expect.stringContaining('cannot read the data folder'),
    ]);
    expect([existsSync(home.file('nowhere')), existsSync(home.file('x'))]).toEqual([false, false]);
    expect(readdirSync(home.path).filter((entry) => /partial|old-/.test(entry))).toEqual([]);
  });
});

describe('aep history import', () => {
  it('import stops at the first invalid line, or skips and counts them with --keep-going', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const events = buildSession(4, { session: 'invalid' }).map(({ json }) => json);
    const file = home.file('log.jsonl');
    writeFileSync(
      file,
      [
        events[0],
        '',
        '{"aep":"0.1"',
        events[1],
        '{"aep":"1.0","id":"v1"}',
        '{"aep":"1.0","id":"v2"}',
        events[2],
        'x',
        events[3],
      ].join('\r\n'),
    );
    const stopped = await aep.run(['history', 'import', file, '--url', url]);
    expect([stopped.code, stopped.stdout, stopped.stderr]).toEqual([
      1,
      '',
      expect.stringMatching(
        /^aep: .*log\.jsonl:3: invalid-json at \$: .*\. 1 Event accepted before it\. --keep-going/,
      ),
    ]);
    const through = await aep.run(['history', 'import', file, '--keep-going', '--url', url]);
    expect(through.code).toBe(1);
    expect(lines(through.stderr)).toEqual([
      expect.stringMatching(/log\.jsonl:3: invalid-json at /),
      expect.stringMatching(/log\.jsonl:5: .*unknown protocol version "1\.0"/),
      expect.stringMatching(/log\.jsonl:8: invalid-json at /),
      '4 Events accepted: 3 new, 1 already stored, 4 invalid lines skipped',
    ]);
    expect(
      lines(
        (await aep.run(['history', 'export', '-', '--session', 'invalid', '--url', url])).stdout,
      ),
    ).toEqual(events);
  });

  it('import names the line of an Event that the monitor rejects, and sends the lines around it', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const events = buildSession(9, { session: 'around' }).map(({ json }) => json);
    const large =
      buildSession(1, { session: 'large', data: { text: 'x'.repeat(3000) } })[0]?.json ?? '';
    const file = home.file('log.jsonl');
    writeFileSync(
      file,
      [...events.slice(0, 5), large, ...events.slice(5)].map((line) => `${line}\n`).join(''),
    );
    const stopped = await aep.run(['history', 'import', file, '--url', url]);
    expect([stopped.code, stopped.stderr]).toEqual([
      1,
      expect.stringMatching(/log\.jsonl:6: .*413.*\. 5 Events accepted before/),
    ]);
    const through = await aep.run(['history', 'import', file, '--keep-going', '--url', url]);
    expect([through.code, lines(through.stderr)]).toEqual([
      1,
      [
        expect.stringMatching(/log\.jsonl:6: /),
        '9 Events accepted: 4 new, 5 already stored, 1 invalid line skipped',
      ],
    ]);
    expect(
      lines(
        (await aep.run(['history', 'export', '-', '--session', 'around', '--url', url])).stdout,
      ),
    ).toEqual(events);
  });

  it('import reads rotated files by age, and names the files that it skips', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const log = home.file('logs', 'a', 's.jsonl');
    mkdirSync(home.file('logs', 'a'), { recursive: true });
    const events = buildSession(12, { session: 'rotated' }).map(({ json }) => `${json}\n`);
    for (let at = 0; at < 11; at += 1) {
      for (let n = at; n >= 1; n -= 1) renameSync(`${log}.${n}`, `${log}.${n + 1}`);
      writeFileSync(`${log}.1`, events[at] ?? '');
    }
    writeFileSync(log, events[11] ?? '');
    writeFileSync(`${log}.12.gz`, 'packed');
    const { code, stderr } = await aep.run(['history', 'import', home.file('logs'), '--url', url]);
    expect([code, lines(stderr)]).toEqual([
      0,
      [
        `skipped, because it is not a log: ${log}.12.gz`,
        '12 Events accepted: 12 new, 0 already stored',
      ],
    ]);
    expect(
      (await aep.run(['history', 'export', '-', '--session', 'rotated', '--url', url])).stdout,
    ).toBe(events.join(''));
  });

  it('import names the first 20 files that it skips, and counts the rest', async () => {
    await using home = await tempDir();
    for (let count = 0; count < 23; count += 1) writeFileSync(home.file(`note-${count}.txt`), '');
    const { stderr } = await aepIn(home.path).run([
      'history',
      'import',
      home.path,
      '--url',
      'http://127.0.0.1:9',
    ]);
    const said = lines(stderr).filter((line) => line.startsWith('skipped'));
    expect([said.length, said.at(-1)]).toEqual([21, 'skipped 3 more files']);
  });

  it('import names the file that it cannot read, or the monitor that it cannot reach', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const file = home.file('log.jsonl');
    appendFileSync(file, `${buildSession(1)[0]?.json ?? ''}\n`);
    const missing = await aep.run(['history', 'import', join(home.path, 'none')]);
    const twice = await aep.run(['history', 'import', '-', '-']);
    const nothing = await aep.run(['history', 'import']);
    expect([missing.code, twice.code, nothing.code]).toEqual([2, 2, 2]);
    const nobody = await aep.run(['history', 'import', file, '--url', 'http://127.0.0.1:9']);
    expect([nobody.code, nobody.stderr]).toEqual([
      1,
      expect.stringMatching(
        /cannot reach .*\. 0 Events accepted before the error\. Run the command again/,
      ),
    ]);
  });
});
