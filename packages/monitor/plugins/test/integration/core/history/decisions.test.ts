import { OWNER, type Principal } from '@aepkit/access';
import type { Caller } from '@aepkit/endpoint/testing';
import { type AepEvent, createId, wireEvent } from '@aepkit/envelope';
import { callbackSink, type PeerConnection } from '@aepkit/hub';
import type { SessionRequest } from '@aepkit/model/api';
import { ALWAYS_ALLOW } from '@aepkit/model/preview';
import { definePlugin } from '@aepkit/plugin';
import { SHOWN_IN } from '@aepkit/taxonomy/internal';
import { buildEvent, type EventOverrides } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { type Decide, DECISIONS } from '../../../../src/core/index.js';
import { startHistory } from '../../../core/support.js';

const PERMISSION = {
  kind: 'permission',
  prompt: 'Bash: rm -r build',
  options: ['allow', 'deny'].map((id) => ({ id, label: id })),
};
const CONTROLLER: Caller = { scopes: ['observe', 'control'] };

interface Decision {
  readonly option?: string;
  readonly as?: Caller;
  /** Idempotency key. */
  readonly key?: string;
  /** Default: the first session. */
  readonly sessionId?: number;
}

/** Starts the routes, and connects an agent that acknowledges each command with `agent.ack`. */
async function start({ hasToken = true } = {}) {
  let service!: Decide;
  const user = definePlugin({
    name: 'user',
    needs: { decide: DECISIONS },
    setup: (_host, _values, { decide }) => void (service = decide),
  });
  const endpoint = await startHistory({}, [user]);
  onTestFinished(() => endpoint.close());
  const { hub } = endpoint.host;
  const scopes = new Set(['emit'] as const);
  const principal: Principal = { name: 'agent', sender: OWNER, scopes, authenticated: hasToken };
  const agent = { ack: 'control.accepted' as string | undefined, commands: [] as AepEvent[] };
  const peer: PeerConnection = {
    id: 'agent',
    principal,
    role: 'emitter',
    capabilities: { control: { accepts: ['control.attention.respond'] } },
    send({ event }) {
      agent.commands.push(event);
      const { ack: type } = agent;
      const data = type === 'control.rejected' ? { reason: 'invalid' } : {};
      const ack = { type, session: event.session, cause: event.id, data };
      if (type !== undefined) setImmediate(() => void tell(ack));
      return true;
    },
  };
  const connection = hub.connect({ sink: callbackSink(() => undefined), principal, peer });

  async function tell(overrides: EventOverrides): Promise<AepEvent> {
    const source = `aep://test/${(overrides.session as string | undefined) ?? 's1'}`;
    const time = new Date().toISOString();
    const event = buildEvent({ id: createId(), source, time, capture: 'redacted', ...overrides });
    await hub.ingest([wireEvent(event)], { principal, via: 'connection', connection: peer });
    return event;
  }

  return {
    endpoint,
    agent,
    tell,
    disconnect: () => connection.close(),
    ask: (data: object = {}, more: EventOverrides = {}) =>
      tell({ type: 'attention.requested', data: { ...PERMISSION, ...data }, ...more }),
    /** Returns `accepted`, or the status and the body of the refusal. */
    async decide({ id }: AepEvent, { option = 'allow', as, key, sessionId = 1 }: Decision = {}) {
      const { status, body } = await endpoint.call<{ outcome: { type: string } }>(
        `POST /api/sessions/${sessionId}/requests/${id}/decision`,
        { as, body: { decision: { option } }, headers: key ? { 'idempotency-key': key } : {} },
      );
      return status === 200 ? body.outcome.type : { ...body, status };
    },
    /** Decides through the service, as a caller who gets only redacted content. */
    decideUnderCeiling({ id }: AepEvent, option: string) {
      const scopes = new Set(['observe', 'control'] as const);
      const caller: Principal = { ...principal, scopes, ceiling: 'redacted' };
      return service({
        principal: caller,
        name: 'button',
        sessionId: 1,
        event: id,
        decision: { option },
      });
    },
    async list(query: string, as?: Caller) {
      interface Page {
        requests: SessionRequest[];
        next?: number;
      }
      return (await endpoint.call<Page>(`GET /api/requests?${query}`, { as })).body;
    },
  };
}

function useFakeClock(...toFake: ('Date' | 'setTimeout' | 'clearTimeout')[]): void {
  vi.useFakeTimers({ toFake });
  onTestFinished(() => void vi.useRealTimers());
}

const refusal = (status: number, error: string) => ({ status, error });

describe('a decision', () => {
  it('reaches only the session and the request that it names', async () => {
    const { agent, ask, decide } = await start();
    await ask();
    await ask({}, { session: 's2' });
    const request = await ask({}, { session: 's2' });

    expect(await decide(request)).toMatchObject(refusal(404, 'unknown-request'));
    expect(await decide(request, { sessionId: 2, option: 'deny' })).toBe('accepted');
    expect(agent.commands).toMatchObject([
      { session: 's2', cause: request.id, data: { answer: { option: 'deny' } } },
    ]);
  });

  it.each<[Caller, number]>([
    ['anonymous', 401],
    ['owner-file', 403],
    [{ scopes: ['emit', 'observe'] }, 403],
    [{ scopes: ['observe', 'control'], ownSessions: true }, 404],
    [{ scopes: ['observe', 'control'], only: { session: ['s2'] } }, 403],
  ])('from %j is refused with %i', async (as, status) => {
    const { endpoint, agent, ask, decide } = await start();
    await endpoint.authorize(CONTROLLER);
    const request = await ask();

    expect(await decide(request, { as })).toMatchObject({ status });
    expect(agent.commands).toEqual([]);
    expect(await decide(request, { as: CONTROLLER })).toBe('accepted');
  });

  it('needs a request, and an option that the request offers', async () => {
    const { agent, ask, tell, decide } = await start();
    const request = await ask();

    expect(await decide(await tell({}))).toMatchObject(refusal(404, 'unknown-request'));
    expect(await decide(request, { option: 'always' })).toMatchObject(
      refusal(400, 'invalid-answer'),
    );
    expect(agent.commands).toEqual([]);
  });

  it.each(['terminal', 'an-unknown-place'])('only denies a call shown in %s', async (place) => {
    const { agent, ask, decide } = await start();
    const request = await ask({ [SHOWN_IN]: place });

    expect(await decide(request)).toMatchObject(refusal(409, 'not-shown'));
    expect(agent.commands).toEqual([]);
    expect(await decide(request, { option: 'deny' })).toBe('accepted');
  });

  it('allows a call with a preview only if the caller may read the preview', async () => {
    const { endpoint, agent, ask, decide, decideUnderCeiling } = await start();
    const [first, second] = [
      await ask({ [SHOWN_IN]: 'preview' }),
      await ask({ [SHOWN_IN]: 'preview' }),
    ];

    await expect(decideUnderCeiling(first, 'allow')).rejects.toMatchObject({ code: 'not-shown' });
    expect(agent.commands).toEqual([]);
    expect(await decideUnderCeiling(first, 'deny')).toMatchObject({ type: 'accepted' });
    // Nobody holds a preview yet.
    expect(await decide(second)).toMatchObject({
      detail: expect.stringMatching(/only deny it here.*terminal$/) as string,
    });
    endpoint.host.hub.hiddenQuestions.hasPreview = () => true;
    expect(await decide(second)).toBe('accepted');
  });

  it('cannot always allow a call that the caller cannot see', async () => {
    const { agent, ask, decideUnderCeiling } = await start();
    const options = [...PERMISSION.options, { id: ALWAYS_ALLOW, label: 'Always allow' }];
    for (const place of ['terminal', 'preview']) {
      const request = await ask({ options, [SHOWN_IN]: place });
      await expect(decideUnderCeiling(request, ALWAYS_ALLOW)).rejects.toMatchObject({
        code: 'not-shown',
      });
    }
    expect(agent.commands).toEqual([]);
  });

  it('is refused if a second source has sent a request with the same id', async () => {
    const { agent, ask, decide } = await start();
    const [copied, other] = [await ask(), await ask()];
    await ask({ prompt: 'Bash: ls' }, { id: copied.id, source: 'aep://test/forger' });

    for (const sessionId of [1, 2]) {
      expect(await decide(copied, { sessionId })).toMatchObject(refusal(409, 'ambiguous'));
    }
    expect(agent.commands).toEqual([]);
    expect(await decide(other)).toBe('accepted');
  });

  it('is refused if the session has too many sources to look for a copy', async () => {
    const { ask, tell, decide } = await start();
    const [first, second] = [await ask(), await ask()];
    for (let count = 2; count < 16; count++) await tell({ source: `aep://test/other-${count}` });
    expect(await decide(first)).toBe('accepted');

    await tell({ source: 'aep://test/other-16' });
    expect(await decide(second)).toMatchObject(refusal(409, 'ambiguous'));
  });
});

describe('a late decision', () => {
  it('learns of the one that came first, while another request stays open', async () => {
    const { agent, ask, tell, decide } = await start();
    const [open, request] = [await ask(), await ask()];
    const data = { answer: { option: 'deny' }, via: 'oob' };
    await tell({ type: 'attention.answered', subject: request.id, cause: request.id, data });

    expect(await decide(request)).toMatchObject({
      ...refusal(409, 'settled'),
      first: { outcome: 'answered', decision: 'deny', via: 'oob' },
    });
    expect(agent.commands).toEqual([]);
    expect(await decide(open)).toBe('accepted');
  });

  it('is refused once the request has expired, even if the agent never says so', async () => {
    const { agent, ask, decide, list } = await start();
    const request = await ask({ expires_at: new Date(Date.now() + 60_000).toISOString() });
    expect((await list('state=open')).requests).toHaveLength(1);

    useFakeClock('Date');
    vi.setSystemTime(Date.now() + 120_000);
    expect(await decide(request)).toMatchObject({
      ...refusal(409, 'settled'),
      first: { outcome: 'expired' },
    });
    expect((await list('state=open')).requests).toEqual([]);
    expect(agent.commands).toEqual([]);
  });

  it('fails if the agent has gone', async () => {
    const { ask, decide, disconnect } = await start();
    const request = await ask();
    disconnect();

    expect(await decide(request)).toMatchObject({
      ...refusal(409, 'not-accepted'),
      outcome: { type: 'refused' },
      detail: expect.stringContaining('no agent is connected') as string,
    });
  });

  it('says that an agent without a token needs one, and how to create it', async () => {
    const { ask, decide } = await start({ hasToken: false });
    expect(await decide(await ask())).toMatchObject({
      ...refusal(409, 'not-accepted'),
      detail: expect.stringMatching(/without a token.*aep access create-token/) as string,
    });
  });

  it('fails if the agent stays silent, even if it accepts another command', async () => {
    const { endpoint, agent, ask, tell, decide } = await start();
    const request = await ask();
    agent.ack = undefined;
    useFakeClock('setTimeout', 'clearTimeout');

    const deciding = decide(request);
    await endpoint.waitForEvent('control.attention.respond');
    await tell({ type: 'control.accepted', cause: 'another-command', data: {} });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(await deciding).toMatchObject({
      ...refusal(409, 'not-accepted'),
      outcome: { type: 'timeout' },
    });
  });
});

describe('an idempotency key', () => {
  it('gives a retry the first result, without a second command', async () => {
    const { agent, ask, decide } = await start();
    const request = await ask();
    const retry = () => decide(request, { key: 'k' });

    expect(await Promise.all([retry(), retry()])).toEqual(['accepted', 'accepted']);
    expect(await retry()).toBe('accepted');
    expect(agent.commands).toHaveLength(1);
  });

  it('does not lend a success to another decision, caller, key, session or request', async () => {
    const { agent, ask, decide } = await start();
    const [request, other] = [await ask(), await ask()];
    await ask({}, { session: 's2' });
    expect(await decide(request, { key: 'k' })).toBe('accepted');

    agent.ack = 'control.rejected';
    for (const change of [{ option: 'deny' }, { as: CONTROLLER }, { key: 'j' }, { key: '' }]) {
      expect(await decide(request, { key: 'k', ...change })).toMatchObject({ status: 409 });
    }
    expect(await decide(request, { key: 'k', sessionId: 2 })).toMatchObject({ status: 404 });
    expect(await decide(other, { key: 'k' })).toMatchObject({ status: 409 });
  });

  it('lets a decision that the agent has rejected be tried again', async () => {
    const { agent, ask, decide } = await start();
    const request = await ask();
    agent.ack = 'control.rejected';
    expect(await decide(request, { key: 'k' })).toMatchObject({
      ...refusal(409, 'not-accepted'),
      outcome: { type: 'rejected' },
    });

    agent.ack = 'control.accepted';
    expect(await decide(request, { key: 'k' })).toBe('accepted');
  });
});

describe('the list of requests', () => {
  it('keeps the requests of one millisecond on one page', async () => {
    const { ask, list } = await start();
    const now = Date.now();
    const askAgo = async (ms: number) =>
      (await ask({}, { time: new Date(now - ms).toISOString() })).id;
    const [oldest, ...twins] = [await askAgo(2000), await askAgo(1000), await askAgo(1000)];

    const first = await list('state=open&limit=1');
    expect(first.requests.map(({ event }) => event).sort()).toEqual(twins.sort());
    const second = await list(`state=open&limit=2&before=${first.next}`);
    expect(second.requests).toMatchObject([{ event: oldest }]);
    expect(second.next).toBeUndefined();
  });

  it('shows a command only to a caller who may read it', async () => {
    const { ask, list } = await start();
    await ask();

    expect(JSON.stringify(await list('state=open'))).toContain('rm -r build');
    const limited = await list('state=open', 'anonymous');
    expect(limited.requests).toMatchObject([{ command: null }]);
    expect(JSON.stringify(limited)).not.toContain('rm -r build');
    const stranger = await list('state=open', { scopes: ['observe'], ownSessions: true });
    expect(stranger.requests).toEqual([]);
  });
});

describe('an open request', () => {
  const CONTROL = { respond_via: ['control'] };

  it('is disabled once its agent has disconnected, unless it belongs in the terminal anyway', async () => {
    const { ask, list, disconnect } = await start();
    const reasons = async () =>
      (await list('')).requests.flatMap((each) => each.disabledReason ?? []);
    await ask(CONTROL);
    await ask();
    expect(await reasons()).toEqual([]);
    disconnect();
    expect(await reasons()).toEqual([expect.stringContaining("isn't connected")]);
  });

  it('is disabled for a caller who may only observe', async () => {
    const { ask, list } = await start();
    await ask(CONTROL);
    const [observed] = (await list('', { scopes: ['observe'] })).requests;
    const [controlled] = (await list('', { scopes: ['observe', 'control'] })).requests;
    expect(observed?.disabledReason).toContain('read-only');
    expect(controlled).not.toHaveProperty('disabledReason');
  });

  it('is disabled if its agent has no token', async () => {
    const { ask, list } = await start({ hasToken: false });
    await ask(CONTROL);
    expect((await list('')).requests[0]?.disabledReason).toContain('without a token');
  });
});
