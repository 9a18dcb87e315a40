import { mkdir, realpath, rm, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';

import { OWNER } from '@aepkit/access';
import { httpPlugin } from '@aepkit/endpoint';
import { type AepEvent, createId, type JsonObject, sourceUri, wireEvent } from '@aepkit/envelope';
import { HISTORY } from '@aepkit/history/storage';
import { gate } from '@aepkit/taxonomy';
import { buildWire, tempDir } from '@aepkit/testkit';
import { stubHome } from '@aepkit/testkit/system';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import { type Live, type Poster, startLive } from '../../../live/support.js';

const WAIT = { timeout: 20_000 };
let home: string;

beforeEach(async () => {
  const dir = await tempDir();
  home = await realpath(dir.path);
  stubHome(home);
  await write({
    'shop/.git/HEAD': 'ref: refs/heads/main\n',
    'shop/.git/config':
      '[remote "origin"]\n\turl = https://kim:hunter2@git.example/acme/shop.git\n',
    'shop/.git/worktrees/tax/HEAD': 'ref: refs/heads/tax\n',
    'shop/.git/worktrees/tax/gitdir': join(home, 'tax/.git'),
    'shop/.git/worktrees/unpruned/gitdir': join(home, 'unpruned/.git'),
    'shop/src/cart.js': '',
    'tax/.git': `gitdir: ${join(home, 'shop/.git/worktrees/tax')}`,
    'notes/todo.md': '',
  });
  return dir.remove;
});
afterEach(() => void vi.unstubAllEnvs());

async function write(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(home, name)), { recursive: true });
    await writeFile(join(home, name), text);
  }
}

function hook(live: Live, session: string, name: string, folder: string, as: Poster = 'hook') {
  const call = { tool_name: 'Read', tool_use_id: createId(), tool_input: {} };
  const payload = { session_id: session, hook_event_name: name, cwd: join(home, folder), ...call };
  return live.post('claude-code', payload, { as });
}

async function activityOf(live: Live, session: string) {
  const [summary] = await live.service(HISTORY)!.sessions({ session });
  return summary?.activity;
}

async function placeOf(live: Live, session: string): Promise<string> {
  const { project, worktree, isProjectRecorded } = (await activityOf(live, session)) ?? {};
  return `${project} ${worktree} ${isProjectRecorded ? 'recorded' : 'inferred'}`.replaceAll(
    '\\',
    '/',
  );
}

const expectPlace = (live: Live, session: string, place: string) =>
  expect.poll(() => placeOf(live, session), WAIT).toBe(place);

interface Past {
  readonly host?: string;
  readonly sender?: string;
  readonly hint?: JsonObject;
}

/** Stores a session of last year, as an import or an earlier version has left it. */
async function storePast(live: Live, session: string, cwd: string, past: Past = {}) {
  const { host = hostname(), sender = OWNER, hint } = past;
  const agent = 'codex';
  const common = { aep: '0.1', agent, session, source: sourceUri({ host, agent, session }) };
  const events = [
    { type: 'session.started', data: { cwd } },
    ...(hint === undefined ? [] : [{ type: 'x.codex.session.project', data: hint }]),
    { type: 'session.ended', data: { reason: 'normal' } },
  ].map((event, seq) => {
    const time = '2025-01-01T00:00:00.000Z';
    return wireEvent({
      ...common,
      ...event,
      id: createId(),
      seq,
      time,
      capture: 'redacted',
    } as AepEvent);
  });
  await live
    .service(HISTORY)!
    .append(events, { name: sender, mayAdopt: false, isExempt: () => false });
}

it('a session keeps its project after its worktree is deleted', async () => {
  const settings = { data: join(home, 'data') };
  {
    await using live = await startLive(settings);
    await hook(live, 'a', 'SessionStart', 'tax');
    await hook(live, 'a', 'SessionEnd', 'tax');
    await expectPlace(live, 'a', '~/shop ~/tax recorded');
  }
  await rm(join(home, 'tax/.git'));
  await write({ 'tax/.git/HEAD': '' });

  await using live = await startLive(settings);
  await storePast(live, 'later', '~/shop/src');
  await expectPlace(live, 'later', '~/shop ~/shop inferred');
  expect(await placeOf(live, 'a')).toBe('~/shop ~/tax recorded');
  expect((await activityOf(live, 'a'))?.endedAt).not.toBeNull();
});

it('worktree and branch follow the agent, but nothing moves a session to another project', async () => {
  await write({ 'blog/.git/HEAD': 'ref: refs/heads/draft\n' });
  await using live = await startLive({ capture: 'full' });
  const expectBranch = (name: string) =>
    expect.poll(async () => (await activityOf(live, 'a'))?.branch, WAIT).toBe(name);

  await hook(live, 'a', 'SessionStart', 'shop/src');
  await expectBranch('main');
  expect(await placeOf(live, 'a')).toBe('~/shop ~/shop recorded');
  await hook(live, 'a', 'SessionStart', 'tax');
  await expectBranch('tax');
  expect(await placeOf(live, 'a')).toBe('~/shop ~/tax recorded');
  await hook(live, 'a', 'SessionStart', 'blog');
  await expectBranch('draft');
  expect(await placeOf(live, 'a')).toBe('~/shop ~/tax recorded');

  // What is stored at `full` stays out of an uplink at `redacted`.
  const sent = (await live.stored()).map((event) => gate(wireEvent(event), 'redacted').json);
  expect(sent.join()).not.toContain('shop');
});

it('a session whose start no hook has reported gets its project from a later call', async () => {
  await using live = await startLive({ capture: 'redacted' });
  await hook(live, 'a', 'PreToolUse', 'tax');
  await expectPlace(live, 'a', '~/shop ~/tax recorded');
});

it('no path is stored or passed on at the capture level metadata', async () => {
  await using live = await startLive({ capture: 'metadata' });
  await hook(live, 'a', 'SessionStart', 'tax');
  await hook(live, 'b', 'PreToolUse', 'tax');
  // This one was imported at a higher level.
  await storePast(live, 'imported', '~/tax');
  await expectPlace(live, 'imported', '~/shop ~/tax inferred');
  const events = await live.stored();
  const own = events.filter(({ session }) => session !== 'imported');
  const lowered = events.map((event) => gate(wireEvent(event), 'metadata').json);
  expect(JSON.stringify([own, lowered])).not.toMatch(/shop|tax/);
});

it('a hook call cannot state a project', async () => {
  await using live = await startLive({ capture: 'redacted' });
  await hook(live, 'a', 'SessionStart', 'notes');
  const post = (type: string) => {
    const events = [{ type, capture: 'redacted', data: { project: '~/shop', recorded: true } }];
    const record = { v: 3, agent: 'claude-code', hook: 'Stop', session: 'a', time: 1, events };
    const headers = { 'content-type': 'application/x-ndjson' };
    return live.post('claude-code', { ...record, ceiling: 'redacted' }, { headers });
  };
  expect((await post('x.claude-code.session.other')).body).toMatchObject({ accepted: 1 });
  await post('x.claude-code.session.project');
  await post('x.other.session.project');
  expect(await placeOf(live, 'a')).toBe('~/notes ~/notes inferred');
});

it('the token that agents can read cannot state a project', async () => {
  await using live = await startLive({}, { after: [httpPlugin] });
  const send = async (type: string) => {
    const headers = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };
    const body = `${buildWire({ type }).json}\n`;
    return (await live.call('POST /events', { as: 'owner-file', headers, body })).status;
  };
  expect([await send('x.a.session.project'), await send('x.a.session.branch')]).toEqual([403, 202]);
});

it('old sessions find their repository, even if their folder is gone', async () => {
  const cases: [cwd: string, worktree: string, hint?: JsonObject][] = [
    ['~/tax', '~/tax'],
    ['~/shop/src/deleted', '~/shop'],
    ['~/unpruned/src', '~/unpruned'],
    ['~/shop/src/.claude/worktrees/otter', '~/shop/src/.claude/worktrees/otter'],
    ['~/.codex/worktrees/1a2b/shop/src', '~/.codex/worktrees/1a2b/shop'],
    ['~/.cursor/worktrees/shop/1a2b', '~/.cursor/worktrees/shop/1a2b'],
    ['~/gone', '~/gone', { remote: 'git.example/acme/shop' }],
    ['~/gone-too', '~/gone-too', { remote: 'acme/shop' }],
  ];
  await using live = await startLive();
  for (const [cwd, , hint] of cases) await storePast(live, cwd, cwd, hint && { hint });
  await storePast(live, 'main', '~/shop');

  for (const [cwd, worktree] of cases) {
    await expectPlace(live, cwd, `~/shop ${worktree} inferred`);
    expect(await activityOf(live, cwd)).toMatchObject({ lastAt: Date.parse('2025-01-01') });
  }
  // An Event that says nothing new would only take space.
  expect((await live.stored()).filter(({ session }) => session === 'main')).toHaveLength(2);
});

it('removed worktrees share the project that they name, until their repository turns up', async () => {
  const hint = { remote: 'git.example/acme/shop' };
  const cases: [cwd: string, project: string, past?: Past][] = [
    ['~/conductor/workspaces/shop/lima', '~/conductor/workspaces/shop'],
    ['~/conductor/workspaces/shop/oslo', '~/conductor/workspaces/shop', { hint }],
    ['~/old/fix', '~/old/shop', { hint }],
    ['~/old/shop/src', '~/old/shop', { hint }],
  ];
  await using live = await startLive();
  for (const [cwd, , past] of cases) await storePast(live, cwd, cwd, past);
  for (const [cwd, project] of cases) await expectPlace(live, cwd, `${project} ${cwd} inferred`);

  await storePast(live, 'main', '~/shop');
  for (const [cwd] of cases) await expectPlace(live, cwd, `~/shop ${cwd} inferred`);
});

it('nothing is inferred from an ambiguous name, or for the paths of someone else', async () => {
  await write({ 'acme/web/.git/HEAD': '', 'globex/web/.git/HEAD': '' });
  await using live = await startLive();
  const sessions: [string, Past][] = [
    ['~/acme/web', {}],
    ['~/globex/web', {}],
    ['~/shop', {}],
    ['~/.codex/worktrees/1a2b/web', {}],
    ['~/.codex/worktrees/3c4d/shop', { hint: { remote: 'git.example/globex/shop' } }],
    ['~/shop-api', {}],
    ['~/tax', { host: 'another-machine' }],
    ['~/tax', { sender: 'ann-laptop' }],
  ];
  for (const [index, [cwd, past]] of sessions.entries()) {
    await storePast(live, `s${index}`, cwd, past);
  }
  await storePast(live, 'last', '~/unpruned');
  await expectPlace(live, 'last', '~/shop ~/unpruned inferred');

  for (const [index, [cwd]] of sessions.entries()) {
    const project = cwd.replace(/(?<=worktrees)\/\w+/, '');
    expect(await placeOf(live, `s${index}`)).toBe(`${project} ${cwd} inferred`);
  }
});
