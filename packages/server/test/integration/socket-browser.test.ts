import { fileURLToPath } from 'node:url';

import { connect } from '@aepkit/client';
import { buildWire, launchNode, reservePort, tempDir } from '@aepkit/testkit';
import { hasChromium, launchBrowser, NO_CHROMIUM, openBlankPage } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { build } from 'esbuild';
import { describe, expect, it } from 'vitest';

const TOKEN = 'a-token-of-the-test-0123456789abcdef';
const PROGRAM = fileURLToPath(new URL('../socket-server-program.mjs', import.meta.url));

/**
 * Runs in the page: follows a session while the endpoint restarts, and sends a message after the
 * first half.
 */
const PAGE = `
  import { connect } from '@aepkit/client';
  export async function main({ url, token, half, all, marker }) {
    const client = connect(url, { token, role: 'both', identity: { agent: 'page' }, minBackoffMs: 700, maxBackoffMs: 1_000 });
    const ids = [];
    const others = [];
    for await (const item of client.subscribe({ filter: { agent: 'a1' }, from: 'all' }).items()) {
      if (item.type === 'event') ids.push(item.event.id);
      else if (item.type !== 'closed') others.push(item.type === 'open' ? item.resume : item);
      if (item.type === 'event' && ids.length === half) await client.send([marker]);
      if (ids.length === all) break;
    }
    await client.close();
    return { ids, others };
  }
`;

async function bundle(): Promise<string> {
  const { outputFiles, metafile } = await build({
    stdin: { contents: PAGE, resolveDir: import.meta.dirname },
    alias: {
      '@aepkit/client': fileURLToPath(new URL('../../../client/src/index.ts', import.meta.url)),
    },
    bundle: true,
    format: 'esm',
    platform: 'browser',
    metafile: true,
    write: false,
    logLevel: 'silent',
  });
  expect(
    Object.values(metafile.outputs).flatMap((output) =>
      output.imports.filter((found) => found.external),
    ),
  ).toEqual([]);
  return outputFiles[0]!.text;
}

describe('client entry', () => {
  it('client entry can be bundled for browsers without Node modules and without ws', async () => {
    expect(await bundle()).not.toContain('Sec-WebSocket-Key');
  });

  it('client in a browser page resumes after the server was killed and restarted', async () => {
    skipUnless(hasChromium, NO_CHROMIUM);
    await using folder = await tempDir();
    await using browser = await launchBrowser();
    const page = await openBlankPage(browser);
    const start = async (port: number) => {
      const server = launchNode(PROGRAM, { args: [folder.path, String(port), page.origin] });
      const [, listening] = await server.output(/^listening ([0-9]+)$/m);
      return { server, port: Number(listening) };
    };
    let { server, port } = await start(await reservePort());
    const url = `ws://127.0.0.1:${String(port)}/socket`;
    const emitter = connect(url, {
      token: TOKEN,
      role: 'emitter',
      identity: { agent: 'a1' },
      minBackoffMs: 20,
      maxBackoffMs: 50,
      maxAttempts: Infinity,
    });
    const watcher = connect(url, { token: TOKEN });
    const events = (first: number, count: number) =>
      Array.from({ length: count }, (_, index) =>
        buildWire({ seq: first + index, id: `e-${String(first + index)}`, severity: 'notice' }),
      );
    const marker = buildWire({
      agent: 'page',
      source: 'x:page',
      session: 'page',
      seq: 0,
      id: 'halfway',
    });

    const halfway = watcher.subscribe({ filter: { agent: 'page' } });
    await halfway.opened;
    const context = { url, token: TOKEN, half: 30, all: 60, marker: marker.event };
    const result = page.run(await bundle(), context);
    try {
      await emitter.send(events(0, 30));
      for await (const item of halfway.items()) if (item.type === 'event') break;
      await server.stop('SIGKILL');
      ({ server, port } = await start(port));
      await emitter.send(events(30, 30));
      expect(await result).toEqual({
        ids: events(0, 60).map(({ event: { id } }) => id),
        others: ['all', 'all'],
      });
    } finally {
      await Promise.all([emitter.close(), watcher.close()]);
      await server.stop('SIGKILL');
    }
  });
});
