import { buildWire, reservePort, tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { describe, expect, it } from 'vitest';

import { aepIn, startMonitor } from '../support.js';

describe('aep relay', () => {
  it(
    'relay reads from several upstreams, and serves the other commands',
    { timeout: 60_000 },
    async () => {
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const [one, two] = await Promise.all([
        startMonitor(aep, ['--data', home.file('one')]),
        startMonitor(aep, ['--data', home.file('two')]),
      ]);
      const relay = aep.start([
        'relay',
        '--port',
        '0',
        '--upstream',
        one.url,
        '--upstream',
        two.url,
      ]);
      const [, url = ''] = await relay.output(
        /^relay ready at (http:\/\/127\.0\.0\.1:\d+), reading from http:\S+, http:\S+$/m,
      );
      await relay.output(/"msg":"reading from upstream"[^]*"msg":"reading from upstream"/);
      const tail = aep.start(['tail', '--json', '--count', '2', '--url', url]);
      for (const [session, each] of Object.entries({ s1: one, s2: two })) {
        expect(
          (
            await aep.call([
              'emit',
              '--type',
              'progress.status',
              '--session',
              session,
              '--data',
              '{"phase":"build"}',
              '--url',
              each.url,
            ])
          ).code,
        ).toBe(0);
      }
      const { code, stdout } = await tail.exit;
      expect([
        code,
        lines(stdout)
          .map((line) => (JSON.parse(line) as { session: string }).session)
          .sort(),
      ]).toEqual([0, ['s1', 's2']]);
      expect((await relay.stop()).code).toBe(0);
      await Promise.all([one.process.stop(), two.process.stop()]);
    },
  );

  it(
    'relay reads content from your own monitor without a configured token, also after a restart',
    { timeout: 60_000 },
    async () => {
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const send = (prompt: string, url: string) =>
        aep.call(['emit', '-', '--url', url], {
          input: buildWire({
            type: 'run.started',
            session: prompt,
            capture: 'full',
            data: { prompt },
          }).json,
        });
      const first = await startMonitor(aep, ['--port', String(await reservePort())]);
      const relay = aep.start([
        'relay',
        '--port',
        '0',
        '--upstream',
        first.url,
        '--local-read',
        'full',
      ]);
      const [, url = ''] = await relay.output(/^relay ready at (http:\/\/127\.0\.0\.1:\d+)/m);
      await relay.output(/"msg":"reading from upstream"/);
      const tail = aep.start(['tail', '--json', '--count', '2', '--url', url]);
      await send('one', first.url);
      await first.process.stop();
      const second = await startMonitor(aep, ['--port', first.port]);
      await send('two', second.url);
      expect(
        lines((await tail.exit).stdout).map((line) => (JSON.parse(line) as { data: object }).data),
      ).toEqual([{ prompt: 'one' }, { prompt: 'two' }]);
      await Promise.all([relay.stop(), second.process.stop()]);
    },
  );

  it(
    'commands that need the monitor say so if the URL is a relay',
    { timeout: 60_000 },
    async () => {
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const relay = aep.start(['relay', '--port', '0']);
      const [, url = ''] = await relay.output(/^relay ready at (http:\/\/127\.0\.0\.1:\d+)/m);
      expect(await aep.call(['sessions', '--url', url])).toMatchObject({
        code: 1,
        stderr: expect.stringContaining(`aep: ${url}/ has no history. That takes the monitor`),
      });
      const { stdout } = await aep.call(['agents', 'list'], { env: { AEP_URL: url } });
      expect(stdout).toContain(
        `monitor  ${url}/: doesn't accept hook calls. That takes the monitor`,
      );
      await relay.stop();
    },
  );

  it.each([
    [['--upstream', '127.0.0.1:8787'], /did you mean http:\/\/127\.0\.0\.1:8787\?/],
    [['--upstream', 'here'], /such as http:/],
    [['--upstream', 'http://elsewhere.example'], /another machine: use https/],
    [['--upstream-token-file', '/nowhere'], /token file/],
    [['--data', 'x'], /unknown option/],
    [['--data=postgres://ada:hunter2@db'], /unknown option '--data=postgres:..\*\*\*@db'/],
    [['--host', '0.0.0.0'], /needs a token/],
  ])('relay %s ends with exit code 2', async (args, message) => {
    await using home = await tempDir();
    const { code, stderr } = await aepIn(home.path).run(['relay', '--port', '0', ...args]);
    expect([code, stderr]).toEqual([2, expect.stringMatching(message) as string]);
  });

  it('relay ignores the settings of the monitor', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const { stdout, stderr } = await aep.call(['config', 'check', 'relay'], {
      env: {
        AEP_UPSTREAM: 'http://127.0.0.1:1',
        AEP_DATA: '/x',
        AEP_CAPTURE_CATEGORY: 'tool=none',
        AEP_REDACT_PII: '0',
      },
    });
    expect([stdout, stderr]).toEqual([
      expect.stringMatching(/^upstream = \["http:\/\/127\.0\.0\.1:1"\] \(environment\)/m),
      '',
    ]);
    expect((await aep.call(['config', 'check', 'elsewhere'])).code).toBe(2);
  });
});
