import type { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { connect, type SocketClient } from '@aepkit/client';
import { createDispatcher, type Dispatcher } from '@aepkit/client/control';
import type { AepEvent } from '@aepkit/envelope';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { checkEmission, StreamValidator, validatePayload } from '@aepkit/taxonomy';
import {
  launch,
  type Launched,
  launchNode,
  reservePort,
  type TempDir,
  tempDir,
} from '@aepkit/testkit';
import { cleanEnv } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

import { storedEvents } from '../hook-support.js';
import { type Aep, aepIn, fakeMonitor, startMonitor } from '../support.js';

const CALL = { prompt_id: 'p', tool_name: 'Bash', tool_input: { command: 'rm -rf build' } };
const asks = (session_id: string): object => ({
  ...CALL,
  session_id,
  turn_id: 'p',
  hook_event_name: 'PermissionRequest',
  cwd: '/',
});
const requests = (session_id: string): object => ({
  ...CALL,
  session_id,
  hook_event_name: 'PreToolUse',
  tool_use_id: 't1',
});

/** Connection of the owner, who sees every Event and answers requests. */
interface Desk extends AsyncDisposable {
  readonly dispatcher: Dispatcher;
  readonly client: SocketClient;
  readonly events: AepEvent[];
  /** Returns the first Event that matches. Waits if there is none yet. */
  event(fits: (event: AepEvent) => boolean): Promise<AepEvent>;
  answer(request: AepEvent, answer: Readonly<Record<string, string>>): Promise<unknown>;
}

async function deskOf(data: string, url: string): Promise<Desk> {
  const owner = await proveOwner(ownerTokenFile(data));
  if (owner === undefined) throw new Error('no owner token');
  const client = connect(url, { token: owner.token, role: 'both', identity: { agent: 'desk' } });
  const dispatcher = createDispatcher({ source: 'aep://test/agent/desk', agent: 'desk' });
  const events: AepEvent[] = [];
  const waiting = new Set<() => void>();
  const subscription = client.subscribe({ from: 'all' });
  const over = (async () => {
    for await (const item of subscription.items()) {
      if (item.type !== 'event') continue;
      dispatcher.observe(item.event);
      events.push(item.event);
      for (const look of [...waiting]) look();
    }
  })();
  await subscription.opened;
  return {
    dispatcher,
    client,
    events,
    event: (fits) =>
      new Promise((resolve) => {
        const look = (): void => {
          const found = events.find(fits);
          if (found === undefined) return;
          waiting.delete(look);
          resolve(found);
        };
        waiting.add(look);
        look();
      }),
    async answer(request, answer) {
      const { wire, outcome, id } = dispatcher.respond(request, answer);
      const receipt = await client.command(wire);
      if (receipt.type === 'rejected') dispatcher.refused({ cause: id, code: receipt.code });
      return await outcome;
    },
    async [Symbol.asyncDispose]() {
      await client.close();
      await over;
    },
  };
}

interface Bench extends AsyncDisposable {
  readonly aep: Aep;
  readonly home: TempDir;
  readonly monitor: { readonly url: string; readonly process: Launched };
  readonly desk: Desk;
  /** Starts the hook command with a call. */
  hook(
    agent: string,
    payload: object,
    args?: readonly string[],
    env?: Readonly<Record<string, string>>,
  ): Launched;
}

/** @param args flags of the monitor */
async function bench(args: readonly string[] = []): Promise<Bench> {
  const home = await tempDir();
  const aep = aepIn(home.path);
  const monitor = await startMonitor(aep, ['--data', home.file('data'), ...args]);
  const desk = await deskOf(home.file('data'), monitor.url);
  return {
    aep,
    home,
    monitor,
    desk,
    hook: (agent, payload, args = ['--hold', '60'], more = {}) =>
      launchNode(fileURLToPath(new URL('../../bin/aep.js', import.meta.url)), {
        args: ['hook', agent, ...args],
        input: JSON.stringify(payload),
        env: cleanEnv(home.path, { AEP_URL: monitor.url, AEP_HOOK_TIMEOUT_MS: '20000', ...more }),
      }),
    async [Symbol.asyncDispose]() {
      await desk[Symbol.asyncDispose]();
      await monitor.process.stop();
      await home[Symbol.asyncDispose]();
    },
  };
}

/** Returns the requests of one session. */
const requestOf = (desk: Desk, session: string): Promise<AepEvent> =>
  desk.event((event) => event.type === 'attention.requested' && event.session === session);
const of = (desk: Desk, session: string): AepEvent[] =>
  desk.events.filter((event) => event.session === session);

const reply = (behavior: string, message?: string) => ({
  hookSpecificOutput: {
    hookEventName: 'PermissionRequest',
    decision: { behavior, ...(message === undefined ? {} : { message }) },
  },
});
const mine = (events: readonly AepEvent[]) =>
  events.filter(({ type }) => /^(attention|control)\./.test(type));

describe('a permission prompt that waits for an answer', { timeout: 60_000 }, () => {
  let shared: Bench;
  beforeAll(async () => {
    shared = await bench(['--hold', 'qwen-code=1']);
  });
  afterAll(() => shared[Symbol.asyncDispose]());

  it.each(['claude-code', 'codex'])(
    'a permission prompt of %s gets the answer of a command [C-007, C-017, C-044, C-051, C-058, C-060, C-061]',
    async (agent) => {
      const { desk, hook } = shared;
      const held = hook(agent, asks(agent));
      const request = await requestOf(desk, agent);
      expect(request).toMatchObject({
        severity: 'notice',
        data: {
          kind: 'permission',
          options: [{ id: 'allow' }, { id: 'deny' }],
          respond_via: ['control'],
        },
      });
      expect(await desk.client.roster()).toContainEqual(
        expect.objectContaining({
          session: agent,
          agent,
          control: {
            accepts: expect.arrayContaining(['control.attention.respond']) as unknown,
            ack_window_ms: 10_000,
          },
        }),
      );
      expect(await desk.answer(request, { option: 'always' })).toMatchObject({
        type: 'rejected',
        reason: 'invalid',
      });
      expect(await desk.answer(request, { option: 'allow' })).toMatchObject({ type: 'accepted' });
      const { code, stdout, stderr } = await held.exit;
      expect([code, JSON.parse(stdout), stderr]).toEqual([0, reply('allow'), '']);
      await hook(agent, { ...asks(agent), hook_event_name: 'PostToolUse' }, []).exit;
      await desk.event(({ type, session }) => type === 'attention.resolved' && session === agent);
      const [, , , command, ack, answered, resolved] = mine(of(desk, agent));
      expect(mine(of(desk, agent)).map(({ type }) => type)).toEqual([
        'attention.requested',
        'control.attention.respond',
        'control.rejected',
        'control.attention.respond',
        'control.accepted',
        'attention.answered',
        'attention.resolved',
      ]);
      expect(ack).toMatchObject({ cause: command?.id, agent, source: request.source });
      expect(answered).toMatchObject({
        subject: request.id,
        cause: command?.id,
        data: { answer: { option: 'allow' }, by: 'desk', via: 'control' },
      });
      expect(resolved).toMatchObject({
        subject: request.id,
        cause: answered?.id,
        data: { resolution: 'answered' },
      });
      const seqs = of(desk, agent).flatMap(({ seq }) => (seq === undefined ? [] : [seq]));
      expect(seqs).toEqual(seqs.map((_, at) => at));
      const validator = new StreamValidator();
      expect(
        of(desk, agent)
          .flatMap((event) => [
            ...validatePayload(event),
            ...checkEmission(event),
            ...validator.push(event),
          ])
          .filter(({ severity }) => severity === 'error'),
      ).toEqual([]);
    },
  );

  it('a permission prompt also gets its answer if the environment of the agent limits the capture level', async () => {
    const { desk, hook } = shared;
    const held = hook('claude-code', asks('here'), ['--hold=60'], { AEP_CAPTURE: 'metadata' });
    const request = await requestOf(desk, 'here');
    expect([request.capture, JSON.stringify(request).includes('rm -rf')]).toEqual([
      'metadata',
      false,
    ]);
    expect(await desk.answer(request, { option: 'deny', text: 'not on a Friday' })).toMatchObject({
      type: 'accepted',
    });
    const { code, stdout } = await held.exit;
    expect([code, JSON.parse(stdout)]).toEqual([0, reply('deny', 'not on a Friday')]);
  });

  it('a permission prompt of a subagent gets its answer within the time of --hold-subagents', async () => {
    const { desk, hook } = shared;
    const held = hook('claude-code', { ...asks('subagent'), agent_id: 'a1' }, [
      '--hold',
      '3600',
      '--hold-subagents',
      '60',
    ]);
    const request = await requestOf(desk, 'subagent');
    expect(
      Date.parse(request.data?.expires_at as string) - Date.parse(request.time),
    ).toBeLessThanOrEqual(60_000);
    expect(await desk.answer(request, { option: 'allow' })).toMatchObject({ type: 'accepted' });
    expect(JSON.parse((await held.exit).stdout)).toEqual(reply('allow'));
  });

  it('a permission prompt expires without output of the hook, so that the agent asks in its terminal', async () => {
    const { desk, hook } = shared;
    const { code, stdout, stderr } = await hook('qwen-code', asks('late')).exit;
    expect([code, stdout, stderr]).toEqual([0, '', '']);
    const request = await requestOf(desk, 'late');
    expect(
      await desk.event(({ type, session }) => type === 'attention.timeout' && session === 'late'),
    ).toMatchObject({ subject: request.id, cause: request.id });
  });

  it('a permission prompt counts as answered in the terminal when the agent ends the hook', async () => {
    const { desk, hook } = shared;
    const held = hook('claude-code', asks('killed'));
    const request = await requestOf(desk, 'killed');
    await held.stop('SIGKILL');
    expect(
      await desk.event(
        ({ type, subject }) => type === 'attention.answered' && subject === request.id,
      ),
    ).toMatchObject({ data: { answer: {}, via: 'oob' } });
    expect(await desk.answer(request, { option: 'allow' })).toMatchObject({
      type: 'rejected',
      reason: 'invalid',
    });
  });

  it('a permission prompt waits in a hook that the launcher has started, and ends with the shell around it', async () => {
    needs('sh');
    const { desk, home } = shared;
    // The monitor has written the launcher.
    const command = `sh ${home.file('data/hook/launch')} claude-code --hold 60 2>/dev/null || cat >/dev/null`;
    const start = (session: string): Launched =>
      launch('/bin/sh', {
        args: ['-c', command],
        input: JSON.stringify(asks(session)),
        env: cleanEnv(home.path),
      });
    const answered = start('launcher');
    expect(await desk.answer(await requestOf(desk, 'launcher'), { option: 'allow' })).toMatchObject(
      { type: 'accepted' },
    );
    expect(JSON.parse((await answered.exit).stdout)).toEqual(reply('allow'));
    const killed = start('shell');
    await requestOf(desk, 'shell');
    // Resolves when the hook has also closed its output.
    expect(await killed.stop('SIGKILL')).toMatchObject({ stdout: '' });
  });

  it('a sender without a token cannot answer a permission prompt, and gets an error [C-026, C-036]', async () => {
    const { desk, hook, monitor } = shared;
    const held = hook('claude-code', asks('auth'));
    const request = await requestOf(desk, 'auth');
    const stranger = connect(monitor.url, { role: 'both', identity: { agent: 'stranger' } });
    const { wire } = desk.dispatcher.respond(request, { option: 'allow' });
    expect(await stranger.command(wire)).toMatchObject({ type: 'rejected', code: 'unauthorized' });
    await stranger.close();
    expect(await desk.answer(request, { option: 'deny' })).toMatchObject({ type: 'accepted' });
    expect(JSON.parse((await held.exit).stdout)).toEqual(reply('deny'));
    expect(
      of(desk, 'auth').filter(({ type }) => type === 'control.attention.respond'),
    ).toHaveLength(1);
  });

  it.each([
    ['the hook does not ask for it', 'claude-code', asks('plain'), [], {}, ['oob']],
    [
      'nobody sits at the terminal',
      'claude-code',
      asks('print'),
      ['--hold', '60'],
      { CLAUDE_CODE_ENTRYPOINT: 'sdk-cli' },
      ['oob'],
    ],
    [
      'a subagent asks, and the user has not chosen that',
      'claude-code',
      { ...asks('unchosen'), agent_id: 'a1' },
      ['--hold', '3600'],
      {},
      ['oob'],
    ],
    ['the call asks nothing', 'claude-code', requests('tool'), ['--hold', '60'], {}, undefined],
  ])(
    'a permission prompt does not wait if %s: the hook ends immediately',
    async (_, agent, payload, args, env: Readonly<Record<string, string>>, respondVia) => {
      const { desk, hook } = shared;
      expect(await hook(agent, payload, args, env).exit).toMatchObject({
        code: 0,
        stdout: '',
        stderr: '',
      });
      const { session_id } = payload as { session_id: string };
      const event = await desk.event(
        ({ session, type }) => session === session_id && type.endsWith('requested'),
      );
      expect(event.data?.respond_via).toEqual(respondVia);
    },
  );
});

describe('a monitor that is away', { timeout: 60_000 }, () => {
  it.each(['SIGTERM', 'SIGKILL'] as const)(
    'a waiting hook gets its answer from the next monitor after %s, and its call is stored once',
    async (signal) => {
      needs('signals');
      const port = String(await reservePort());
      await using fixture = await bench(['--port', port]);
      const held = fixture.hook('claude-code', asks('s'));
      const request = await requestOf(fixture.desk, 's');
      await fixture.desk[Symbol.asyncDispose]();
      await fixture.monitor.process.stop(signal);

      const data = fixture.home.file('data');
      const again = await startMonitor(fixture.aep, ['--data', data, '--port', port]);
      await using desk = await deskOf(data, again.url);
      await expect.poll(() => desk.client.roster(), { timeout: 30_000 }).toHaveLength(1);
      expect(await desk.answer(request, { option: 'deny' })).toMatchObject({ type: 'accepted' });
      expect(JSON.parse((await held.exit).stdout)).toEqual(reply('deny'));
      const stored = await storedEvents(again.url, 's');
      expect(stored.filter(({ type }) => type.startsWith('attention.'))).toMatchObject([
        { id: request.id },
      ]);
      await again.process.stop();
    },
  );
});

describe('the answer to a waiting hook', { timeout: 60_000 }, () => {
  const print = JSON.stringify(reply('allow'));
  const said = (behavior: string): string =>
    JSON.stringify({ accepted: 1, held: 'answered', decision: { behavior } });
  const interim = 'HTTP/1.1 102 Processing\r\n\r\n';

  it('a request waits longer for the monitor than AEP_HOOK_TIMEOUT_MS', async () => {
    await using home = await tempDir();
    await using monitor = await fakeMonitor(home.path, (socket) => {
      const body = said('allow');
      socket.end(`${interim}HTTP/1.1 200 OK\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
    });
    const { stdout } = await aepIn(home.path).run(['hook', 'claude-code', '--hold', '60'], {
      input: JSON.stringify(asks('s')),
      env: { AEP_URL: monitor.url, AEP_HOOK_TIMEOUT_MS: '1' },
    });
    expect(stdout).toBe(`${print}\n`);
  });

  it.each([
    ['prints an answer that is whole', said('allow'), {}, `${print}\n`],
    ['prints nothing for an unknown decision', said('Allow'), {}, ''],
    ['prints nothing for an answer that is not JSON', said('allow').slice(1), {}, ''],
    ['prints nothing for an answer that is too large', ' '.repeat(300_000), {}, ''],
    ['prints nothing for an answer that breaks off', said('allow'), { dropped: 1 }, ''],
    ['prints nothing if only interim answers come', '', { pieces: [interim, interim] }, ''],
  ])(
    'a waiting hook %s',
    async (
      _,
      text,
      { pieces = [interim], dropped = 0 }: { pieces?: string[]; dropped?: number },
      printed,
    ) => {
      await using home = await tempDir();
      const answer = (socket: Socket): void => {
        for (const piece of pieces) socket.write(piece);
        const body = Buffer.from(text);
        if (text !== '') {
          socket.write(`HTTP/1.1 200 OK\r\nContent-Length: ${String(body.length)}\r\n\r\n`);
        }
        socket.end(body.subarray(0, body.length - dropped));
      };
      await using monitor = await fakeMonitor(home.path, answer);
      // If the response is missing, the hook tries again until its time is up.
      const { code, stdout, stderr } = await aepIn(home.path).run(
        ['hook', 'claude-code', '--hold', text === '' ? '1' : '60'],
        {
          input: JSON.stringify(asks('s')),
          env: { AEP_URL: monitor.url, AEP_HOOK_TIMEOUT_MS: '20000' },
        },
      );
      expect([code, stdout, stderr]).toEqual([0, printed, '']);
    },
  );
});
