import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { type Monitor, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildWire, type TempDir, tempDir } from '@aepkit/testkit';
import { stubHome } from '@aepkit/testkit/system';
import { Validator } from '@seriousme/openapi-schema-validator';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';

import { receiver } from '../../monitor/notify-support.js';
import { asOwner, ndjson, post } from '../../monitor/support.js';

interface Operation {
  readonly summary: string;
  readonly security: readonly { readonly token: readonly [string] }[];
  readonly parameters: readonly {
    readonly name: string;
    readonly in: string;
    readonly schema: { readonly type: string; readonly enum?: unknown };
  }[];
  readonly requestBody?: object;
  readonly responses: Readonly<
    Record<string, { readonly content: Readonly<Record<string, object>> }>
  >;
}
interface Asked {
  readonly path?: Readonly<Record<string, string | number>>;
  readonly query?: string;
  readonly body?: Readonly<Record<string, unknown>>;
}
type Answer = Record<string, never>;

let home: TempDir;
let monitor: Monitor;
let authorization: string;
let document: { readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>> };
let operations: ReadonlyMap<string, Operation>;
const ajv = new Ajv2020({ strict: false });

beforeAll(async () => {
  home = await tempDir();
  stubHome(home.path);
  for (const name of ['AEP_STATE', 'XDG_STATE_HOME', 'XDG_DATA_HOME', 'CODEX_HOME']) {
    vi.stubEnv(name, undefined);
  }
  vi.stubEnv('CLAUDE_CONFIG_DIR', home.file('claude'));
  cpSync(
    fileURLToPath(
      new URL(
        'recordings/claude-code/transcripts',
        import.meta.resolve('@aepkit/adapters/package.json'),
      ),
    ),
    home.file('claude/projects'),
    { recursive: true },
  );
  mkdirSync(home.file('.gemini'));
  const program = {
    sources: { userConfig: home.file('config.toml') },
    hookCommand: import.meta.filename,
    main: '/usr/lib/node_modules/@aepkit/cli/bin/aep.js',
  };
  monitor = await startMonitor(
    { port: 0, data: home.file('data'), 'keep-days': 3000, 'public-url': ['http://aep.localhost'] },
    { program },
  );
  authorization = `Bearer ${(await proveOwner(ownerTokenFile(monitor.data)))?.token ?? ''}`;
  document = (await (await fetch(`${monitor.url}/api/openapi.json`)).json()) as typeof document;
  operations = new Map(
    Object.entries(document.paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => [
        `${method.toUpperCase()} ${path}`,
        operation,
      ]),
    ),
  );
  // Answers must not have members that the document does not name.
  ajv.addSchema(
    JSON.parse(JSON.stringify(document), (name, value: { readonly properties?: object } | null) =>
      name !== 'Error' && value?.properties ? { additionalProperties: false, ...value } : value,
    ) as object,
    'api',
  );
});

afterAll(async () => {
  await monitor.close();
  vi.unstubAllEnvs();
  await home.remove();
});

function send(
  name: string,
  { path = {}, query = '', body }: Asked,
  headers: Readonly<Record<string, string>> = { authorization },
): Promise<Response> {
  const [method = '', template = ''] = name.split(' ');
  const url = `${monitor.url}${template.replace(/\{(\w+)\}/g, (_, part: string) => encodeURIComponent(path[part] ?? ''))}?${query}`;
  return fetch(url, {
    method,
    headers: { origin: monitor.url, ...headers },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
}

/** Compares a value with a schema in the description of a route. */
function check(name: string, value: unknown, ...place: readonly string[]): void {
  const [method = '', path = ''] = name.split(' ');
  const pointer = [
    'paths',
    path,
    method.toLowerCase(),
    ...place,
    'content',
    'application/json',
    'schema',
  ]
    .map((part) => encodeURIComponent(part.replaceAll('/', '~1')))
    .join('/');
  const validate = ajv.getSchema(`api#/${pointer}`)!;
  expect([name, validate(value), validate.errors]).toEqual([name, true, null]);
}

/**
 * Sends a request and compares request and answer with the document. A reader without a key gets
 * the same form, but no content.
 */
async function ask(name: string, asked: Asked = {}): Promise<Answer> {
  const { responses, requestBody, security } = operations.get(name)!;
  if (requestBody !== undefined) {
    check(name, asked.body, 'requestBody');
    // No member is a list of lists.
    for (const member of Object.keys(asked.body ?? {})) {
      const { status } = await send(name, { ...asked, body: { ...asked.body, [member]: [[]] } });
      expect([name, member, status]).toEqual([name, member, 400]);
    }
  }
  const response = await send(name, asked);
  const [status, { content }] = Object.entries(responses)[0]!;
  expect([name, String(response.status), response.headers.get('content-type')]).toEqual([
    name,
    status,
    Object.keys(content)[0],
  ]);
  if (!('application/json' in content)) {
    await response.body?.cancel();
    return {};
  }
  const answer = (await response.json()) as Answer;
  check(name, answer, 'responses', status);
  if (name.startsWith('GET') && security[0]?.token[0] === 'observe') {
    const open = await send(name, asked, {});
    const text = await open.text();
    check(name, JSON.parse(text), 'responses', open.ok ? status : 'default');
    expect(text, name).not.toMatch(/code\/shop|Add a test|no rule|May I|"make"/);
  }
  return answer;
}

it('the description is valid OpenAPI', async () => {
  expect(await new Validator().validate(document)).toMatchObject({ valid: true });
});

it('each route answers as the description says', async () => {
  const asked = new Set<string>();
  const get = async (name: string, query?: string, path?: Asked['path']): Promise<Answer> => {
    asked.add(`GET /api/${name}`);
    return ask(`GET /api/${name}`, {
      ...(path && { path }),
      ...(query === undefined ? {} : { query }),
    });
  };
  const change = async (
    name: string,
    body?: Asked['body'],
    path?: Asked['path'],
  ): Promise<Answer> => {
    asked.add(name);
    return ask(name, { ...(path && { path }), ...(body && { body }) });
  };

  const start = Date.now() - 3_000_000;
  const later = new Date(start + 1_000_000).toISOString();
  const event = (seq: number, type: string, data: object, more: object = {}) =>
    buildWire({
      session: 'shop',
      seq,
      id: `e${seq}`,
      type,
      run: 'r1',
      data,
      capture: 'redacted',
      time: new Date(start + seq * 1000).toISOString(),
      ...more,
    });
  const read = { tool: { name: 'Read' }, duration_ms: 5 };
  await post(
    monitor.url,
    ndjson([
      event(0, 'session.started', { cwd: '~/code/shop' }),
      event(1, 'run.started', { prompt: 'Add a test' }),
      event(2, 'tool.completed', read),
      event(3, 'tool.completed', read),
      event(4, 'tool.completed', read),
      event(5, 'tool.failed', { tool: { name: 'Bash' }, error: { message: 'no rule' } }),
      event(7, 'attention.requested', { kind: 'permission', prompt: 'May I?' }),
      event(8, 'attention.answered', { answer: { option: 'allow' } }, { cause: 'e7' }),
      event(9, 'x.claude-code.run.usage', {
        models: [
          { model: 'claude-sonnet-4-5', requests: 1, input: 100, output: 10, cache_read: 0 },
        ],
      }),
      event(10, 'tool.completed', read, { time: later }),
      event(11, 'run.finished', {}, { time: later }),
    ]),
  );
  const session = { sessionId: 1 };
  expect((await get('sessions', 'folder=~/code')).sessions).toHaveLength(1);
  await get('sessions/{sessionId}', undefined, session);
  for (const table of ['turns', 'calls', 'requests']) {
    expect((await get(`sessions/{sessionId}/${table}`, undefined, session)).rows).not.toHaveLength(
      0,
    );
  }
  await get('sessions/{sessionId}/events/{id}', undefined, { ...session, id: 'e5' });
  await get('sessions/{sessionId}/calls/{call}', undefined, { ...session, call: 4 });
  for (const name of ['conversation', 'document', 'markdown', 'files', 'edits']) {
    await get(`sessions/{sessionId}/${name}`, undefined, session);
  }
  await get('sessions/{sessionId}/conversation/{item}/calls', undefined, {
    ...session,
    item: 'calls-1',
  });
  await get('facets');
  expect((await get('projects')).projects).toHaveLength(1);
  expect((await get('search', 'text=rule')).results).toHaveLength(1);
  for (const by of ['day', 'model', 'agent', 'project', 'branch', 'folder', 'session', 'turn']) {
    expect((await get('usage', `by=${by}`)).rows).not.toHaveLength(0);
  }
  for (const name of [
    'insights',
    'seen',
    'agents',
    'senders',
    'changes',
    'export',
    'openapi.json',
  ]) {
    await get(name);
  }

  const request = {
    session_id: 'ask',
    prompt_id: 'p',
    hook_event_name: 'PermissionRequest',
    cwd: '/',
    tool_name: 'Bash',
    tool_input: { command: 'make' },
  };
  const agent = fetch(`${monitor.url}/hooks/claude-code`, {
    method: 'POST',
    body: JSON.stringify(request),
    headers: {
      'content-type': 'application/json',
      'aep-hold': '20000',
      ...(await asOwner(monitor)),
    },
  });
  const [open] = await vi.waitFor(async () => {
    const { requests } = await get('requests');
    expect(requests).toHaveLength(1);
    return requests as unknown as [{ sessionId: number; event: string }];
  }, 20_000);
  await get('preview', `session=ask&event=${open.event}`);
  await change(
    'POST /api/sessions/{sessionId}/requests/{event}/decision',
    { decision: { option: 'allow' } },
    { sessionId: open.sessionId, event: open.event },
  );
  await agent;

  await change('PUT /api/seen', { at: Date.now() });
  await change(
    'PUT /api/sessions/{sessionId}/marks',
    { name: 'Shop', pinned: true, seenAt: Date.now() },
    session,
  );
  await change('POST /api/delete', { sessionIds: [open.sessionId] });
  await change('POST /api/senders/move', { from: 'anonymous', to: 'owner' });
  await change('POST /api/prune');
  await get('otlp-export');
  await get('uplink');
  await get('uplinks/{id}', '', { id: 'other' });

  expect((await get('transcripts', 'from=claude-code&from=codex')).agents).toMatchObject([
    { files: 5 },
    { files: 0 },
  ]);
  await change('POST /api/import', { from: ['claude-code'] });
  await get('import');
  await change('DELETE /api/import');

  const { path } = await change('POST /api/browser-keys/codes');
  const { publicKey, privateKey } = await crypto.subtle.generateKey(
    { name: 'ECDSA', namedCurve: 'P-256' },
    false,
    ['sign', 'verify'],
  );
  const base64 = (bytes: ArrayBuffer): string => Buffer.from(bytes).toString('base64');
  const { id } = await change('POST /api/browser-keys', {
    code: String(path).split('#code=')[1],
    name: 'Firefox',
    publicKey: base64(await crypto.subtle.exportKey('spki', publicKey)),
  });
  const { nonce } = await change('POST /api/browser-keys/nonces');
  const signature = base64(
    await crypto.subtle.sign(
      { name: 'ECDSA', hash: 'SHA-256' },
      privateKey,
      Buffer.from([id, nonce, monitor.url].join('\n')),
    ),
  );
  await change('POST /api/browser-keys/{id}/tokens', { nonce, signature }, { id: id! });
  expect((await get('browser-keys')).browserKeys).toHaveLength(1);
  await change('DELETE /api/browser-keys/{id}', undefined, { id: id! });

  const webhook = await receiver();
  writeFileSync(
    home.file('config.toml'),
    `notify-webhook = "${webhook.url}"\nnotify-webhook-secret = "${'s'.repeat(16)}"\nnotify-buttons = "public-url"\n`,
  );
  await change('POST /api/notifications/test');
  await change(
    'POST /api/notifications/decision',
    JSON.parse((await webhook.next()).json.buttons[0]!.body) as { token: string },
  );
  webhook.close();

  await get('setup');
  await get('setup/command');
  await change('POST /api/setup/command');
  await get('settings');
  await change('PUT /api/settings', { capture: 'redacted', autostart: false });
  for (const name of ['connect', 'disconnect']) {
    await get(`setup/agents/{agent}/${name}`, undefined, { agent: 'gemini-cli' });
    await change(`POST /api/setup/agents/{agent}/${name}`, undefined, { agent: 'gemini-cli' });
  }
  await get('setup/agents/{agent}/hide', undefined, { agent: 'claude-code' });
  await change('POST /api/setup/agents/{agent}/hide', undefined, { agent: 'claude-code' });
  await change('DELETE /api/setup/agents/{agent}/hide', undefined, { agent: 'claude-code' });
  const addOn = { agent: 'claude-code', addOn: 'status-line' };
  await get('setup/agents/{agent}/add-ons/{addOn}', undefined, addOn);
  await change('PUT /api/setup/agents/{agent}/add-ons/{addOn}', undefined, addOn);
  await change('DELETE /api/setup/agents/{agent}/add-ons/{addOn}', undefined, addOn);
  await get('limits');
  const [any] = (await get('sessions')).sessions as unknown as [{ sessionId: number }];
  await get('sessions/{sessionId}/terminal', undefined, { sessionId: any.sessionId });
  await get('sessions/{sessionId}/handoff', undefined, { sessionId: any.sessionId });
  // Its success needs tmux: see terminal.test.ts.
  const focus = 'POST /api/sessions/{sessionId}/terminal/focus';
  const refused = await send(focus, { path: { sessionId: any.sessionId } });
  check(focus, await refused.json(), 'responses', 'default');
  asked.add(focus);
  const replies = 'POST /api/sessions/{sessionId}/replies';
  await get('sessions/{sessionId}/replies', undefined, { sessionId: any.sessionId });
  // Their success needs an agent: see replies.test.ts.
  for (const name of [replies, 'DELETE /api/sessions/{sessionId}/replies/{id}']) {
    const response = await send(name, { path: { sessionId: any.sessionId, id: 'unknown-id' } });
    check(name, await response.json(), 'responses', 'default');
    asked.add(name);
  }
  await get('interrupted');
  await get('sessions/{sessionId}/actions', undefined, { sessionId: any.sessionId });
  await change('DELETE /api/interrupted');
  const end = 'POST /api/sessions/{sessionId}/end';
  check(
    end,
    await (await send(end, { path: { sessionId: 999_999 } })).json(),
    'responses',
    'default',
  );
  asked.add(end);
  await get('sessions/{sessionId}/commands', undefined, { sessionId: any.sessionId });
  // Its success needs an open turn: see steering.test.ts.
  const command = 'POST /api/sessions/{sessionId}/commands';
  const body = { command: 'stop', turn: 99 };
  const late = await send(command, { path: { sessionId: any.sessionId }, body });
  check(command, await late.json(), 'responses', 'default');
  asked.add(command);
  await change('POST /api/browser-keys/phone-codes');
  for (const path of ['storage', 'tailscale', 'push/browsers', 'setup/service']) await get(path);
  await change('DELETE /api/tailscale');
  // Their success needs a phone, or would change this machine. Their plugins test that.
  for (const name of [
    ...['GET /api/push', 'PUT /api/push', 'DELETE /api/push'],
    ...['PUT /api/tailscale', 'PUT /api/setup/service', 'DELETE /api/setup/service'],
  ]) {
    check(name, await (await send(name, {}, {})).json(), 'responses', 'default');
    asked.add(name);
  }
  await get('audit');
  await get('ignored');
  await get('connections');
  await get('notices');
  await change('DELETE /api/notices/{id}', undefined, { id: 'history-lost' });
  expect([...asked].sort()).toEqual([...operations.keys()].sort());
});

it('parameters are rejected if they are not what the description says', async () => {
  const path = { sessionId: 1, turn: 1, call: 1, item: 'x', event: 'x', id: 'x', agent: 'x' };
  for (const [name, { parameters }] of operations) {
    for (const parameter of parameters.filter(
      ({ schema }) => schema.type === 'integer' || schema.enum !== undefined,
    )) {
      const response = await send(
        name,
        parameter.in === 'path'
          ? { path: { ...path, [parameter.name]: 'x' } }
          : { path, query: `${parameter.name}=x` },
      );
      expect([name, parameter.name, response.status, await response.json()]).toMatchObject([
        name,
        parameter.name,
        400,
        {
          error: 'invalid-parameter',
          detail: expect.stringContaining(`${parameter.name} must be `) as string,
        },
      ]);
    }
  }
});
