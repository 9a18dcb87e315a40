// The kit on every runtime that the README names, installed from its tarballs.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { join } from 'node:path';

import { connect } from '@aepkit/client';
import { createDispatcher } from '@aepkit/client/control';
import { checkEndpoint } from '@aepkit/conformance/endpoint';
import { createServer, type ServerOptions } from '@aepkit/server';
import { launch, type Launched, reservePort } from '@aepkit/testkit';
import { needsCurl } from '@aepkit/testkit/system';
import semver from 'semver';
import { afterAll, beforeAll, describe, expect, inject, it, vi } from 'vitest';

import { projectFolder } from '../src/lab-paths.js';
import { RECIPES } from '../src/recipes.js';
import { matrixFolder, prepareRuntimes, runtimeCommands } from '../src/runtimes.js';
import { tryOn } from '../src/try.js';
import { startRecipe } from '../src/try-recipe.js';
import { readOpening } from '../src/walkthrough.js';
import { readReadme, ROOT, specifier } from '../src/workspace.js';
import { follow } from './terminal.js';

const lab = inject('lab');
const nodes = inject('nodes');
const core = inject('packages').filter(({ manifest }) =>
  semver.intersects(manifest.engines?.node ?? '*', '20.x'),
);
/** QUIC limits its UDP socket's send queue, whose size Deno doesn't report. */
const portable = core.filter(({ name }) => name !== '@aepkit/quic');
const { Bun, Deno, workerd } = runtimeCommands(lab);

const MATRIX = [
  ...[nodes[0]!, nodes.at(-1)!].map(({ major, path }) => ({
    name: `Node ${major}`,
    command: [path, 'node.mjs'],
    hasSocket: true,
  })),
  { name: 'Bun', command: [...Bun, 'native.mjs'], hasSocket: false },
  { name: 'Deno', command: [...Deno, 'native.mjs'], hasSocket: false },
  {
    name: 'workerd',
    command: [...workerd, 'worker.capnp', '--socket-addr=http=127.0.0.1:PORT'],
    hasSocket: false,
  },
  { name: 'an esbuild bundle', command: [process.execPath, 'bundles/node.mjs'], hasSocket: false },
];

const token = 'a-token-for-the-runtimes';
/** The agent and the name of each session that has ended at one of the two servers below. */
const ended = new Set<unknown>();
const dispatcher = createDispatcher({ source: 'aep://host/agent/kim', agent: 'kim' });
const recordEnd: ServerOptions['onEvent'] = (event) => {
  if (event.type === 'session.ended') ended.add(event.agent).add(event.session);
};
const onEvent: ServerOptions['onEvent'] = async (event) => {
  recordEnd(event);
  if (event.type !== 'attention.requested') return;
  await using client = connect(withSocket, { token });
  const answer = dispatcher.respond(event, { option: 'allow' }).wire;
  await vi.waitUntil(async () => (await client.command(answer)).type === 'sent', 10_000);
};
const full = createServer({ token, onEvent });
// Nobody can answer there, and trying would hold up the session's later Events.
const plain = createServer({ token, onEvent: recordEnd });
const withSocket = await full.listen(0);
const plainPort = await reservePort();
const plainServer = createHttpServer(plain.handle).listen(plainPort, '127.0.0.1');
const withoutSocket = `http://127.0.0.1:${plainPort}`;
await once(plainServer, 'listening');

needsCurl();
beforeAll(() => prepareRuntimes(lab), 600_000);
afterAll(async () => {
  await Promise.all([full.close(), plain.close()]);
  plainServer.close();
});

it("the README's claim about runtimes is this matrix", () => {
  const readme = readFileSync(join(ROOT, 'README.md'), 'utf8').replaceAll('\n', ' ');
  const claim = /\[([^\]]+)\]\(docs\/reference\/compatibility.md#runtimes\)/.exec(readme)?.[1];
  expect(claim?.split(/,? and as |, | and /)).toEqual(MATRIX.map(({ name }) => name));
});

it.each(core)('$name is compiled against the built-ins of Node 20', ({ folder }) => {
  expect(readFileSync(join(folder, 'tsconfig.build.json'), 'utf8')).toMatch(
    /tsconfig\.(?:node20|browser)\.json/,
  );
});

describe.each(MATRIX)('$name', ({ name, command: [program, ...args], hasSocket }) => {
  if (program === undefined) {
    it.skip(`${name} doesn't start on this machine. On Linux, install libatomic`);
    return;
  }
  let app: Launched;
  let origin: string;

  async function call(client: string, options = {}): Promise<string> {
    const query = new URLSearchParams({ url: withSocket, token, agent: 'job', ...options });
    return (await fetch(`${origin}/${client}?${query.toString()}`)).text();
  }

  beforeAll(async () => {
    const PORT = String(await reservePort());
    origin = `http://127.0.0.1:${PORT}`;
    app = launch(program, {
      args: args.map((each = '') => each.replace('PORT', PORT)),
      cwd: matrixFolder(lab),
      env: { PORT, AEP_URL: withSocket, AEP_TOKEN: token, HOME: lab },
    });
    await Promise.race([
      vi.waitFor(() => fetch(origin), 60_000),
      app.exit.then(({ stderr }) => expect.fail(stderr)),
    ]);
  });
  afterAll(() => app.stop('SIGKILL'));

  it('the server passes every conformance check that applies', async () => {
    const results = await Array.fromAsync(checkEndpoint({ url: `${origin}/aep`, token }));
    expect(results.filter(({ result }) => result === 'failed')).toEqual([]);
    const passed = results.filter(({ result }) => result === 'passed');
    expect(passed.length).toBeGreaterThanOrEqual(hasSocket ? 28 : 20);
  });

  it.each([
    ['with', withSocket, 'socket'],
    ['without', withoutSocket, 'stream'],
  ])(
    'observe() reports to a server %s a socket, and a consumer reads it',
    async (_, url, reader) => {
      const agent = crypto.randomUUID();
      expect(await call('observe', { url, agent })).toBe('stop');
      await expect.poll(() => ended.has(agent)).toBe(true);
      expect(await call(reader, { url, agent })).toBe('session.started');
    },
  );

  it('one emitter serves many requests, in turn and at once', async () => {
    for (const length of [1, 1, 30]) {
      const sessions = await Promise.all(Array.from({ length }, () => call('emit')));
      await expect.poll(() => sessions.filter((session) => !ended.has(session))).toEqual([]);
    }
  });

  it('ask() gets its answer over a socket, and fails without one', async () => {
    expect(await call('ask')).toBe('allow');
    expect(await call('ask', { url: withoutSocket })).toBe('cannot-ask');
  });

  it('a wrong token is a warning for observe(), and an error for a consumer', async () => {
    const wrong = { agent: 'stranger', token: 'not-the-token-of-this-server' };
    expect(await call('observe', wrong)).toBe('stop');
    await app.output(/aepkit: stranger: .*401/);
    expect(await call('socket', wrong)).toBe('unauthorized');
  });
});

describe.each(Object.entries({ Bun, Deno }))('%s', (_name, runtime) => {
  it.each(portable)('$name works if it is installed alone', async (each) => {
    const [node = '', ...flags] = runtime;
    const tried = await tryOn(lab, each, { node, flags });
    expect(Object.keys(tried.entries)).toEqual(
      each.entries.map((entry) => specifier(each.name, entry)),
    );
    expect(tried.result).toEqual(tried.expected);

    const opening = readOpening(readReadme(each));
    if (opening !== undefined) await follow(opening, projectFolder(lab, each), runtime);
  });

  it.each([...RECIPES.keys()])('the recipe %s takes an Event, and streams it', async (name) => {
    await using server = await startRecipe(lab, name, runtime);
    expect(await server.send()).toBe(202);
    expect(await server.read()).toContain('Hello');
  });
});
