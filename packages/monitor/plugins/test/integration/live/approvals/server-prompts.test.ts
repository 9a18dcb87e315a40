// Permission prompts of Codex, with a stand-in for its shared server.
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';

import { type AepEvent, createId } from '@aepkit/envelope';
import { tempDir } from '@aepkit/testkit';
import { needs, stubShortTmpdir } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';
import { WebSocketServer } from 'ws';

import { WAIT_HEADER } from '../../../../src/live/hooks/waits.js';
import { startLive } from '../../../live/support.js';

vi.setConfig({ testTimeout: 60_000 });
const PATIENT = { timeout: 30_000 };
const HELD = { headers: { [WAIT_HEADER]: '600000' } };
const CALL = { turn_id: 't1', tool_name: 'Bash', tool_input: { command: 'make' } };

async function startCodex({ hasServer = true, reviewer = 'user' } = {}) {
  needs('Unix sockets');
  stubShortTmpdir();
  const home = await tempDir();
  onTestFinished(() => home.remove());
  const live = await startLive();
  onTestFinished(() => live.close());
  vi.stubEnv('CODEX_HOME', home.path);
  const session = createId();
  const world = { status: { type: 'active', activeFlags: [] } as object, received: [] as object[] };

  const http = createServer();
  const server = new WebSocketServer({ server: http }).on('connection', (socket) => {
    socket.on('message', (data: Buffer) => {
      const message = JSON.parse(data.toString());
      world.received.push(message);
      const result = { data: [session], thread: { sessionId: session, status: world.status } };
      if (message.method !== undefined) socket.send(JSON.stringify({ id: message.id, result }));
    });
  });
  await mkdir(home.file('app-server-control'));
  const socket = home.file('app-server-control/app-server-control.sock');
  if (hasServer) await once(http.listen(socket), 'listening');
  onTestFinished(() => void http.close());
  const send = (method: string, params: object, id?: number): void => {
    const message = JSON.stringify({ id, method, params: { threadId: session, ...params } });
    for (const client of server.clients) client.send(message);
  };
  const setFlags = (...activeFlags: string[]): void =>
    send('thread/status/changed', { status: { type: 'active', activeFlags } });

  const folder = home.file('sessions');
  const transcript_path = join(folder, 'rollout-1.jsonl');
  const lines = [
    ['session_meta', { id: session }],
    ['event_msg', { type: 'task_started', turn_id: 't1' }],
    ['turn_context', { approvals_reviewer: reviewer, approval_policy: 'on-request' }],
  ].map(([type, payload]) => `${JSON.stringify({ timestamp: new Date(), type, payload })}\n`);
  await mkdir(folder);
  await writeFile(transcript_path, lines.join(''));

  const codex = await live.open('codex', 'hook', session);
  await codex.hook('UserPromptSubmit', { turn_id: 't1', prompt: 'Go.', transcript_path });
  await codex.hook('PreToolUse', { ...CALL, tool_use_id: 'exec-1' });
  const requests = async (): Promise<AepEvent[]> =>
    (await live.stored()).filter(({ type }) => type === 'attention.requested');
  return {
    ...codex,
    live,
    world,
    requests,
    send,
    setFlags,
    disconnect: () => server.clients.forEach((client) => client.terminate()),
    /** Lets the server ask, and returns the request that is stored for that. */
    async ask(params: object = {}): Promise<AepEvent> {
      const prompt = { itemId: 'exec-1', turnId: 't1', startedAtMs: Date.now() };
      setFlags('waitingOnApproval');
      const command = '/bin/bash -lc make';
      send(
        'item/commandExecution/requestApproval',
        { ...prompt, command, cwd: home.path, ...params },
        7,
      );
      return await vi.waitUntil(async () => (await requests())[0], PATIENT);
    },
  };
}

it('a hook neither asks nor waits, and the prompt of the server takes the answer', async () => {
  const codex = await startCodex();
  expect((await codex.hook('PermissionRequest', CALL, HELD)).status).toBe(202);
  expect(await codex.requests()).toEqual([]);

  const { id, data } = await codex.ask();
  expect(data).toMatchObject({
    prompt: 'Permission requested: Bash\nmake',
    respond_via: ['control'],
  });
  expect(data?.expires_at).toBeUndefined();
  const body = { decision: { option: 'allow' } };
  await codex.live.call(`POST ${codex.path}/requests/${id}/decision`, { as: 'owner', body });
  await vi.waitFor(
    () => expect(codex.world.received).toContainEqual({ id: 7, result: { decision: 'accept' } }),
    PATIENT,
  );
});

it.each([
  [`/bin/zsh -c "echo it's "'$HOME'`, "echo it's $HOME"],
  ['/tmp/mine/sh -c make', '/tmp/mine/sh -c make'],
  ['/bin/sh -c make more', '/bin/sh -c make more'],
  ["/bin/sh -c make'; rm", "/bin/sh -c make'; rm"],
])(
  'a request shows what the server would run, and not what a hook says: %s',
  async (command, shown) => {
    const codex = await startCodex();
    await codex.hook('PermissionRequest', CALL);
    expect((await codex.ask({ command })).data?.prompt).toBe(
      `Permission requested: Bash\n${shown}`,
    );
  },
);

it('an answer in the terminal closes the request', async () => {
  const codex = await startCodex();
  await codex.hook('PermissionRequest', CALL);
  const { id } = await codex.ask();
  codex.send('serverRequest/resolved', { requestId: 7 });
  expect(await codex.waitFor('attention.answered')).toMatchObject({ subject: id });
});

it('a prompt in which Yes means more is left to the terminal, until the server stops waiting', async () => {
  const codex = await startCodex();
  await codex.hook('PermissionRequest', CALL);
  const { id, data } = await codex.ask({ networkApprovalContext: { host: 'example.com' } });
  expect(data?.respond_via).toEqual(['oob']);
  codex.setFlags();
  expect(await codex.waitFor('attention.answered')).toMatchObject({ subject: id });
});

it.each([
  [{ environmentId: 'staging' }, { respond_via: ['oob'] }],
  [{ additionalPermissions: { network: { enabled: true } } }, { 'aepkit.shown_in': 'preview' }],
])("a prompt with %j can't be allowed by its command alone", async (params, expected) => {
  const codex = await startCodex();
  await codex.hook('PermissionRequest', CALL);
  expect((await codex.ask(params)).data).toMatchObject(expected);
});

it("a folder that the agent has moved to doesn't become its project", async () => {
  const codex = await startCodex();
  await codex.hook('SessionStart', { source: 'resume', cwd: '/srv/shop' });
  await codex.hook('SessionStart', { source: 'compact', cwd: '/srv/thesis' });
  await codex.hook('PermissionRequest', CALL);
  const { data } = await codex.ask({ cwd: '/srv/thesis' });
  expect(data).toMatchObject({ 'aepkit.leaves_project': true, 'aepkit.shown_in': 'preview' });
});

it('a lost connection leaves the request to the terminal, and is no answer', async () => {
  const codex = await startCodex();
  await codex.hook('PermissionRequest', CALL);
  const { id } = await codex.ask();
  codex.disconnect();
  const again = await vi.waitUntil(async () => (await codex.requests())[1], PATIENT);
  expect(again.data).toMatchObject({ respond_via: ['oob'], replaces: id });
});

it('with a status of an unknown format, the hook counts, and the doctor is told', async () => {
  const codex = await startCodex();
  codex.world.status = { type: 'pondering' };
  await codex.hook('PermissionRequest', CALL);
  expect(await codex.requests()).toMatchObject([{ data: { respond_via: ['oob'] } }]);
  expect(codex.live.host.ignored.list()).toMatchObject([{ origin: 'codex', unit: 'connection' }]);
});

it.each([
  ['auto_review', HELD, 0],
  ['user', {}, 1],
])(
  'without a server, the transcript says whether %s is a person',
  async (reviewer, held, count) => {
    const codex = await startCodex({ hasServer: false, reviewer });
    expect((await codex.hook('PermissionRequest', CALL, held)).status).toBe(202);
    expect(await codex.requests()).toHaveLength(count);
  },
);
