import type { TestEndpoint } from '@aepkit/endpoint/testing';
import { buildWire } from '@aepkit/testkit';
import { beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';

import { ndjson, post, startHistory } from '../../../core/support.js';

let monitor: TestEndpoint;
let owner: Record<string, string>;

/**
 * Starts a monitor with one session, and returns its teardown. Suites that only read share one,
 * and the others start one for each test.
 */
async function startShop(): Promise<() => Promise<void>> {
  monitor = await startHistory();
  owner = await monitor.authorize('owner');
  const time = new Date().toISOString();
  const event = (seq: number, type: string, data: object) =>
    buildWire({
      session: 'shop',
      seq,
      id: `shop-${seq}`,
      type,
      run: 'r1',
      data,
      capture: 'redacted',
      time,
    });
  await post(
    monitor.url,
    ndjson([
      event(0, 'session.started', { cwd: '~/code/shop' }),
      event(1, 'run.started', { prompt: 'Add a test' }),
      event(2, 'tool.requested', { tool: { name: 'Bash' }, args_redacted: { command: 'make' } }),
      event(3, 'tool.failed', { tool: { name: 'Bash' }, error: { message: 'no rule' } }),
    ]),
  );
  // Words are read last.
  await vi.waitFor(async () => {
    expect((await get('search?text=rule')).body.results).toHaveLength(1);
  }, 20_000);
  return () => monitor.close();
}

async function get(
  path: string,
  headers: Readonly<Record<string, string>> = owner,
): Promise<{ status: number; body: Record<string, never> }> {
  const response = await fetch(`${monitor.url}/api/${path}`, { headers });
  return { status: response.status, body: (await response.json()) as Record<string, never> };
}

describe('/api/sessions', () => {
  beforeAll(startShop);

  it('the API says what each session does and needs', async () => {
    const { body } = await get('sessions?limit=1');
    expect(body).toMatchObject({
      sessions: [
        {
          sessionId: 1,
          name: 'Add a test',
          folder: '~/code/shop',
          state: 'working',
          turn: { prompt: 'Add a test' },
          calls: 2,
          failedCalls: 1,
        },
      ],
    });
  });

  it('the API shows only names and numbers to a client without a key', async () => {
    for (const path of [
      'sessions',
      'sessions/1',
      'sessions/1/calls',
      'sessions/1/events/shop-2',
      'requests?state=settled',
    ]) {
      const { status, body } = await get(path, {});
      expect(status).toBe(200);
      expect(JSON.stringify(body)).not.toMatch(/Add a test|make|no rule|code\/shop/);
    }
  });

  it('the API returns turns, calls and the Event of a call', async () => {
    expect((await get('sessions/1')).body).toMatchObject({
      session: { sessionId: 1 },
      turns: [{ number: 1, outcome: 'working' }],
    });
    expect((await get('sessions/1/calls?turn=1&outcome=failed')).body).toMatchObject({
      rows: [{ error: 'no rule' }],
    });
    expect((await get('sessions/1/events/shop-2')).body).toMatchObject({
      data: { args_redacted: { command: 'make' } },
    });
  });

  it.each([
    ['sessions/99', 404, 'unknown-session'],
    ['sessions/1/events/other', 404, 'unknown-event'],
    ['sessions/x', 400, 'invalid-parameter'],
    ['sessions?limit=0', 400, 'invalid-parameter'],
    ['sessions/1/calls?limit=501', 400, 'invalid-parameter'],
  ])('%s is rejected with %i %s', async (path, status, error) => {
    expect(await get(path)).toMatchObject({ status, body: { error } });
  });

  it('the API rejects more than 40 folders', async () => {
    expect(await get(`sessions?${'folder=a&'.repeat(41)}`)).toMatchObject({
      status: 400,
      body: { error: 'invalid-parameter' },
    });
  });

  it('the API rejects pages of other origins', async () => {
    expect((await get('sessions', { origin: 'https://evil.example' })).status).toBe(403);
  });
});

describe('/api/requests', () => {
  beforeEach(startShop);

  it('/api/requests has the command, the reason and the failure before a permission prompt, but no text for a client without a key', async () => {
    const failure = (command: string, id: string) => [
      {
        type: 'tool.requested',
        data: {
          tool: { name: 'Bash', call_id: id },
          args_redacted: { command },
          args_digest: command,
        },
      },
      { type: 'tool.failed', data: { tool: { name: 'Bash', call_id: id } } },
    ];
    const asking = {
      id: 'lock',
      type: 'attention.requested',
      data: {
        kind: 'permission',
        prompt: 'Permission requested: Bash — To free the table\nrm lockfile',
      },
    };
    const steps = [
      { type: 'run.started' },
      ...failure('migrate', 'a'),
      ...failure('lint', 'b'),
      ...failure('migrate', 'c'),
      asking,
    ];
    const send = (step: object, seq: number) =>
      buildWire({
        ...step,
        session: 'lock',
        seq,
        run: 'r',
        capture: 'redacted',
        time: new Date().toISOString(),
      });
    await post(monitor.url, ndjson(steps.map(send)));
    expect((await get('requests')).body.requests).toMatchObject([
      {
        command: 'rm lockfile',
        reason: 'To free the table',
        failedBefore: { text: 'migrate', times: 2 },
      },
    ]);
    const { requests } = (await get('requests', {})).body;
    expect(requests).toMatchObject([
      { command: null, reason: null, failedBefore: { tool: 'Bash', text: null, times: 2 } },
    ]);
    expect(JSON.stringify(requests)).not.toMatch(/lockfile|table|migrate/);
  });

  it('a request that is asked again after its deadline keeps its waiting time and its place', async () => {
    const start = Date.now() - 90_000;
    const steps = [
      { id: 'first', type: 'attention.requested', data: { kind: 'permission' } },
      { id: 'second', type: 'attention.requested', data: { kind: 'permission' } },
      { type: 'attention.timeout', subject: 'first' },
      { id: 'copy', type: 'attention.requested', data: { kind: 'permission', replaces: 'first' } },
    ];
    const time = (seq: number) => new Date(start + seq * 1000).toISOString();
    const send = (step: object, seq: number) =>
      buildWire({ ...step, session: 'late', seq, time: time(seq) });
    await post(monitor.url, ndjson(steps.map(send)));
    expect((await get('requests')).body.requests).toMatchObject([
      { event: 'second' },
      { event: 'copy', askedAt: start },
    ]);
  });
});

describe('/api/changes', () => {
  beforeEach(startShop);

  it('/api/changes sends the sessions that changed after a revision, each in its latest state', async () => {
    const { revision } = (await get('sessions')).body as unknown as { revision: number };
    const response = await fetch(`${monitor.url}/api/changes?after=${revision}`);
    await post(
      monitor.url,
      ndjson(
        [0, 1, 2].map((seq) =>
          buildWire({
            session: 'new',
            seq,
            type: seq === 0 ? 'session.started' : 'run.started',
            run: `r${seq}`,
            time: new Date().toISOString(),
          }),
        ),
      ),
    );
    let text = '';
    for await (const chunk of response.body as unknown as AsyncIterable<Uint8Array>) {
      text += new TextDecoder().decode(chunk);
      if (text.includes('data: ') && text.endsWith('\n\n')) break;
    }
    const { sessions } = JSON.parse(/^data: (.*)$/m.exec(text)?.[1] ?? '{}') as {
      sessions: unknown[];
    };
    expect(sessions).toMatchObject([{ session: 'new', turns: 2, state: 'working' }]);
  });
});

describe('names, pins and what was seen', () => {
  beforeEach(startShop);

  const put = async (
    path: string,
    body: object,
    headers: Readonly<Record<string, string>> = owner,
  ): Promise<{ status: number; body: unknown }> => {
    const response = await fetch(`${monitor.url}/api/${path}`, {
      method: 'PUT',
      body: JSON.stringify(body),
      headers,
    });
    return { status: response.status, body: await response.json() };
  };

  it('the API shows the name that a person chose for a session, until it is removed', async () => {
    expect(await put('sessions/1/marks', { name: ' Shop ', pinned: true })).toMatchObject({
      status: 200,
      body: { name: 'Shop', pinned: true },
    });
    expect((await get('sessions/1')).body).toMatchObject({
      session: { name: 'Shop', pinned: true },
    });
    expect(JSON.stringify(await get('sessions/1', {}))).not.toContain('Shop');
    await put('sessions/1/marks', { name: null, pinned: false });
    expect((await get('sessions/1')).body).toMatchObject({
      session: { name: 'Add a test', pinned: false },
    });
  });

  it('the API says when a person last looked', async () => {
    const { seenAt } = (await get('seen')).body as unknown as { seenAt: number };
    expect(seenAt).toBeLessThanOrEqual(Date.now());
    const at = Date.now() - 1000;
    expect(await put('seen', { at })).toEqual({ status: 200, body: { seenAt: at } });
    expect((await get('seen')).body).toEqual({ seenAt: at });
  });

  it('/api/seen takes a time that is slightly ahead as now', async () => {
    const before = Date.now();
    expect((await put('seen', { at: before + 60_000 })).status).toBe(200);
    const { seenAt } = (await get('seen')).body;
    expect(seenAt).toBeGreaterThanOrEqual(before);
    expect(seenAt).toBeLessThanOrEqual(Date.now());
  });

  it.each([
    ['sessions/99/marks', {}, 404],
    ['sessions/1/marks', { name: '' }, 400],
    ['sessions/1/marks', { pinned: 1 }, 400],
    ['seen', { at: 1e15 }, 400],
  ])('%s with %j is rejected with %i', async (path, body, status) => {
    expect((await put(path, body)).status).toBe(status);
  });

  it('a client without a key cannot mark a session as seen', async () => {
    expect((await put('seen', { at: 1 }, {})).status).toBe(403);
  });
});

describe('/api/delete', () => {
  beforeEach(startShop);

  const remove = (
    body: unknown,
    headers: Readonly<Record<string, string>> = owner,
  ): Promise<Response> =>
    fetch(`${monitor.url}/api/delete`, { method: 'POST', body: JSON.stringify(body), headers });

  it('/api/delete lets only the owner delete a session', async () => {
    await post(
      monitor.url,
      ndjson([
        buildWire({
          session: 'private',
          type: 'session.started',
          data: { cwd: '/home/me/private' },
          capture: 'redacted',
          time: new Date().toISOString(),
        }),
      ]),
    );
    await expect
      .poll(async () => (await get('sessions?folder=/home/me')).body.sessions)
      .toHaveLength(1);
    const [{ sessionId }] = (await get('sessions?prefix=private')).body.sessions as unknown as [
      { sessionId: number },
    ];
    expect((await remove({ sessionIds: [sessionId] }, {})).status).toBe(403);
    expect((await remove({ sessionIds: ['private'] })).status).toBe(400);
    expect(await (await remove({ sessionIds: [sessionId] })).json()).toEqual({
      sessions: 1,
      events: 1,
    });
    expect((await get(`sessions/${sessionId}`)).status).toBe(404);
  });
});

describe('sessions of the past', () => {
  beforeEach(startShop);

  it('the API lists turns by time, also if an import has added the earlier ones last', async () => {
    const events = ['12:00', '09:00', '10:00'].map((time, seq) =>
      buildWire({
        session: 'late',
        seq,
        id: `late-${seq}`,
        type: 'run.started',
        run: `r${seq}`,
        data: {},
        time: `2026-01-01T${time}:00Z`,
      }),
    );
    await post(monitor.url, ndjson(events));
    await vi.waitFor(async () => {
      const { body } = await get('sessions/2');
      expect(body.turns).toMatchObject([{ run: 'r0' }, { run: 'r2' }, { run: 'r1' }]);
    }, 20_000);
  });
});
