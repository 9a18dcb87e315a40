import { appendFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';

import type { WireEvent } from '@aepkit/envelope';
import { buildSession, launch, tempDir } from '@aepkit/testkit';
import { cleanEnv, lines } from '@aepkit/testkit/commands';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { aepIn, bin, startMonitor } from '../support.js';

const text = (events: readonly WireEvent[]): string =>
  events.map(({ json }) => `${json}\n`).join('');
const ids = (output: string): string[] =>
  lines(output).map((line) => (JSON.parse(line) as { id: string }).id);
const idsOf = (events: readonly WireEvent[]): string[] => events.map(({ event }) => event.id);
/** Matches once an Event has been shown. */
const shown = (event: WireEvent | undefined): RegExp =>
  new RegExp(`"id":"${event?.event.id ?? ''}"`);

describe('aep tail FILE', () => {
  it('tail keeps its position when it is killed', { timeout: 60_000 }, async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const log = home.file('s.jsonl');
    const events = buildSession(5);
    writeFileSync(log, text(events.slice(0, 3)));
    const state = home.file('state', 'place.json');
    const tail = aep.start(['tail', log, '--json', '--state', state]);
    await tail.output(shown(events[2]));
    await expect.poll(() => existsSync(state)).toBe(true);
    await tail.stop('SIGKILL');
    appendFileSync(log, text(events.slice(3)));
    expect(
      ids((await aep.call(['tail', log, '--json', '--no-follow', '--state', state])).stdout),
    ).toEqual(idsOf(events.slice(3)));
    writeFileSync(state, '{"version":1,"logs":{"":{"file":"x"}}}');
    const broken = await aep.call(['tail', log, '--state', state]);
    expect([broken.code, broken.stderr]).toEqual([
      2,
      expect.stringContaining('has no valid positions'),
    ]);
  });
});

describe('aep tail FOLDER', () => {
  it('tail needs as many open files for many logs as for one', { timeout: 60_000 }, async () => {
    needs('sh');
    await using home = await tempDir();
    mkdirSync(home.file('logs', 'a'), { recursive: true });
    for (let n = 0; n < 400; n += 1) {
      writeFileSync(
        home.file('logs', 'a', `${n}.jsonl`),
        text(buildSession(1, { session: String(n) })),
      );
    }
    const args = [
      '-c',
      'ulimit -n 60; exec "$0" "$@"',
      process.execPath,
      bin,
      'tail',
      home.file('logs'),
      '--json',
      '--no-follow',
    ];
    const { code, stdout, stderr } = await launch('/bin/sh', { args, env: cleanEnv(home.path) })
      .exit;
    expect([code, stderr, new Set(ids(stdout)).size]).toEqual([0, '', 400]);
  });
});

const FULL = '/dev/full';

describe('standard output on a full disk', () => {
  skipUnless(existsSync(FULL), 'needs /dev/full');
  it('tail ends with an error if its output is on a full disk, and the next run shows the missing Events', async () => {
    needs('sh');
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const { url, process: monitor } = await startMonitor(aep);
    const events = buildSession(20, { session: 's' });
    await aep.call(['emit', '-', '--url', url], {
      input: events.map(({ json }) => `${json}\n`).join(''),
    });
    const tail = ['tail', '--no-follow', '--state', home.file('state')];
    for (const verb of [tail, ['sessions']]) {
      const script = `exec "$0" "$@" > ${FULL}`;
      const args = ['-c', script, process.execPath, bin, ...verb, '--url', url];
      const { code, stderr } = await launch('/bin/sh', { args, env: cleanEnv(home.path) }).exit;
      expect([code, stderr]).toEqual([
        1,
        expect.stringMatching(/^aep: cannot write to standard output: .*ENOSPC/m),
      ]);
    }
    expect(lines((await aep.call([...tail, '--json', '--url', url])).stdout)).toHaveLength(20);
    await monitor.stop();
  });
});
