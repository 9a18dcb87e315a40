import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { buildEvent, buildWire, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { aepIn, lines, silentServer, startCollector } from './support.js';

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
    [['collector', '--port', '70000']],
    [['collector', '--host', '0.0.0.0']],
    [['collector', '--prot', '1']],
    [['collector', 'extra']],
    [['collector', '--data', '/nowhere', 'stop']],
    [['inbox', '--url', 'http://127.0.0.1:9', 'allow', 'r']],
    [['resume', 's', '--print', '--wait', '1']],
    [['collector', '--config', '/nowhere']],
    [['collector', '--token-file', '/nowhere']],
    [['collector', '--tls-cert', '/nowhere']],
    [['demo', '--scenario', 'bogus']],
  ])(
    'wrong usage ends with exit code 2, a reason on standard error, and no output: %j',
    async (args) => {
      await using home = await tempDir();
      const { code, stdout, stderr } = await aepIn(home.path).run(args);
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
    expect((await aep.run(['help', 'hook'])).stdout).toContain(help.stdout);
  });

  it('aep suggests the command that you probably meant', async () => {
    await using home = await tempDir();
    expect((await aepIn(home.path).run(['tial'])).stderr).toContain('tail');
  });

  it('aep stop without a session points to the command that stops the collector', async () => {
    await using home = await tempDir();
    expect(await aepIn(home.path).run(['stop'])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('To stop the collector, run `aep collector stop`') as string,
    });
  });

  it('aep names the flag that has an invalid number', async () => {
    await using home = await tempDir();
    expect((await aepIn(home.path).run(['tail', '--count', '0'])).stderr).toContain('--count');
  });

  it.each([
    ['tail', '--no-follow'],
    ['history', 'export'],
    ['emit', '--type', 'progress.status', '--session', 's'],
  ])('%s lists the severities if --severity has another value', async (...args) => {
    await using home = await tempDir();
    const { code, stderr } = await aepIn(home.path).run([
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
    expect(await aep.run(['sessions', '--url', 'localhost:8787'])).toMatchObject({
      code: 2,
      stderr:
        'aep: not an http or https URL: localhost:8787. Did you mean http://localhost:8787?\n',
    });
    const collector = await startCollector(aep, ['--data', home.file('data')]);
    const { code, stderr } = await aep.run([
      'sessions',
      '--url',
      collector.url.replace('http:', 'https:'),
    ]);
    expect([code, stderr]).toEqual([
      1,
      expect.stringContaining('/: it does not use TLS. Try http:// instead\n'),
    ]);
    await collector.process.stop();
  });

  it('collector names the missing settings if other machines can reach its address', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    expect((await aep.run(['collector', '--host', '0.0.0.0'])).stderr).toContain('AEP_TOKEN');
    expect(
      (
        await aep.run(['collector', '--host', '0.0.0.0'], {
          env: { AEP_TOKEN: 'a-token-of-the-test' },
        })
      ).stderr,
    ).toContain('tls-proxy');
    expect((await aep.run(['collector', '--public-url', 'x'])).stderr).toContain(
      'public-url takes',
    );
    expect((await aep.run(['collector', '--allowed-origin', 'x'])).stderr).toContain(
      'allowed-origin takes',
    );
  });

  it('commands say how to start the collector if none answers', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    for (const args of [
      ['sessions'],
      ['demo'],
      ['history', 'export'],
      ['tail', '--no-follow'],
      ['emit', '--type', 'progress.status', '--session', 's'],
    ]) {
      const { code, stderr } = await aep.run([...args, '--url', 'http://127.0.0.1:9']);
      expect([code, stderr]).toEqual([1, expect.stringContaining('Is the collector running?')]);
      expect(stderr).toContain('http://127.0.0.1:9/');
    }
    const file = await aep.run(['emit', '-', '--url', 'http://127.0.0.1:9'], {
      input: `${buildWire().json}\n`,
    });
    expect([file.code, file.stderr]).toEqual([
      1,
      expect.stringMatching(/^aep: cannot reach http:\/\/127\.0\.0\.1:9\/.*aep collector$/m),
    ]);
  });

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

  it('status --watch continues while the collector catches up', async () => {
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

  it('tail says that it waits if a collector accepts the connection and does not answer', async () => {
    needs('signals');
    await using home = await tempDir();
    await using silent = await silentServer();
    const tail = aepIn(home.path).start(['tail', '--url', silent.url]);
    expect((await tail.output(/^waiting for (.*)$/m))[1]).toBe(`${silent.url}/`);
    expect((await tail.stop('SIGINT')).stdout).toBe('');
  });
});

describe('emit --dry-run', () => {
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
      'aep: $.type: is not a registered type of AEP 0.1. Check --type\n',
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

describe('validate', () => {
  it('validate prints line, code and path of each error, and ends with exit code 1', async () => {
    await using home = await tempDir();
    const first = buildWire({ seq: 1 }).json;
    const file = [
      first,
      '{"aep":"0.1"',
      buildWire({ seq: 2, data: { tool: {} } }).json,
      buildWire({ seq: 3, type: 'tool.bogus' }).json,
      JSON.stringify(buildEvent({ seq: 4, session: '' })),
      buildWire({ seq: 1 }).json,
      '{"aep":"0.1","aep":"0.1"}',
    ].join('\n');
    await writeFile(home.file('log.jsonl'), file);
    const aep = aepIn(home.path);
    const { code, stdout } = await aep.run(['validate', home.file('log.jsonl'), '--json']);
    const found = lines(stdout).map(
      (line) => JSON.parse(line) as { line: number; severity: string; code: string; path: string },
    );
    expect(code).toBe(1);
    expect([
      ...new Set(found.filter(({ severity }) => severity === 'error').map(({ line }) => line)),
    ]).toEqual([2, 3, 4, 5, 6, 7]);
    expect(found.find(({ line }) => line === 3)?.path).toBe('$.data.tool.name');
    const text = await aep.run(['validate', home.file('log.jsonl')]);
    expect(lines(text.stdout)[0]).toMatch(/log\.jsonl:2: error: invalid-json at \$: (?!\$)/);
    expect(text.stderr).toMatch(/^\d+ Events, \d+ errors, \d+ warnings\n$/);
  });

  it('validate accepts valid Events from standard input', async () => {
    await using home = await tempDir();
    const { code, stdout, stderr } = await aepIn(home.path).run(['validate', '-'], {
      input: `${buildWire({ seq: 1 }).json}\n`,
    });
    expect([code, stdout, stderr]).toEqual([0, '', '1 Event, 0 errors, 0 warnings\n']);
  });
});

describe('config', () => {
  it('config check shows settings with their origin, and hides the token', async () => {
    await using home = await tempDir();
    await writeFile(home.file('c.toml'), 'port = 9000\n');
    const { code, stdout } = await aepIn(home.path).run(
      ['config', 'check', '--config', home.file('c.toml')],
      { env: { AEP_TOKEN: 'hunter2hunter2hunter2' } },
    );
    expect(code).toBe(0);
    expect(stdout).toContain('port = 9000 (file)');
    expect(stdout).toContain('token = (set) (environment)');
    expect(stdout).not.toContain('hunter2');
  });

  it('config check shows the default folders, and ignores variables of other commands', async () => {
    await using home = await tempDir();
    const env = {
      AEP_HOOK_DEBUG: '1',
      AEP_HOOK_TIMEOUT_MS: '9',
      AEP_STATE: '/s',
      AEP_URL: 'http://x',
    };
    const { code, stdout } = await aepIn(home.path).run(['config', 'check'], { env });
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^data = ".*aepkit" \(default\)$/m)]);
    expect(stdout).toMatch(/^spool = ".*aepkit.*spool" \(default\)$/m);
    for (const spool of ['off', '/elsewhere']) {
      expect(
        (await aepIn(home.path).run(['config', 'check'], { env: { AEP_SPOOL: spool } })).stdout,
      ).toContain(`\nspool = "${spool}" (environment)\n`);
    }
  });

  it('config check rejects a misspelt key in the file, and warns about a misspelt variable', async () => {
    await using home = await tempDir();
    await writeFile(home.file('c.toml'), 'prot = 9000\n');
    const { code, stderr } = await aepIn(home.path).run([
      'config',
      'check',
      '--config',
      home.file('c.toml'),
    ]);
    expect([code, stderr]).toEqual([2, expect.stringContaining('did you mean port?')]);
    expect(
      await aepIn(home.path).run(['config', 'check'], { env: { AEP_PROT: '9' } }),
    ).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(
        /^settings file: .*\(does not exist\)\naep: warning: AEP_PROT is not a setting; did you mean AEP_PORT\?\n$/,
      ) as string,
    });
  });

  it('config reference prints all settings', async () => {
    await using home = await tempDir();
    expect((await aepIn(home.path).run(['config', 'list'])).stdout).toContain(
      '| `buffer` | `--buffer <n>` | `AEP_BUFFER` |',
    );
  });
});
