import { once } from 'node:events';
import { lstat, mkdir, readdir, writeFile } from 'node:fs/promises';
import { type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { inspect } from 'node:util';
import { gzipSync } from 'node:zlib';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildWire, tempDir } from '@aepkit/testkit';
import { needs, stubHome } from '@aepkit/testkit/system';
import { afterAll, expect, it, vi } from 'vitest';

import { ndjson, post } from '../../monitor/support.js';

// These tests attack every route in the description of the API, so they also cover routes that are
// added later.

interface Operation {
  readonly parameters: readonly {
    readonly name: string;
    readonly schema: {
      readonly enum?: readonly string[];
      readonly items?: { readonly enum?: readonly string[] };
    };
  }[];
}

const PRIVATE = 'privatewords';
const HOSTILE = [
  '__proto__',
  'constructor',
  '../../owner-token',
  'a\r\nx-injected: 1',
  '(a+)+$"\'*\\',
];

const home = await tempDir();
stubHome(home.path);
for (const name of [
  'AEP_STATE',
  'XDG_STATE_HOME',
  'XDG_DATA_HOME',
  'CODEX_HOME',
  'CLAUDE_CONFIG_DIR',
]) {
  vi.stubEnv(name, undefined);
}
await mkdir(home.file('page'), { mode: 0o700 });
await writeFile(home.file('page/index.html'), '<html></html>', { mode: 0o600 });
const logged = vi.fn();
const monitor = await startMonitor(
  {
    port: 0,
    'local-read': 'metadata',
    data: home.file('data'),
    capture: 'full',
    'max-body-bytes': 100_000,
  },
  { logger: { debug: logged, info: logged, warn: logged, error: logged }, page: home.file('page') },
);
const key = (await proveOwner(ownerTokenFile(monitor.data)))?.token ?? '';
const owner = { authorization: `Bearer ${key}` };
afterAll(async () => {
  await monitor.close();
  vi.unstubAllEnvs();
  await home.remove();
});

const { paths } = JSON.parse((await send('GET /api/openapi.json')).body) as {
  paths: Record<string, Record<string, Operation>>;
};
const operations = Object.entries(paths).flatMap(([path, methods]) =>
  Object.entries(methods).map(([method, { parameters }]) => ({
    route: `${method.toUpperCase()} ${path}`,
    parameters,
  })),
);
const OTHER_ROUTES = [
  'GET /',
  'GET /assets/{name}',
  'GET /events',
  'POST /events',
  'GET /stream',
  'GET /socket',
  'POST /hooks/{agent}',
  'POST /api/import/events',
  'GET /livez',
  'GET /readyz',
  'GET /metrics',
  'POST /reload',
];
const routes = [...operations.map(({ route }) => route), ...OTHER_ROUTES];
/** Each GET of the API, also with each value of its choices. */
const reads = operations
  .filter(({ route }) => route.startsWith('GET'))
  .flatMap(({ route, parameters }) => [
    route,
    ...parameters.flatMap(({ name, schema }) =>
      (schema.enum ?? schema.items?.enum ?? []).map((value) => `${route}?${name}=${value}`),
    ),
  ]);

/** Parameters in the path are 1. Streams are not read. */
async function send(route: string, headers: OutgoingHttpHeaders = {}, body?: string | Buffer) {
  const [method, path] = route.replaceAll(/\{\w+\}/g, '1').split(' ');
  const sent = request(monitor.url, {
    method,
    path,
    agent: false,
    headers: { 'aep-version': '0.1', 'content-type': 'application/json', ...headers },
  });
  const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage];
  const content =
    response.headers['content-type']?.includes('event-stream') === true ? '' : await text(response);
  response.destroy();
  return { status: response.statusCode, headers: response.headers, body: content };
}

/** Reports a turn in which all content is private, and everything has this name. */
async function reportTurn(name: string): Promise<void> {
  const content = {
    cwd: `/${PRIVATE}`,
    prompt: PRIVATE,
    tool_input: { command: PRIVATE },
    tool_response: PRIVATE,
    error: PRIVATE,
    last_assistant_message: PRIVATE,
  };
  for (const hook of [
    'SessionStart',
    'UserPromptSubmit',
    'PreToolUse',
    'PostToolUseFailure',
    'Stop',
    'PermissionRequest',
  ]) {
    const { status } = await send(
      'POST /hooks/claude-code',
      {},
      JSON.stringify({
        hook_event_name: hook,
        session_id: name,
        tool_name: name,
        tool_use_id: name,
        model: name,
        ...content,
      }),
    );
    expect(status, `${hook} ${name}`).toBeLessThan(500);
  }
}

it.each([
  ['a page whose name leads to this machine', { host: 'evil.example' }, 421],
  ['a page on another port', { origin: 'http://127.0.0.1:1' }, 403],
  ['a sandboxed frame', { origin: 'null' }, 403],
  [
    'a script tag of another site',
    { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'script' },
    403,
  ],
])('every route rejects %s', async (_, headers, expected) => {
  for (const route of routes) {
    const response = await send(route, { ...headers, ...owner });
    expect([route, response.status, response.headers['access-control-allow-origin']]).toEqual([
      route,
      expected,
      undefined,
    ]);
  }
});

it('no route shows content to another user of the machine', async () => {
  await reportTurn('Bash');
  await expect
    .poll(async () => (await send('GET /api/requests', owner)).body, { timeout: 30_000 })
    .toContain(PRIVATE);
  for (const route of reads) expect((await send(route)).body, route).not.toContain(PRIVATE);
});

it('hostile names in Events, paths and queries break no route and reach no file, header or prototype', async () => {
  const before = [Object, Object.prototype].map((each) => Object.getOwnPropertyNames(each));
  const attacks = [...reads];
  for (const name of HOSTILE) {
    await reportTurn(name);
    await post(
      monitor.url,
      ndjson([
        buildWire({
          agent: name,
          session: name,
          run: name,
          time: new Date().toISOString(),
          data: { tool: { name } },
        }),
      ]),
    );
    const value = encodeURIComponent(name);
    attacks.push(
      ...routes
        .filter((route) => route.includes('{'))
        .map((route) => route.replace(/\{\w+\}(?!.*\{)/, value)),
    );
    attacks.push(
      ...['text', 'tool', 'folder', 'place', 'outcome'].map(
        (parameter) => `GET /api/search?${parameter}=${value}&text=a`,
      ),
    );
  }
  for (const attack of attacks) {
    const { status, headers, body } = await send(attack, owner);
    expect([
      attack,
      status === 500,
      headers['x-injected'],
      body.includes(key),
      body.includes('[native code]'),
    ]).toEqual([attack, false, undefined, false, false]);
  }
  expect([Object, Object.prototype].map((each) => Object.getOwnPropertyNames(each))).toEqual(
    before,
  );
});

it.each(['/events', '/hooks/claude-code', '/api/import/events'])(
  'POST %s rejects a small body that inflates beyond the limit',
  async (path) => {
    expect(
      (
        await send(
          `POST ${path}`,
          { 'content-encoding': 'gzip' },
          gzipSync(Buffer.alloc(5_000_000, ' ')),
        )
      ).status,
    ).toBe(413);
  },
);

it('the log has no token and no content, even at the level debug', async () => {
  for (const route of routes) {
    await send(`${route}?access_token=${key}`, { authorization: `Bearer ${key}x` });
  }
  for (const path of ['/events', '/hooks/claude-code']) {
    await send(`POST ${path}`, {}, `{"prompt":${PRIVATE}}`);
  }
  expect(logged).toHaveBeenCalled();
  for (const secret of [key, PRIVATE.slice(0, 8)]) {
    expect(inspect(logged.mock.calls, { depth: 9, maxArrayLength: null })).not.toContain(secret);
  }
});

it('other users can open none of the files and folders that the monitor creates', async () => {
  needs('file modes');
  for (const name of await readdir(home.path, { recursive: true })) {
    // A temporary file may be gone by now.
    const stats = await lstat(join(home.path, name)).catch(() => undefined);
    if (stats !== undefined && !stats.isSocket()) {
      expect([name, stats.mode & 0o077]).toEqual([name, 0]);
    }
  }
});
