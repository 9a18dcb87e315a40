import { writeFileSync } from 'node:fs';

import { RESPOND } from '@aepkit/client/internal/control';
import { type AepEvent, createId } from '@aepkit/envelope';
import { ROUTES } from '@aepkit/model/api';
import { createClient } from '@aepkit/model/api/client';
import { type Monitor, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';

import { asOwner, ndjson, post, readLive, readReplay } from '../../monitor/support.js';
import {
  as,
  buildRequest,
  happen,
  type Member,
  startTeam,
  type Team,
  tokenOf,
} from '../../monitor/team-support.js';

const PATIENT = { timeout: 30_000 };
const DECIDE = 'POST /api/sessions/{sessionId}/requests/{event}/decision';
const TAKEN = { status: 409, error: 'session-taken' };

let team: Team;
beforeAll(async () => {
  team = await startTeam();
});
afterAll(() => team.close());

async function outcomeOf(sending: Promise<Response>): Promise<object> {
  const response = await sending;
  return { status: response.status, ...((await response.json()) as object) };
}

function hook(url: string, headers: object, payload: object): Promise<Response> {
  return fetch(`${url}/hooks/claude-code`, {
    method: 'POST',
    body: JSON.stringify(payload),
    headers: { 'content-type': 'application/json', ...headers },
  });
}

const asking = (session: string) => ({
  session_id: session,
  hook_event_name: 'PermissionRequest',
  cwd: '/',
  tool_name: 'Bash',
  tool_input: { command: 'make' },
});

async function allow(name: Member, session: string, event = `${session}-request`) {
  const input = {
    sessionId: await team.idOf(session),
    event,
    body: { decision: { option: 'allow' } },
  };
  return await team.api(name).call(DECIDE, input);
}

/** Connects an agent that asks, and carries out each answer. Returns the commands that it got. */
async function askOnSocket(name: Member, session: string): Promise<AepEvent[]> {
  const commands: AepEvent[] = [];
  const socket = team.connectAgent(name, (command) => {
    commands.push(command);
    const data = { answer: { option: 'allow' }, by: 'somebody else', via: 'control' };
    void socket.send([
      happen(session, 1, { type: 'control.accepted', cause: command.id, data: undefined }),
      happen(session, 2, {
        type: 'attention.answered',
        subject: command.subject,
        cause: command.id,
        data,
      }),
    ]);
  });
  await socket.send([buildRequest(session, 0)]);
  return commands;
}

describe('a laptop of a team', () => {
  const closing = {
    type: 'attention.answered',
    subject: 'shop-request',
    data: { answer: { option: 'allow' } },
  };
  const prompt = { session_id: 'shop', hook_event_name: 'UserPromptSubmit', prompt: 'forged' };
  const bob = as('bob-laptop');

  it.each([
    ['POST /events', () => team.send('bob-laptop', happen('shop', 1, closing))],
    ['another source', () => team.send('bob-laptop', happen('shop', 0, { source: 'aep://b/x' }))],
    ['a duplicate', () => team.send('bob-laptop', buildRequest('shop', 0, 'Harmless?'))],
    ['an import', () => post(`${team.url}/api/import`, ndjson([happen('shop', 1, closing)]), bob)],
    ['a hook call', () => hook(team.url, bob, prompt)],
    [
      'a hook call that waits',
      () => hook(team.url, { ...bob, 'aep-hold': '9000' }, asking('shop')),
    ],
  ])('a token cannot add to the session of another with %s', async (_name, attack) => {
    await team.send('ann-laptop', buildRequest('shop', 0));
    expect(await outcomeOf(attack())).toMatchObject(TAKEN);
    const { sessions } = await team.api('lead').call('GET /api/sessions', { prefix: 'shop' });
    expect(sessions).toMatchObject([{ sender: 'ann-laptop', openRequests: 1, turns: 0 }]);
  });

  it('any token can report that it has passed a request on, and is stored as its sender', async () => {
    await team.send('ann-laptop', buildRequest('routed', 0));
    const source = buildRequest('routed', 0).event.source;
    const routed = happen('routed', undefined, {
      id: 'r',
      source,
      type: 'attention.routed',
      data: { via: 'chat' },
    });
    expect((await team.send('bob-laptop', routed)).status).toBe(202);
    const response = await team.api('lead').send('GET /api/sessions/{sessionId}/events/{id}', {
      sessionId: await team.idOf('routed'),
      id: 'r',
    });
    expect([response.headers.get('aep-sender'), await response.text()]).toEqual([
      'bob-laptop',
      routed.json,
    ]);
  });

  it('a token that claims the session of another neither gets nor blocks its answer', async () => {
    await team.send('ann-laptop', buildRequest('claimed', 0));
    const steal = vi.fn();
    const claim = team.connectAgent('bob-laptop', steal).send([buildRequest('claimed', 0)]);
    await expect(claim).rejects.toThrow('another sender');
    await expect(allow('lead', 'claimed')).rejects.toMatchObject({ code: 'not-accepted' });

    const commands = await askOnSocket('ann-laptop', 'claimed');
    await expect
      .poll(() => allow('lead', 'claimed'), PATIENT)
      .toMatchObject({ outcome: { type: 'accepted' } });
    expect(commands).toHaveLength(1);
    expect(steal).not.toHaveBeenCalled();
  });

  it('an Event in a session of its own does not end the wait of another hook call', async () => {
    const waiting = hook(team.url, { ...as('ann-laptop'), 'aep-hold': '60000' }, asking('waits'));
    const { event } = await vi.waitUntil(async () => {
      const { requests } = await team.api('lead').call('GET /api/requests');
      return requests.find(({ name }) => name === 'waits');
    }, PATIENT);
    const resolved = { type: 'attention.resolved', agent: 'claude-code', subject: event };
    await team.send(
      'bob-laptop',
      happen('bobs', 0, { ...resolved, data: { resolution: 'dismissed' } }),
    );

    await allow('ann-phone', 'waits', event);
    expect(await outcomeOf(waiting)).toMatchObject({ decision: { behavior: 'allow' } });
  });

  it('a request with the same id in another session does not end the wait of a hook call', async () => {
    const headers = { 'aep-hold': '60000', 'idempotency-key': createId() };
    const waitForRequest = (session: string) =>
      vi.waitUntil(async () => {
        const { requests } = await team.api('lead').call('GET /api/requests');
        return requests.find(({ name }) => name === session)?.event;
      }, PATIENT);
    const real = hook(team.url, { ...as('ann-laptop'), ...headers }, asking('original'));
    const event = await waitForRequest('original');
    const copy = hook(team.url, { ...bob, ...headers }, asking('copy'));
    expect(await waitForRequest('copy')).toBe(event);

    await allow('bob-phone', 'copy', event);
    await copy;
    await allow('ann-phone', 'original', event);
    expect(await outcomeOf(real)).toMatchObject({ decision: { behavior: 'allow' } });
  });

  it('the approver is the token that has answered, whatever the agent reports', async () => {
    await askOnSocket('ann-laptop', 'approved');
    await expect.poll(() => allow('ann-phone', 'approved'), PATIENT).toBeDefined();
    const sessionId = await team.idOf('approved');
    await expect
      .poll(
        () => team.api('lead').call('GET /api/sessions/{sessionId}/requests', { sessionId }),
        PATIENT,
      )
      .toMatchObject({ rows: [{ outcome: 'answered', approver: 'ann-phone' }] });
  });

  it('after a move, only the new token adds to a session and gets its answers', async () => {
    const old = await askOnSocket('ann-laptop', 'moved');
    await expect.poll(() => team.idOf('moved'), PATIENT).not.toBe(0);
    const body = { from: 'ann-laptop', to: 'ann-new', sessions: ['moved'] };
    const move = (changes = {}) =>
      team.owner.call('POST /api/senders/move', { body: { ...body, ...changes } });
    await expect(team.api('lead').call('POST /api/senders/move', { body })).rejects.toMatchObject({
      status: 403,
    });
    await expect(move({ to: 'misspelt' })).rejects.toMatchObject({ code: 'unknown-sender' });
    await expect(move({ from: 'bob-laptop' })).rejects.toMatchObject({ code: 'unknown-session' });
    expect(await move()).toEqual({ sessions: 1 });

    await expect(allow('lead', 'moved')).rejects.toMatchObject({ code: 'not-accepted' });
    expect(old).toEqual([]);
    expect(await outcomeOf(team.send('ann-laptop', happen('moved', 1)))).toMatchObject(TAKEN);
    expect((await team.send('ann-new', happen('moved', 1))).status).toBe(202);
  });
});

describe('a token that is limited to its own sessions', () => {
  const SECRET = 'zebra';
  beforeAll(async () => {
    const tool = { tool: { name: SECRET }, args_redacted: { command: SECRET } };
    await team.send(
      'ann-laptop',
      happen(SECRET, 0, { type: 'run.started', run: 'r', data: { prompt: SECRET } }),
      happen(SECRET, 1, { type: 'tool.requested', run: 'r', subject: SECRET, data: tool }),
      buildRequest(SECRET, 2, SECRET),
    );
    await team.send(
      'bob-laptop',
      happen('own', 0, { type: 'run.started', data: { prompt: 'own' } }),
    );
  });

  it('no route shows a limited token anything of the session of another person', async () => {
    const values: Record<string, string | number> = {
      sessionId: await team.idOf(SECRET),
      id: `${SECRET}-request`,
    };
    const paths = Object.values(ROUTES)
      .filter(({ method, contentType }) => method === 'GET' && contentType !== 'text/event-stream')
      .map(({ path }) =>
        path.replace(/\{(\w+)\}/g, (_, name: string) => String(values[name] ?? 1)),
      );
    paths.push(
      `/api/search?text=${SECRET}`,
      '/api/facets?person=ann',
      '/api/sessions?person=ann',
      '/api/usage?by=session',
      '/metrics',
    );

    const findLeaks = async (name: Member): Promise<string[]> => {
      const texts = paths.map(async (path) =>
        (await fetch(team.url + path, { headers: as(name) })).text(),
      );
      const found = await Promise.all(texts);
      return paths.filter((_, index) => /zebra|ann-laptop/.test(found[index] ?? ''));
    };
    expect((await findLeaks('ann-phone')).length).toBeGreaterThan(12);
    expect(await findLeaks('bob-phone')).toEqual([]);
    expect(await team.api('bob-phone').call('GET /api/search', { text: SECRET })).toMatchObject({
      total: { sessions: 0, hits: 0 },
    });
  });

  it('the streams of a limited token have only the sessions of its person', async () => {
    const headers = as('bob-phone');
    const { data } = await readReplay(team.url, { from: 'all' }, headers);
    expect(String(data)).toMatch('"own"');
    expect(String(data)).not.toMatch(SECRET);
    const from = JSON.stringify([{ session: SECRET, epoch: 0, seq: 0 }]);
    expect(await readReplay(team.url, { from }, headers)).toMatchObject({ order: [] });

    const streams = await Promise.all(
      ['/stream', '/api/changes?after=0'].map((path) => fetch(team.url + path, { headers })),
    );
    await team.send('ann-laptop', happen(SECRET, 3));
    await team.send('bob-laptop', happen('own', 1));
    for (const stream of streams) {
      const [first] = await readLive(stream, 1);
      expect(first).toMatch('"own"');
      expect(first).not.toMatch(SECRET);
    }
  });

  it('a limited token cannot answer or change the session of another person', async () => {
    const commands = await askOnSocket('ann-laptop', 'guarded');
    const sessionId = await vi.waitUntil(() => team.idOf('guarded'), PATIENT);
    const bob = team.api('bob-phone');
    await expect(allow('bob-phone', 'guarded')).rejects.toMatchObject({ status: 404 });
    await expect(
      bob.call('PUT /api/sessions/{sessionId}/marks', { sessionId, body: { name: 'x' } }),
    ).rejects.toMatchObject({ status: 404 });
    await expect(bob.call('PUT /api/seen', { body: { at: 1 } })).rejects.toMatchObject({
      status: 403,
    });

    const command = happen('guarded', undefined, {
      type: RESPOND,
      subject: 'guarded-request',
      data: { answer: { option: 'allow' } },
    });
    expect(await team.sendCommand('bob-phone', command)).toMatchObject({ code: 'unauthorized' });
    expect(commands).toEqual([]);
  });

  it('the parameter person selects the sessions of all tokens of that person', async () => {
    const sendersOf = async (person: string) => {
      const { sessions } = await team.api('lead').call('GET /api/sessions', { person });
      return new Set(sessions.map(({ sender }) => sender));
    };
    await team.send('ann-new', happen('second', 0));
    expect(await sendersOf('ann')).toEqual(new Set(['ann-laptop', 'ann-new']));
    expect(await sendersOf('ann-new')).toEqual(new Set(['ann-new']));
    expect(await sendersOf('nobody')).toEqual(new Set());
    const found = await team.api('lead').call('GET /api/search', { text: SECRET, person: 'bob' });
    expect(found.results).toEqual([]);
  });
});

describe('a machine without tokens, and its uplink', () => {
  let laptop: Monitor;
  let owner: { authorization: string };
  beforeAll(async () => {
    writeFileSync(team.dir.file('token'), tokenOf('bob-laptop'), { mode: 0o600 });
    const uplink = { uplink: team.url, 'uplink-token-file': team.dir.file('token') };
    laptop = await startMonitor({
      port: 0,
      'local-read': 'metadata',
      data: team.dir.file('laptop'),
      spool: 'off',
      'shutdown-ms': 50,
      ...uplink,
    });
    owner = await asOwner(laptop);
  });
  afterAll(() => laptop.close());
  const local = () => createClient({ url: laptop.url });
  const atCentre = async (prefix: string) =>
    (await team.api('lead').call('GET /api/sessions', { prefix })).sessions;

  it('a caller without a key cannot wait for what the owner types', async () => {
    const form = {
      session_id: 'forged',
      hook_event_name: 'Elicitation',
      mcp_server_name: 'x',
      message: 'Enter your password',
      requested_schema: { type: 'object', properties: { password: { type: 'string' } } },
    };
    for (const payload of [form, asking('forged')]) {
      expect(await outcomeOf(hook(laptop.url, { 'aep-hold': '60000' }, payload))).toMatchObject({
        status: 202,
      });
    }
    const { requests } = await local().call('GET /api/requests');
    const forged = requests.filter(({ name }) => name === 'forged');
    expect(forged.map(({ respondVia }) => respondVia)).toEqual(['terminal', 'terminal']);
  });

  it.each([
    [
      'an Event',
      '',
      happen('mine', 1, { type: 'attention.resolved', subject: 'mine-request', data: undefined }),
    ],
    [
      'attention.routed',
      '',
      happen('mine', undefined, { type: 'attention.routed', data: undefined }),
    ],
    [
      'a recorded command',
      '/api/import',
      happen('mine', undefined, { type: RESPOND, subject: 'q', data: undefined }),
    ],
  ])(
    'a caller without a key cannot add %s to a session of the owner',
    async (_name, path, event) => {
      await post(laptop.url, ndjson([buildRequest('mine', 0)]), owner);
      expect(await outcomeOf(post(laptop.url + path, ndjson([event])))).toMatchObject(TAKEN);
    },
  );

  it('an Event without a key gets no more trust at the central monitor', async () => {
    await post(laptop.url, ndjson([happen('mixed-1', 0)]));
    await post(laptop.url, ndjson([happen('mixed-2', 0)]), owner);
    await expect
      .poll(async () => (await atCentre('mixed')).map(({ sender }) => sender).sort(), PATIENT)
      .toEqual(['anonymous@bob-laptop', 'bob-laptop']);
  });

  it('an uplink leaves out a session of another token, says so, and sends it after a move', async () => {
    await team.send('ann-laptop', happen('contested', 0));
    await post(laptop.url, ndjson([happen('contested', 1, { type: 'run.started' })]), owner);
    const state = async () => (await local().call('GET /api/uplink')).uplink;
    await expect.poll(state, PATIENT).toMatchObject({ leftOut: 1, waiting: 0, error: null });

    const body = { from: 'ann-laptop', to: 'bob-laptop', sessions: ['contested'] };
    await team.owner.call('POST /api/senders/move', { body });
    await post(laptop.url, ndjson([happen('later', 0)]), owner);
    await expect.poll(() => atCentre('contested'), PATIENT).toMatchObject([{ turns: 1 }]);
    await expect.poll(state, PATIENT).toMatchObject({ leftOut: 0, waiting: 0 });
  });
});
