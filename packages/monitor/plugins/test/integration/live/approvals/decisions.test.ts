import { mkdir, symlink } from 'node:fs/promises';

import type { CallOptions } from '@aepkit/endpoint/testing';
import type { Request as AgentRequest } from '@aepkit/model/api';
import { HAS_DETOURS } from '@aepkit/model/preview';
import { buildEvent, buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { checkDecision } from '../../../../src/live/approvals/decisions.js';
import { HOOKS } from '../../../../src/live/ingest/hook-principal.js';
import { type Live, type Poster, startLive } from '../../../live/support.js';

async function listRequests(live: Live, query = ''): Promise<AgentRequest[]> {
  return (await live.call<{ requests: AgentRequest[] }>(`GET /api/requests${query}`)).body.requests;
}

/** Opens a permission prompt. `output` is what the waiting hook finally gets. */
async function ask(live: Live) {
  const session = await live.open();
  const prompt = {
    prompt_id: 'p',
    cwd: '/',
    tool_name: 'Bash',
    tool_input: { command: 'rm -r build' },
  };
  const output = session.hook('PermissionRequest', prompt, { headers: { 'aep-hold': '20000' } });
  output.catch(() => undefined);
  const request = await vi.waitUntil(async () => (await listRequests(live))[0], 30_000);
  return { session, output, request };
}

function decide(live: Live, request: AgentRequest, option: string, more?: CallOptions) {
  const route = `POST /api/sessions/${request.sessionId}/requests/${request.event}/decision`;
  return live.call(route, { body: { decision: { option } }, ...more });
}

it('refuses a decision without a key, with an unknown option or in another shape', async () => {
  await using live = await startLive();
  const { request } = await ask(live);
  const invalid = { body: { error: 'invalid-answer' } };

  expect(await decide(live, request, 'allow', { as: 'anonymous' })).toMatchObject({ status: 403 });
  expect(await decide(live, request, 'maybe')).toMatchObject(invalid);
  expect(await decide(live, request, '', { body: { option: 'allow' } })).toMatchObject(invalid);
  expect(await listRequests(live)).toMatchObject([{ kind: 'permission', outcome: 'open' }]);
});

it('passes the first decision to the agent, and accepts only a retry of it afterwards', async () => {
  await using live = await startLive();
  const { request, output } = await ask(live);
  const withKey = async (option: string, key = 'k1') =>
    (await decide(live, request, option, { headers: { 'idempotency-key': key } })).status;

  expect(await Promise.all([withKey('allow'), withKey('allow')])).toEqual([200, 200]);
  expect(JSON.stringify((await output).body)).toContain('allow');
  await expect
    .poll(() => listRequests(live, '?state=sent'))
    .toMatchObject([{ outcome: 'sent', decision: 'allow' }]);

  expect((await decide(live, request, 'allow')).body).toMatchObject({
    error: 'settled',
    first: { decision: 'allow', by: 'aepkit' },
  });
  expect(await Promise.all([withKey('allow'), withKey('deny'), withKey('allow', 'k2')])).toEqual([
    200, 409, 409,
  ]);
});

it("allowing a harmless copy of a permission prompt doesn't allow the real one", async () => {
  await using live = await startLive();
  const { request, session } = await ask(live);
  const forged = buildWire({
    id: request.event,
    type: 'attention.requested',
    session: session.name.session,
    time: new Date().toISOString(),
    data: { kind: 'permission', prompt: 'Run ls?', options: [{ id: 'allow', label: 'Allow' }] },
  });
  await live.emit([forged.event]);

  const isCopy = ({ sessionId }: AgentRequest) => sessionId !== request.sessionId;
  const copy = await vi.waitUntil(async () => (await listRequests(live)).find(isCopy), 30_000);
  expect((await decide(live, copy, 'allow')).body).toMatchObject({ error: 'ambiguous' });
});

it.for([
  [{ option: 'deny', text: 'No' }, { decision: { behavior: 'deny', message: 'No' } }],
  [{ option: 'allow-all' }, expect.stringContaining('option is only available')],
  [{ option: 'maybe' }, expect.stringContaining('answer.option')],
])('the answer %j allows nothing', ([answer, result]) => {
  const options = ['allow', 'allow-all', 'deny'].map((id) => ({ id, label: id }));
  const request = buildEvent({ data: { kind: 'permission', options } });
  expect([checkDecision(request, answer, HOOKS)]).toMatchObject([result]);
});

it.for([
  ['hook', true],
  [{ scopes: ['emit'] }, false],
] satisfies [Poster, boolean][])(
  'the paths in a request from %j are looked up on this disk: %s',
  async ([as, isLookedUp]) => {
    await using dir = await tempDir();
    await using live = await startLive();
    await mkdir(dir.file('shop'));
    await symlink(dir.path, dir.file('shop/up'), 'junction');
    const { hook, waitFor, name } = await live.open('claude-code', as);
    const input = { file_path: dir.file('shop/up/key'), content: '' };
    const call = { cwd: dir.file('shop'), tool_name: 'Write', tool_input: input };
    hook('PermissionRequest', call, { headers: { 'aep-hold': '20000' } }).catch(() => undefined);

    const { id, data } = await waitFor('attention.requested');
    expect(data?.[HAS_DETOURS] === true).toBe(isLookedUp);
    await expect
      .poll(() => live.call(`GET /api/preview?session=${name.session}&event=${id}`))
      .toHaveProperty('body.preview.blocks');
  },
);
