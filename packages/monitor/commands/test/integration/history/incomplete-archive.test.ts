import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, rmdirSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

import { buildSession, buildWire, tempDir } from '@aepkit/testkit';
import { treeOf } from '@aepkit/testkit/commands';
import { describe, expect, it } from 'vitest';

import { aepIn } from '../../support.js';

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
    ['ends in the middle of a line', [page({}, text.slice(0, -2))]],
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
    await using fake = await fakeMonitor(...answers);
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

  it('a failed export with --force keeps the old one', async () => {
    await using home = await tempDir();
    await using fake = await fakeMonitor(page(), first, page({ 'aep-count': '4' }));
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
      await using fake = await fakeMonitor(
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
        expect.stringMatching(/^aep: couldn't write the export: .*ENOSPC/),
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
});

describe('an incomplete import', () => {
  it('import explains if the other side is not a monitor', async () => {
    await using home = await tempDir();
    const input = `${buildWire().json}\n`;
    for (const [status, reason] of [
      [404, 'does not accept imports'],
      [200, 'unexpected-response'],
      [401, 'unauthorized'],
    ] as const) {
      await using fake = await fakeMonitor((response) => response.writeHead(status).end('{}'));
      const { code, stderr } = await aepIn(home.path).run(
        ['history', 'import', '-', '--url', fake.url],
        {
          input,
        },
      );
      expect([code, stderr]).toEqual([1, expect.stringContaining(reason)]);
    }
    await using odd = await fakeMonitor((response) =>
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
