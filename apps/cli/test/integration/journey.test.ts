import { fetchAsHook } from '@aepkit/agents/hook-client/testing';
import { buildSession, reservePort, tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { afterAll, describe, expect, it } from 'vitest';

import { recordedSessions } from '../recorded.js';
import { aepIn, startMonitor } from '../support.js';

const parsed = (text: string): { type: string; id: string; session: string }[] =>
  lines(text).map((line) => JSON.parse(line) as never);

describe('a person with an agent', () => {
  it(
    'a person runs an agent, restarts the monitor, and continues exactly where tail stopped',
    { timeout: 60_000 },
    async () => {
      needs('signals');
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const data = ['--data', home.file('data')];
      let monitor = await startMonitor(aep, data);
      const at = (env = monitor.url): Record<string, string> => ({ AEP_URL: env });

      const play = async (session: number): Promise<void> => {
        for (const payload of recordedSessions[session] ?? []) {
          const init = {
            home: home.path,
            body: JSON.stringify(payload),
          };
          expect((await fetchAsHook(`${monitor.url}/hooks/claude-code`, init)).ok).toBe(true);
        }
      };

      await play(0);
      const tail = [
        'tail',
        '--type',
        'tool.*',
        '--json',
        '--no-follow',
        '--state',
        home.file('positions'),
      ];
      const first = await aep.run(tail, { env: at() });
      expect([first.code, parsed(first.stdout).map(({ type }) => type)]).toEqual([
        0,
        ['tool.requested', 'tool.completed'],
      ]);

      expect((await monitor.process.stop('SIGTERM')).code).toBe(0);
      monitor = await startMonitor(aep, data);
      await play(1);
      const second = await aep.run(tail, { env: at() });
      expect(parsed(second.stdout).map(({ type }) => type)).toEqual([
        'tool.requested',
        'tool.failed',
      ]);
      expect((await aep.run(tail, { env: at() })).stdout).toBe('');

      const all = await aep.run(['tail', '--no-follow', '--json'], { env: at() });
      expect(parsed(all.stdout)).toHaveLength(14);
      const valid = await aep.call(['validate', '-'], { input: all.stdout });
      expect([valid.code, valid.stdout, valid.stderr]).toEqual([
        0,
        '',
        '14 Events, 0 errors, 0 warnings\n',
      ]);

      const sessions = await aep.call(['sessions'], { env: at() });
      expect(sessions.stdout).toMatch(/ Claude Code +Done [^]*^2 sessions/m);
      await monitor.process.stop();
    },
  );

  it(
    'a person sees each new Event once, also after a restart of the monitor',
    { timeout: 60_000 },
    async () => {
      needs('signals');
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const data = ['--data', home.file('data')];
      const first = await startMonitor(aep, [...data, '--port', String(await reservePort())]);
      const tail = aep.start(['tail', '--json', '--url', first.url]);
      const send = (from: number): Promise<unknown> =>
        aep.call(['emit', '-', '--url', first.url], {
          input: buildSession(3, { session: 'live', first: from })
            .map(({ json }) => json)
            .join('\n'),
        });
      await send(0);
      await tail.output(/"seq":2\b/);
      await first.process.stop();
      const second = await startMonitor(aep, [...data, '--port', first.port]);
      await send(3);
      await tail.output(/"seq":5\b/);
      await tail.stop('SIGINT');
      expect(
        parsed(tail.stdout()).map((event) => (event as unknown as { seq: number }).seq),
      ).toEqual([0, 1, 2, 3, 4, 5]);
      expect(tail.stderr()).toContain('stream closed');
      await second.process.stop();
    },
  );
});

describe('tail', async () => {
  const home = await tempDir();
  const aep = aepIn(home.path);
  const monitor = await startMonitor(aep, ['--data', home.file('data')]);
  afterAll(() => monitor.process.stop().then(home.remove));

  it('tail ends quietly when its reader closes the pipe', { timeout: 60_000 }, async () => {
    await aep.call(['emit', '-'], {
      env: { AEP_URL: monitor.url },
      input: buildSession(20, { session: 'long', data: { text: 'x'.repeat(50_000) } })
        .map(({ json }) => json)
        .join('\n'),
    });
    const tail = aep.start(['tail', '--json', '--url', monitor.url]);
    await tail.output(/\n/);
    tail.child.stdout?.destroy();
    const { code, stderr } = await tail.exit;
    expect([code, stderr.replace(/^waiting for .*\n/, '')]).toEqual([141, '']);
  });
});
