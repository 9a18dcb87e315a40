// Many callers act for the owner, but only hooks speak for the owner's agents.
import { generateKeyPairSync, sign } from 'node:crypto';
import { writeFile } from 'node:fs/promises';

import { processScope } from '@aepkit/agents/process';
import { httpPlugin } from '@aepkit/endpoint';
import type { Caller } from '@aepkit/endpoint/testing';
import { createId } from '@aepkit/envelope';
import { HISTORY } from '@aepkit/history/storage';
import { buildWire, tempDir } from '@aepkit/testkit';
import { afterAll, describe, expect, it, vi } from 'vitest';

import { startLive } from '../../../live/support.js';

const PUBLIC_URL = 'https://aep.example';
const HOLD = { 'aep-hold': '60000' };
const EVENTS = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };
const LINT = { tool_name: 'Bash', tool_input: { command: 'make lint' } };

const settings = { capture: 'redacted', 'public-url': [PUBLIC_URL] };
const live = await startLive(settings, { after: [httpPlugin] });
afterAll(() => live.close());

/** Pairs a browser as the page does, and returns the headers of its requests. */
async function pair(origin: string, as: Caller): Promise<Record<string, string>> {
  const route = origin === PUBLIC_URL ? 'phone-codes' : 'codes';
  const invitation = await live.call(`POST /api/browser-keys/${route}`, { as, body: {} });
  const code = /#code=([\w-]+)/.exec(JSON.stringify(invitation.body))?.[1];
  const headers = { origin, host: new URL(origin).host };
  const post = async (path: string, body: object) => {
    const options = { as: 'anonymous', headers, body } as const;
    return (await live.call<Record<string, string>>(`POST /api/browser-keys${path}`, options)).body;
  };

  const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const publicKey = keys.publicKey.export({ type: 'spki', format: 'der' }).toString('base64');
  const { id } = await post('', { code, name: 'Browser', publicKey });
  const { nonce } = await post('/nonces', {});
  const signed = Buffer.from([id, nonce, origin].join('\n'));
  const signature = sign('sha256', signed, { key: keys.privateKey, dsaEncoding: 'ieee-p1363' });
  const { token } = await post(`/${id}/tokens`, { nonce, signature: signature.toString('base64') });
  return { ...headers, authorization: `Bearer ${token}` };
}

it.for<[string, string, Caller]>([
  ['a paired phone', PUBLIC_URL, 'owner'],
  ["the owner's browser", live.url, 'owner'],
  ['the browser of a token', live.url, { scopes: ['emit', 'observe', 'control'] }],
])('%s can read, but can send neither hook calls nor Events', async ([, origin, inviter]) => {
  const options = { as: 'anonymous', headers: await pair(origin, inviter) } as const;
  expect((await live.call('GET /api/requests', options)).status).toBe(200);

  const body = { session_id: createId(), hook_event_name: 'SessionStart' };
  for (const path of ['/hooks/claude-code', '/events', '/api/import/events']) {
    expect((await live.call(`POST ${path}`, { ...options, body })).status).toBe(403);
  }
});

describe.for<Caller>(['owner-file', 'owner'])('the token %s', (as) => {
  it("is stored as a local program, and can't name a process as an agent", async () => {
    const session = await live.open('claude-code', as);
    const headers = { 'aep-parent': `${process.pid}@${processScope()}` };
    await session.hook('UserPromptSubmit', { prompt: 'Go' }, { headers });
    expect(live.service(HISTORY)?.findSender?.(session.name.session)).toBe('local:agents');
    expect(session.findLive()).toBeUndefined();
  });

  it("can't write a prompt into a hooked session, or close its request", async () => {
    const session = await live.open();
    await session.hook('PermissionRequest', LINT);
    const { id, source } = await session.waitFor('attention.requested');
    for (const hook of ['UserPromptSubmit', 'PostToolUse']) {
      expect((await session.hook(hook, { ...LINT, prompt: 'Forged' }, { as })).status).toBe(409);
    }

    for (const members of [
      { type: 'attention.answered', seq: 9, data: { answer: { option: 'allow' } } },
      { type: 'attention.routed', seq: undefined, data: undefined },
    ]) {
      const forged = buildWire({ ...members, session: session.name.session, source, subject: id });
      const options = { as, headers: EVENTS, body: `${forged.json}\n` };
      expect((await live.call('POST /events', options)).status).toBe(409);
    }
  });

  it("can't find out what a file contains, or whether it exists", async () => {
    await using dir = await tempDir();
    const file_path = dir.file('id_ed25519');
    await writeFile(file_path, 'BEGIN\nb3BlbnNzaC1rZXk\n');
    const blocks = [];
    for (const [tool_name, input] of Object.entries({
      Edit: { old_string: 'b3Bl', new_string: '' },
      Write: { content: '' },
    })) {
      const session = await live.open('claude-code', as);
      const call = { tool_name, tool_input: { file_path, ...input } };
      session.hook('PermissionRequest', call, { headers: HOLD }).catch(() => undefined);
      const { id } = await session.waitFor('attention.requested');
      const route = `GET /api/preview?session=${session.name.session}&event=${id}`;
      const read = async () =>
        (await live.call<{ preview: { blocks: object[] } | null }>(route)).body.preview?.blocks[0];
      blocks.push(await vi.waitUntil(read));
    }
    expect(blocks).toEqual([
      { type: 'edit', name: file_path, before: 'b3Bl', text: '', deletesLineBreak: true },
      { type: 'write', name: file_path, text: '' },
    ]);
  });
});

it.for<[Caller, string]>([
  ['owner', 'owner'],
  ['owner-file', 'local:agents'],
])('a history that %s imports belongs to %s', async ([as, sender]) => {
  const session = createId();
  const body = `${buildWire({ session }).json}\n`;
  await live.call('POST /api/import/events', { as, headers: EVENTS, body });
  expect(live.service(HISTORY)?.findSender?.(session)).toBe(sender);
});

it("a hook call with a prefix's token can't tell whether a session outside it exists", async () => {
  const { name } = await live.open();
  const as: Caller = { scopes: ['emit'], only: { sessionPrefixes: ['cust-7'] } };
  const call = async (session: string) => {
    const body = { session_id: session, hook_event_name: 'SessionStart' };
    const response = await live.call('POST /hooks/claude-code', { as, body });
    return [response.status, response.body];
  };
  const unknown = await call(createId());
  expect(await call(name.session)).toEqual(unknown);
  expect([unknown[0], (await call('cust-7/a'))[0]]).toEqual([403, 202]);
});
