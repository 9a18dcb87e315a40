import { readdir, readFile, stat, writeFile } from 'node:fs/promises';

import { openSpool } from '@aepkit/spool';
import { type Launched, reservePort, tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { APPROVED_STORY, SILENT, spoolFor, storyOf } from '../hook-support.js';
import { recordedSessions } from '../recorded.js';
import { type Aep, aepIn, type FakeMonitor, fakeMonitor, SPOOL } from '../support.js';

async function monitorAt(
  aep: Aep,
  port: number,
  data: string,
  more: readonly string[] = [],
): Promise<Launched> {
  const process = aep.start([
    'monitor',
    '--port',
    String(port),
    '--data',
    data,
    '--log-level',
    'info',
    '--local-read=metadata',
    ...more,
  ]);
  await process.output(/ready at/);
  return process;
}

const approved = recordedSessions[2] ?? [];
const session = approved[0]?.session_id ?? '';

describe('hook calls without a monitor', () => {
  it(
    'hook calls wait without their content, and arrive in order and once while the monitor is away, frozen and killed',
    { timeout: 120_000 },
    async () => {
      needs('signals');
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const port = await reservePort();
      const env = { AEP_URL: `http://127.0.0.1:${port}` };
      const hooks = async (from: number, to?: number): Promise<void> => {
        for (const payload of approved.slice(from, to)) {
          expect(
            await aep.run(['hook', 'claude-code'], { input: JSON.stringify(payload), env }),
          ).toMatchObject(SILENT);
        }
      };
      await hooks(0, 5);
      const folder = spoolFor(home.path, env.AEP_URL);
      expect((await stat(folder)).mode & 0o777).toBe(0o700);
      const content = (
        await Promise.all(
          (await readdir(folder)).map((name) => readFile(`${folder}/${name}`, 'utf8')),
        )
      ).join('');
      // A permission prompt has its text, redacted. Other Events have no content.
      const rest = content
        .split('\n')
        .filter((line) => !line.includes('"hook":"PermissionRequest"'))
        .join('\n');
      for (const text of ['touch', 'Say hello', 'greeting', '/home/', 'transcript']) {
        expect(rest).not.toContain(text);
      }
      expect(content).not.toMatch(/\/home\/|transcript|permission_suggestions/);
      const status = await aep.run(['monitor', 'status']);
      expect([status.code, status.stdout]).toEqual([0, `local-${port}: 5 hook calls waiting\n`]);

      let monitor = await monitorAt(aep, port, home.file('data'));
      await hooks(5, 6);
      monitor.child.kill('SIGSTOP');
      await hooks(6, 7);
      monitor.child.kill('SIGCONT');
      await hooks(7, 8);
      await monitor.stop('SIGKILL');
      await hooks(8);
      monitor = await monitorAt(aep, port, home.file('data'));
      expect(await storyOf(env.AEP_URL, session, folder)).toEqual(APPROVED_STORY);
      await monitor.stop();
    },
  );

  it(
    'hook calls wait for a monitor with another spool until aep monitor flush delivers them',
    { timeout: 60_000 },
    async () => {
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const port = await reservePort();
      const env = { AEP_URL: `http://127.0.0.1:${port}` };
      for (const payload of approved.slice(0, 3)) {
        await aep.run(['hook', 'claude-code'], { input: JSON.stringify(payload), env });
      }
      expect(await aep.run(['monitor', 'flush'], { env })).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(
          /^aep: your monitor is not running at .*Start it with: aep monitor/,
        ) as string,
      });
      const monitor = await monitorAt(aep, port, home.file('data'), ['--spool', 'off']);
      expect(await aep.run(['monitor', 'flush'], { env })).toMatchObject({
        code: 0,
        stderr: `3 delivered to ${env.AEP_URL}/\n`,
      });
      expect(await aep.run(['monitor', 'flush', '--url', env.AEP_URL])).toMatchObject({
        code: 0,
        stderr: `no hook calls are waiting for ${env.AEP_URL}/\n`,
      });
      expect(await storyOf(env.AEP_URL, session, spoolFor(home.path, env.AEP_URL))).toEqual(
        APPROVED_STORY.slice(0, 3),
      );
      await monitor.stop();
    },
  );
});

/** Answers every call with the same status, in the form that a monitor uses. */
function answering(home: string, status: number): Promise<FakeMonitor> {
  const error = { 400: 'invalid-payload', 404: 'unknown-agent' }[status] ?? 'whatever';
  const body = status < 300 ? '{"accepted":1}' : `{"error":"${error}","detail":"no"}`;
  const head = `content-type: application/json\r\ncontent-length: ${body.length}`;
  const response = `HTTP/1.1 ${status} Whatever\r\n${head}\r\n\r\n${body}`;
  return fakeMonitor(home, (socket) => void socket.end(response));
}

describe('the hook command', () => {
  const payload = '{"session_id":"s","hook_event_name":"UserPromptSubmit","prompt":"secret"}';
  const waiting = async (home: string): Promise<string[]> => {
    const root = `${home}/${SPOOL}/hooks`;
    const [name] = await readdir(root).catch(() => []);
    if (name === undefined) return [];
    const got: string[] = [];
    const spool = await openSpool({ path: `${root}/${name}` });
    await spool.drain(async (batch) => {
      got.push(...batch);
    });
    return got;
  };

  it.each([
    [200, 1],
    [202, 0],
    [400, 0],
    [401, 1],
    [403, 1],
    [404, 0],
    [413, 0],
    [408, 1],
    [429, 1],
    [500, 1],
    [503, 1],
    [302, 1],
  ])('after the status %d, %d calls wait in the spool', async (status, left) => {
    await using home = await tempDir();
    await using server = await answering(home.path, status);
    await aepIn(home.path).run(['hook', 'claude-code'], {
      input: payload,
      env: { AEP_URL: server.url, AEP_HOOK_TIMEOUT_MS: '20000' },
    });
    expect(await waiting(home.path)).toHaveLength(left);
  });

  it('the hook command sends the idempotency key of the record', async () => {
    await using home = await tempDir();
    await using server = await answering(home.path, 503);
    await aepIn(home.path).run(['hook', 'claude-code'], {
      input: payload,
      env: { AEP_URL: server.url, AEP_HOOK_TIMEOUT_MS: '20000' },
    });
    const key = /idempotency-key: ([0-9A-Z]{26})\r\n/.exec(server.got.join(''))?.[1];
    const [record = '{}'] = await waiting(home.path);
    expect((JSON.parse(record) as { key: string }).key).toBe(key);
    expect(record).not.toContain('secret');
  });

  it('the hook command reduces calls itself if the capture level of the agent is lower or unknown', async () => {
    for (const capture of ['none', 'everything']) {
      await using home = await tempDir();
      await using server = await answering(home.path, 202);
      await aepIn(home.path).run(['hook', 'claude-code'], {
        input: payload,
        env: { AEP_URL: server.url, AEP_HOOK_TIMEOUT_MS: '20000', AEP_CAPTURE: capture },
      });
      expect(server.got.join('')).toContain('application/x-ndjson');
      expect(server.got.join('')).toContain('"ceiling":"none"');
      expect(server.got.join('')).not.toContain('secret');
    }
  });

  it('the hook command writes nothing if the spool is off, and keeps the spool within its limit', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const env = { AEP_URL: 'http://127.0.0.1:9', AEP_HOOK_DEBUG: '1' };
    await aep.run(['hook', 'claude-code'], { input: payload, env: { ...env, AEP_SPOOL: 'off' } });
    expect(await readdir(home.path)).not.toContain('.local');
    await aep.run(['hook', 'claude-code'], {
      input: payload,
      env: { ...env, AEP_SPOOL_BYTES: '4096' },
    });
    expect(
      (
        await aep.run(['hook', 'claude-code'], {
          input: payload,
          env: { ...env, AEP_SPOOL_BYTES: '4096' },
        })
      ).stderr,
    ).toContain('the spool is full');
    expect((await aep.run(['monitor', 'status', '--json'])).stdout).toBe(
      '{"target":"local-9","lines":1,"bytes":4096,"dropped":1}\n',
    );
    expect(await aep.run(['monitor', 'status'], { env: { AEP_SPOOL: 'off' } })).toMatchObject({
      code: 0,
      stdout: '',
      stderr: expect.stringContaining('turned off') as string,
    });
  });

  it('aep monitor status shows every spool, even if there are other files in the folder', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    await aep.run(['hook', 'claude-code'], {
      input: payload,
      env: { AEP_URL: 'http://127.0.0.1:9', AEP_SPOOL: home.file('spool') },
    });
    await writeFile(home.file('spool', 'hooks', '.DS_Store'), '');
    const { code, stdout, stderr } = await aep.run(['monitor', 'status', '--json'], {
      env: { AEP_SPOOL: home.file('spool') },
    });
    expect([code, lines(stdout).length, stderr]).toEqual([
      0,
      1,
      expect.stringContaining('.DS_Store'),
    ]);
  });

  it('the hook command ends with exit code 0 if the spool is unusable', async () => {
    needs('sh');
    await using home = await tempDir();
    const { code, stdout, stderr } = await aepIn(home.path).run(['hook', 'claude-code'], {
      input: payload,
      env: { AEP_URL: 'http://127.0.0.1:9', AEP_SPOOL: '/dev/null', AEP_HOOK_DEBUG: '1' },
    });
    expect([code, stdout, stderr]).toEqual([0, '', expect.stringContaining('is not a folder')]);
  });
});
