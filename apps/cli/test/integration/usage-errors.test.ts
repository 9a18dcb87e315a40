import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { buildWire, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { aepIn, startMonitor } from '../support.js';

describe('usage', () => {
  it.each([
    [['bogus']],
    [['tail', '--bogus']],
    [['tail', '--count', '0']],
    [['tail', '--count', 'x']],
    [['tail', '--capture', 'all']],
    [['tail', '--url', 'ftp://x']],
    [['tail', '--url', 'http://user:secret@127.0.0.1']],
    [['emit']],
    [['history', 'export', '--force']],
    [['history', 'export', '-', '--since', 'soon']],
    [['history', 'import']],
    [['search', 'x', '--outcome', 'faild']],
    [['history', 'import', '-', '--dry-run']],
    [['history', 'import', '/nowhere']],
    [['emit', '--type', 'tool', '--session', 's']],
    [['emit', '--type', 'tool.bogus', '--session', 's']],
    [['emit', '--type', 'tool.completed']],
    [['emit', '--type', 'run.started', '--session', 's', '--data', '{']],
    [['validate']],
    [['validate', '/nowhere']],
    [['monitor', '--port', '70000']],
    [['monitor', '--host', '0.0.0.0']],
    [['monitor', '--prot', '1']],
    [['monitor', 'extra']],
    [['monitor', '--data', '/nowhere', 'stop']],
    [['inbox', '--url', 'http://127.0.0.1:9', 'allow', 'r']],
    [['resume', 's', '--print', '--wait', '1']],
    [['monitor', '--config', '/nowhere']],
    [['monitor', '--token-file', '/nowhere']],
    [['monitor', '--tls-cert', '/nowhere']],
  ])(
    'wrong usage ends with exit code 2, a reason on standard error, and no output: %j',
    async (args) => {
      await using home = await tempDir();
      const { code, stdout, stderr } = await aepIn(home.path)[
        args[0] === 'monitor' ? 'run' : 'call'
      ](args);
      expect([code, stdout]).toEqual([2, '']);
      expect(stderr).toMatch(/^(aep|error): /);
      expect(stderr).not.toMatch(/\n\s+at /);
      expect(stderr).not.toContain('secret');
    },
  );

  it('aep prints help and version', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    expect((await aep.run(['--version'])).stdout).toMatch(/^\d+\.\d+\.\d+\n$/);
    const help = await aep.run(['hook', '--help']);
    expect([help.code, help.stdout]).toEqual([0, expect.stringContaining('Example')]);
    expect((await aep.call(['help', 'hook'])).stdout).toContain(help.stdout);
  });

  it('aep suggests the command that you probably meant', async () => {
    await using home = await tempDir();
    expect((await aepIn(home.path).call(['tial'])).stderr).toContain('tail');
  });

  it('aep stop without a session points to the command that stops the monitor', async () => {
    await using home = await tempDir();
    expect(await aepIn(home.path).run(['stop'])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('To stop the monitor, run `aep monitor stop`') as string,
    });
  });

  it('aep names the flag that has an invalid number', async () => {
    await using home = await tempDir();
    expect((await aepIn(home.path).call(['tail', '--count', '0'])).stderr).toContain('--count');
  });

  it.each([
    ['tail', '--no-follow'],
    ['history', 'export'],
    ['emit', '--type', 'progress.status', '--session', 's'],
  ])('%s lists the severities if --severity has another value', async (...args) => {
    await using home = await tempDir();
    const { code, stderr } = await aepIn(home.path).call([
      ...args,
      '--severity',
      'loud',
      '--url',
      'http://127.0.0.1:9',
    ]);
    expect([code, stderr]).toEqual([
      2,
      expect.stringContaining('debug, info, notice, warning, error, critical'),
    ]);
  });

  it('aep suggests a URL if the scheme is missing or wrong', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    expect(await aep.call(['sessions', '--url', 'localhost:8787'])).toMatchObject({
      code: 2,
      stderr:
        'aep: not an http or https URL: localhost:8787. Did you mean http://localhost:8787?\n',
    });
    const monitor = await startMonitor(aep, ['--data', home.file('data')]);
    const { code, stderr } = await aep.call([
      'sessions',
      '--url',
      monitor.url.replace('http:', 'https:'),
    ]);
    expect([code, stderr]).toEqual([
      1,
      expect.stringContaining('/: it does not use TLS. Try http:// instead\n'),
    ]);
    await monitor.process.stop();
  });

  it('monitor names the missing settings if other machines can reach its address', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    expect((await aep.run(['monitor', '--host', '0.0.0.0'])).stderr).toContain('AEP_TOKEN');
    expect(
      (
        await aep.run(['monitor', '--host', '0.0.0.0'], {
          env: { AEP_TOKEN: 'a-token-of-the-test' },
        })
      ).stderr,
    ).toContain('tls-proxy');
    expect((await aep.run(['monitor', '--public-url', 'x'])).stderr).toContain(
      'public-url must be',
    );
    expect((await aep.run(['monitor', '--allowed-origin', 'x'])).stderr).toContain(
      'allowed-origin must be',
    );
  });

  it('commands say how to start the monitor if none answers', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    for (const args of [
      ['sessions'],
      ['history', 'export'],
      ['tail', '--no-follow'],
      ['emit', '--type', 'progress.status', '--session', 's'],
    ]) {
      const { code, stderr } = await aep.call([...args, '--url', 'http://127.0.0.1:2']);
      expect([code, stderr]).toEqual([1, expect.stringContaining('Is it running?')]);
      expect(stderr).toContain('http://127.0.0.1:2/');
    }
    const file = await aep.call(['emit', '-', '--url', 'http://127.0.0.1:2'], {
      input: `${buildWire().json}\n`,
    });
    expect([file.code, file.stderr]).toEqual([
      1,
      expect.stringMatching(/^aep: cannot reach http:\/\/127\.0\.0\.1:2\/.*aep monitor$/m),
    ]);
  });

  it('status --watch continues while the monitor catches up', async () => {
    needs('signals');
    await using home = await tempDir();
    await using server = createServer((_request, response) =>
      response.writeHead(503).end('{"error":"catching-up"}'),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const status = aepIn(home.path).start([
      'status',
      '--watch',
      '--url',
      `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    ]);
    await status.output(/catching-up/);
    expect(await status.stop('SIGINT')).toMatchObject({ code: 0 });
  });
});
