import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import {
  createWriteStream,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

import { buildSession, buildWire, launch, type Launched, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { treeOf } from './corpus.js';
import { aepIn, bin, cleanEnv, lines, startCollector } from './support.js';

type Answer = (response: ServerResponse, request: IncomingMessage) => void;

/** Sends the given answers, one per request. The last one is repeated. */
async function fakeCollector(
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
const first = page({ 'aep-next': '3' });
/** Sends half of a page, and never ends it. */
const half: Answer = (response) => {
  response.writeHead(200, { ...HEADERS, 'content-length': String(text.length) });
  response.write(text.slice(0, text.length / 2));
};

describe('an incomplete export', () => {
  it.each<[string, readonly Answer[]]>([
    [
      'breaks off in the first page',
      [
        (response) => {
          half(response, undefined as never);
          response.socket?.end();
        },
      ],
    ],
    [
      'breaks off in a later page',
      [
        first,
        (response) => {
          half(response, undefined as never);
          response.socket?.end();
        },
      ],
    ],
    ['was cut by a proxy that corrects lengths', [page({ 'aep-count': '4' })]],
    ['ends in the middle of a line', [page({}, text.slice(0, -1))]],
    ['has no Events', [page({}, '{}\n[]\n1\n')]],
    ['has lines of another version', [page({}, text.replace('"aep":"0.1"', '"aep":"1.0"'))]],
    ['is another kind of answer', [page({ 'content-type': 'text/html' })]],
    ['has another status', [page({}, text, 206)]],
    ['does not name its end', [page({ 'aep-through': undefined })]],
    ['changes its end', [first, page({ 'aep-through': '10' })]],
    ['does not advance', [page({ 'aep-next': '0' })]],
    ['repeats a page', [first, first]],
    ['continues after its end', [page({ 'aep-next': '10' })]],
    ['has an invalid offset', [page({ 'aep-next': '1e9' })]],
    ['is an error', [page({}, '{"error":"unavailable"}', 503)]],
    ['is a redirect', [page({ location: 'http://127.0.0.1:9/' }, '', 302)]],
    [
      'does not end',
      [
        (response) => {
          response.writeHead(200, HEADERS);
          const more = (): void => {
            if (response.destroyed) return;
            if (response.write('x'.repeat(1_048_576))) setImmediate(more);
            else response.once('drain', more);
          };
          more();
        },
      ],
    ],
  ])('export fails and leaves no files if the answer %s', async (_, answers) => {
    await using home = await tempDir();
    await using fake = await fakeCollector(...answers);
    const { code, stdout, stderr } = await aepIn(home.path).run([
      'history',
      'export',
      home.file('out'),
      '--url',
      fake.url,
    ]);
    expect([code, stdout, stderr]).toEqual([
      1,
      '',
      expect.stringMatching(/^aep: [^\n]*127\.0\.0\.1[^\n]*\n$/),
    ]);
    expect(readdirSync(home.path).filter((name) => name.startsWith('out'))).toEqual([]);
    expect(fake.requests()).toBe(answers.length);
  });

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
        fake: Awaited<ReturnType<typeof fakeCollector>>;
        run: Launched;
      }> => {
        let seen = (): void => undefined;
        const second = new Promise<void>((resolve) => {
          seen = resolve;
        });
        // When it requests the second page, it has written most of the first one.
        const fake = await fakeCollector(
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
      expect(stderr).toMatch(
        /the export that an unfinished one was replacing is in \S+out\.old-01234567\./,
      );
      rmdirSync(home.file('out.old-01234567'));
      expect(readdirSync(home.path).filter((name) => name.startsWith('out'))).toEqual(left);
    },
  );

  it('a failed export with --force keeps the old one', async () => {
    await using home = await tempDir();
    await using fake = await fakeCollector(page(), first, page({ 'aep-count': '4' }));
    const aep = aepIn(home.path);
    expect((await aep.run(['history', 'export', home.file('out'), '--url', fake.url])).code).toBe(
      0,
    );
    const tree = await treeOf(home.file('out'));
    expect(
      (await aep.run(['history', 'export', home.file('out'), '--force', '--url', fake.url])).code,
    ).toBe(1);
    expect(await treeOf(home.file('out'))).toEqual(tree);
  });

  it('export fails on a full disk, and removes what it has written', async (context) => {
    await using home = await tempDir();
    const disk = home.file('disk');
    mkdirSync(disk);
    try {
      execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=256k', 'tmpfs', disk], { stdio: 'ignore' });
    } catch {
      context.skip('needs the right to mount a small tmpfs');
    }
    try {
      const events = buildSession(600, { data: { text: 'x'.repeat(500) } });
      await using fake = await fakeCollector(
        page({ 'aep-count': '600' }, events.map(({ json }) => `${json}\n`).join('')),
      );
      const { code, stderr } = await aepIn(home.path).run([
        'history',
        'export',
        `${disk}/out`,
        '--url',
        fake.url,
      ]);
      expect([code, stderr]).toEqual([
        1,
        expect.stringMatching(/^aep: cannot write the export: .*ENOSPC/),
      ]);
      expect(readdirSync(disk)).toEqual([]);
      // A mounted disk cannot be replaced by a rename.
      const mount = await aepIn(home.path).run(['history', 'export', disk, '--url', fake.url]);
      expect([mount.code, existsSync(disk)]).toEqual([1, true]);
    } finally {
      execFileSync('umount', ['-l', disk]);
      rmdirSync(disk);
    }
  });

  it('export ends without an error when its reader closes the pipe', async () => {
    await using home = await tempDir();
    const events = buildSession(20, { data: { text: 'x'.repeat(50_000) } });
    await using fake = await fakeCollector(
      page({ 'aep-count': '20' }, events.map(({ json }) => `${json}\n`).join('')),
    );
    const run = aepIn(home.path).start(['history', 'export', '--url', fake.url]);
    await run.output(/\n/);
    run.child.stdout?.destroy();
    expect(await run.exit).toMatchObject({ code: 0, stderr: '' });
  });
});

describe('an incomplete import', () => {
  it(
    'repeating a killed import stores each Event once and in order',
    { timeout: 120_000 },
    async () => {
      await using home = await tempDir();
      const aep = aepIn(home.path);
      const { url, process } = await startCollector(aep, ['--data', home.file('data')]);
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
      const again = await aep.run(['history', 'import', home.file('logs'), '--json', '--url', url]);
      const receipt = JSON.parse(again.stdout) as {
        accepted: number;
        new: number;
        duplicates: number;
      };
      expect([again.code, receipt.accepted]).toEqual([0, 2500]);
      expect(receipt.duplicates).toBeGreaterThan(0);
      expect((await aep.run(['history', 'export', home.file('out'), '--url', url])).code).toBe(0);
      expect(readFileSync(home.file('out', 'a1', 's.jsonl'), 'utf8') === events).toBe(true);
      await process.stop();
    },
  );

  it('import explains if the other side is not a collector', async () => {
    await using home = await tempDir();
    const input = `${buildWire().json}\n`;
    for (const [status, reason] of [
      [404, 'does not accept imports'],
      [200, 'unexpected-response'],
      [401, 'unauthorized'],
    ] as const) {
      await using fake = await fakeCollector((response) => response.writeHead(status).end('{}'));
      const { code, stderr } = await aepIn(home.path).run(
        ['history', 'import', '-', '--url', fake.url],
        {
          input,
        },
      );
      expect([code, stderr]).toEqual([1, expect.stringContaining(reason)]);
    }
    await using odd = await fakeCollector((response) =>
      response.writeHead(202, { 'aep-duplicates': '-5e999' }).end('not JSON'),
    );
    const { code, stderr } = await aepIn(home.path).run(
      ['history', 'import', '-', '--url', odd.url],
      {
        input,
      },
    );
    expect([code, stderr]).toEqual([0, '1 Event accepted: 1 new, 0 already stored\n']);
  });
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
      const { url, process: collector } = await startCollector(aep, ['--data', home.file('data')]);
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
      await collector.stop();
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
