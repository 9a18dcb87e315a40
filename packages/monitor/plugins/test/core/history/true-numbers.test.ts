import type { TestEndpoint } from '@aepkit/endpoint/testing';
import type { JsonObject } from '@aepkit/envelope';
import { type Client, createClient } from '@aepkit/model/api/client';
import { buildWire } from '@aepkit/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';

import { checkUsage } from '../../../src/core/history/doctor.js';
import { ndjson, post, startHistory } from '../support.js';

const HOUR_MS = 3_600_000;

interface Step {
  readonly type: string;
  readonly data?: JsonObject;
}

let monitor: TestEndpoint;
let api: Client;

beforeAll(async () => {
  monitor = await startHistory();
  const { authorization } = await monitor.authorize('owner-file');
  api = createClient({ url: monitor.url, token: authorization?.slice('Bearer '.length) });
});

afterAll(() => monitor.close());

/** Sends one turn of a new session, and returns the id of that session. */
async function sendTurn(session: string, steps: readonly Step[], time = Date.now()) {
  const common = { session, run: 'r', capture: 'redacted', time: new Date(time).toISOString() };
  const events = [{ type: 'run.started' }, ...steps].map((step, seq) =>
    buildWire({ ...common, ...step, seq }),
  );
  await post(monitor.url, ndjson(events));
  const { sessions } = await api.call('GET /api/sessions', { prefix: session });
  return sessions[0]!.sessionId;
}

let callCount = 0;

function runCommand(command: string, end?: 'completed' | 'failed'): Step[] {
  callCount += 1;
  const tool = { name: 'Bash', call_id: `call-${callCount}` };
  const args_redacted = { command, description: `Attempt ${callCount}` };
  const started = { type: 'tool.requested', data: { tool, args_redacted } };
  const error = end === 'failed' ? { error: { message: 'Exit code 1' } } : undefined;
  return end === undefined
    ? [started]
    : [started, { type: `tool.${end}`, data: { tool, ...error } }];
}

async function findFailureBefore(session: string, steps: readonly Step[]) {
  const asking = { type: 'attention.requested', data: { kind: 'permission', prompt: 'Commit?' } };
  const id = await sendTurn(session, [...steps, asking]);
  const { requests } = await api.call('GET /api/requests');
  return requests.find(({ sessionId }) => sessionId === id)?.failedBefore;
}

it('a request does not name a failed command that has passed since', async () => {
  const steps = [...runCommand('npm test', 'failed'), ...runCommand('npm test', 'completed')];
  expect(await findFailureBefore('passed', steps)).toBeNull();
});

it('a request names the failures of a command since it last passed', async () => {
  const steps = (['failed', 'completed', 'failed', 'failed'] as const).flatMap((end) =>
    runCommand('npm test', end),
  );
  const other = runCommand('git status', 'completed');
  expect(await findFailureBefore('again', [...steps, ...other])).toEqual({
    tool: 'Bash',
    text: 'npm test',
    times: 2,
  });
});

it('no route reports a running turn or call of a quiet session', async () => {
  const time = Date.now() - HOUR_MS;
  const sessionId = await sendTurn('quiet', runCommand('make quince'), time);
  const turn = { outcome: 'unfinished', endedAt: time };
  const call = { outcome: 'unfinished' };

  expect(await api.call('GET /api/sessions/{sessionId}', { sessionId })).toMatchObject({
    session: { state: 'quiet', doing: null, turn },
    turns: [turn],
  });
  const turns = await api.call('GET /api/sessions/{sessionId}/turns', { sessionId });
  expect(turns.rows).toMatchObject([turn]);
  const calls = await api.call('GET /api/sessions/{sessionId}/calls', { sessionId });
  expect(calls.rows).toMatchObject([call]);
  const one = await api.call('GET /api/sessions/{sessionId}/calls/{call}', { sessionId, call: 1 });
  expect(one.call).toMatchObject(call);
});

it('a call of a working session runs', async () => {
  const sessionId = await sendTurn('working', runCommand('make'));
  const calls = await api.call('GET /api/sessions/{sessionId}/calls', { sessionId });
  expect(calls.rows).toMatchObject([{ outcome: 'running' }]);
});

it('a session from the future does not stay at the top of the list', async () => {
  const sessionId = await sendTurn('future', [], Date.now() + 8760 * HOUR_MS);
  const { session, now } = await api.call('GET /api/sessions/{sessionId}', { sessionId });
  expect(session.lastAt).toBeLessThanOrEqual(now);
  expect(session.clockAheadMs).toBeGreaterThan(8759 * HOUR_MS);
  const { sessions } = await api.call('GET /api/sessions', { until: now + HOUR_MS });
  expect(sessions.map((each) => each.sessionId)).toContain(sessionId);
});

it('the doctor names the agents without tokens, and the models without a price', async () => {
  const { authorization = '' } = await monitor.authorize('owner-file');
  const context = { monitor: { url: monitor.url, token: authorization.slice('Bearer '.length) } };
  const models = ['claude-unheard-5', 'claude-haiku-4-5'].map((model) => ({ model, input: 9 }));
  await sendTurn('unpriced', [{ type: 'x.a.run.usage', data: { models } }]);
  await sendTurn('uncounted', [{ type: 'run.finished' }]);
  const findings = JSON.stringify(await Array.fromAsync(checkUsage(context as never)));
  expect(findings).toMatch(/reported no tokens.*no price: .*claude-unheard-5/);
  expect(findings).not.toContain('haiku');
});
