import { once } from 'node:events';
import {
  createWriteStream,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

import { buildSession, launch, type Launched, tempDir } from '@aepkit/testkit';
import { cleanEnv, lines, treeOf } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { aepIn, bin, startMonitor } from '../support.js';

type Answer = (response: ServerResponse, request: IncomingMessage) => void;

/** Sends the given answers, one per request. The last one is repeated. */
async function fakeMonitor(
  ...answers: readonly Answer[]
): Promise<AsyncDisposable & { readonly url: string; requests(): number }> {
  let requests = 0;
  const server = createServer((request, response) => {
    request.resume();
    answers[Math.min(requests, answers.length - 1)]?.(response, request);
    requests += 1;
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests: () => requests,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

const text = buildSession(3)
  .map(({ json }) => `${json}\n`)
  .join('');
const HEADERS = { 'content-type': 'application/x-ndjson', 'aep-count': '3', 'aep-through': '9' };
const page =
  (headers: Readonly<Record<string, string | undefined>> = {}, body = text, status = 200): Answer =>
  (response) => {
    for (const [name, value] of Object.entries<string | undefined>({ ...HEADERS, ...headers })) {
      if (value !== undefined) response.setHeader(name, value);
    }
    response.writeHead(status).end(body);
  };
/** Sends half of a page, and never ends it. */
const half: Answer = (response) => {
  response.writeHead(200, { ...HEADERS, 'content-length': String(text.length) });
  response.write(text.slice(0, text.length / 2));
};

describe('an incomplete export', () => {
  it(
    'a killed export leaves only a partial folder, which the next one reports, and an interrupted one leaves nothing',
    { timeout: 60_000 },
    async () => {
      needs('signals');
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const large = buildSession(90, { data: { text: 'x'.repeat(50_000) } })
        .map(({ json }) => `${json}\n`)
        .join('');
      const started = async (): Promise<{
        fake: Awaited<ReturnType<typeof fakeMonitor>>;
        run: Launched;
      }> => {
        let seen = (): void => undefined;
        const second = new Promise<void>((resolve) => {
          seen = resolve;
        });
        // When it requests the second page, it has written most of the first one.
        const fake = await fakeMonitor(
          page({ 'aep-next': '3', 'aep-count': '90' }, large),
          (response, request) => {
            half(response, request);
            seen();
          },
        );
        const run = aep.start(['history', 'export', home.file('out'), '--url', fake.url]);
        await second;
        return { fake, run };
      };
      const killed = await started();
      expect((await killed.run.stop('SIGKILL')).signal).toBe('SIGKILL');
      await killed.fake[Symbol.asyncDispose]();
      const left = readdirSync(home.path).filter((name) => name.startsWith('out'));
      expect(left).toEqual([expect.stringMatching(/^out\.partial-[0-9a-f]{8}$/)]);
      expect((await treeOf(home.file(left[0] ?? ''))).size).toBe(1);
      // A kill between the two renames that replace an export leaves this folder.
      mkdirSync(home.file('out.old-01234567'));
      const stopped = await started();
      const { code, stderr } = await stopped.run.stop('SIGINT');
      await stopped.fake[Symbol.asyncDispose]();
      expect([code, stderr]).toEqual([130, expect.stringContaining(left[0] ?? 'x')]);
      expect(stderr).toMatch(/a backup of the previous export is in \S+out\.old-01234567\./);
      rmdirSync(home.file('out.old-01234567'));
      expect(readdirSync(home.path).filter((name) => name.startsWith('out'))).toEqual(left);
    },
  );

  it('export ends quietly when its reader closes the pipe', async () => {
    await using home = await tempDir();
    const events = buildSession(20, { data: { text: 'x'.repeat(50_000) } });
    await using fake = await fakeMonitor(
      page({ 'aep-count': '20' }, events.map(({ json }) => `${json}\n`).join('')),
    );
    const run = aepIn(home.path).start(['history', 'export', '--url', fake.url]);
    await run.output(/\n/);
    run.child.stdout?.destroy();
    expect(await run.exit).toMatchObject({ code: 141, stderr: '' });
  });
});

describe('an incomplete import', () => {
  it(
    'repeating a killed import stores each Event once and in order',
    { timeout: 120_000 },
    async () => {
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const { url, process } = await startMonitor(aep, ['--data', home.file('data')]);
      const events = buildSession(2500, { session: 's', data: { text: 'x'.repeat(300) } })
        .map(({ json }) => `${json}\n`)
        .join('');
      mkdirSync(home.file('logs', 'a1'), { recursive: true });
      writeFileSync(home.file('logs', 'a1', 's.jsonl'), events);
      // Its input stays open, so it cannot send the last batch.
      const run = aep.start(['history', 'import', '-', '--url', url]);
      run.child.stdin?.write(events);
      const kept = async (): Promise<number> =>
        Number((await fetch(`${url}/api/export?after=999999999`)).headers.get('aep-through'));
      await expect.poll(kept).toBeGreaterThan(0);
      await run.stop('SIGKILL');
      const before = await kept();
      expect(before).toBeLessThan(2500);
      const again = await aep.call([
        'history',
        'import',
        home.file('logs'),
        '--json',
        '--url',
        url,
      ]);
      const receipt = JSON.parse(again.stdout) as {
        accepted: number;
        new: number;
        duplicates: number;
      };
      expect([again.code, receipt.accepted]).toEqual([0, 2500]);
      expect(receipt.duplicates).toBeGreaterThan(0);
      expect((await aep.call(['history', 'export', home.file('out'), '--url', url])).code).toBe(0);
      expect(readFileSync(home.file('out', 'a1', 's.jsonl'), 'utf8') === events).toBe(true);
      await process.stop();
    },
  );
});

const TOTAL = Number(process.env.AEPKIT_EVENTS ?? 3000);

describe(`${TOTAL.toLocaleString('en')} Events`, () => {
  it(
    'many Events are imported and exported with less memory than their size, over many files',
    { timeout: 600_000 },
    async () => {
      needs('sh');
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const total = TOTAL;
      const many = total.toLocaleString('en');
      const file = createWriteStream(home.file('all.jsonl'));
      for (let at = 0; at < total; at += 1000) {
        const part = Array.from({ length: 1000 }, (_, n) => {
          const session = `s${(at + n) % 300}`;
          return (
            `{"aep":"0.1","id":"m-${at + n}","type":"tool.requested","time":"2026-01-01T00:00:00Z",` +
            `"source":"aep://h/agent/a/session/${session}","agent":"a","session":"${session}","seq":${at + n},"data":{"tool":{"name":"shell"},"pad":"${'p'.repeat(17_800)}"}}\n`
          );
        });
        if (!file.write(part.join(''))) await once(file, 'drain');
      }
      file.end();
      await once(file, 'close');
      const { url, process: monitor } = await startMonitor(aep, ['--data', home.file('data')]);
      // The Events have 54 MB. With a heap of 48 MB, the program fails if it collects them. It
      // writes more than 100 files, so it must also close them.
      const run = async (...args: string[]): Promise<string> => {
        const limited = [
          '-c',
          'ulimit -n 100; exec "$0" "$@"',
          process.execPath,
          '--max-old-space-size=48',
          '--max-semi-space-size=1',
          bin,
          ...args,
        ];
        const { code, signal, stderr } = await launch('/bin/sh', {
          args: limited,
          env: cleanEnv(home.path),
        }).exit;
        expect([args[0], code, signal]).toEqual([args[0], 0, null]);
        return stderr;
      };
      expect(await run('history', 'import', home.file('all.jsonl'), '--url', url)).toBe(
        `${many} Events accepted: ${many} new, 0 already stored\n`,
      );
      expect(await run('history', 'export', home.file('live'), '--url', url)).toBe(
        `${many} Events in 300 files\n`,
      );
      await monitor.stop();
      expect(await run('history', 'export', home.file('stored'), '--data', home.file('data'))).toBe(
        `${many} Events in 300 files\n`,
      );
      const one = readFileSync(home.file('live', 'a', 's7.jsonl'), 'utf8');
      expect(one === readFileSync(home.file('stored', 'a', 's7.jsonl'), 'utf8')).toBe(true);
      expect(lines(one).map((line) => (JSON.parse(line) as { seq: number }).seq)).toEqual(
        Array.from({ length: Math.ceil((total - 7) / 300) }, (_, n) => 7 + 300 * n),
      );
    },
  );
});
