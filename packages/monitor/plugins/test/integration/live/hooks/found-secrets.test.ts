// A secret that was found once is removed from the rest of its session.
import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';

import { adapter as claudeCode } from '@aepkit/adapters/claude-code';
import { REDACTION } from '@aepkit/endpoint/plugins';
import { createId } from '@aepkit/envelope';
import type { ImportProgress } from '@aepkit/model/api';
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { type Live, type Poster, startLive } from '../../../live/support.js';
import { claude } from '../../../live/transcripts/transcript-lines.js';

const FILE = 'PORT=80\nDB_PASSWORD=tiger-42\n';
const REPEAT = 'Sign in as admin with tiger-42';
const HIDDEN = 'Sign in as admin with [REDACTED:secret]';
/** Makes a call large enough to be read in a thread. */
const PADDING = 'x '.repeat(70_000);

function poster(live: Live, session_id: string, as: Poster = 'hook') {
  return (hook_event_name: string, members: object) =>
    live.post('claude-code', JSON.stringify({ session_id, hook_event_name, ...members }), { as });
}

const bash = (command: string, stdout = '') => ({
  cwd: '/project',
  tool_name: 'Bash',
  tool_input: { command },
  tool_response: { stdout },
});
const HOLD = { 'aep-hold': '60000' };
const READ = { tool_name: 'Read', tool_input: { file_path: '.env' }, tool_response: FILE };

it.each([
  ['the output of a command', 'PostToolUse', bash('cat .env', FILE), ''],
  ['a file that was read and not stored', 'PostToolUse', READ, ''],
  ['a prompt', 'UserPromptSubmit', { prompt: 'The password is tiger-42' }, ''],
  ['a large call', 'PostToolUse', bash('cat .env', FILE + PADDING), ''],
  ['a call before a large one', 'PostToolUse', READ, PADDING],
])('a secret in %s is removed from later calls', async (_, hook, members, padding) => {
  for (const capture of ['redacted', 'default']) {
    await using live = await startLive({ capture });
    await poster(live, 'one')(hook, members);
    for (const session of ['one', 'other']) {
      await poster(live, session)('PermissionRequest', { ...bash(REPEAT), padding });
    }
    const storedOf = async (name: string): Promise<string> =>
      JSON.stringify((await live.stored()).filter(({ session }) => session === name));
    expect(await storedOf('one')).toContain(HIDDEN);
    expect(await storedOf('one')).not.toContain('tiger');
    expect(await storedOf('other')).toContain(REPEAT);
  }
});

it("a stranger who names the owner's session can't blank out its words", async () => {
  await using live = await startLive({ capture: 'redacted' });
  await poster(live, 'one')('UserPromptSubmit', { prompt: 'Hello' });
  await poster(live, 'one', 'anonymous')('PostToolUse', READ);
  await poster(live, 'one')('Stop', { last_assistant_message: REPEAT });
  expect(JSON.stringify(await live.stored())).toContain(REPEAT);
});

it('an import removes a secret from the lines that were added since the last import', async () => {
  await using home = await tempDir();
  vi.stubEnv('CLAUDE_CONFIG_DIR', home.file('.claude'));
  onTestFinished(() => void vi.unstubAllEnvs());
  await using live = await startLive({ capture: 'redacted' });
  const session = claude();
  mkdirSync(dirname(home.file(session.file)), { recursive: true });

  async function importLines(...lines: object[]): Promise<void> {
    appendFileSync(
      home.file(session.file),
      lines.map((line) => `${JSON.stringify(line)}\n`).join(''),
    );
    await live.call('POST /api/import', { body: { from: ['claude-code'] } });
    const read = () => live.call<{ import?: ImportProgress }>('GET /api/import');
    await expect
      .poll(async () => (await read()).body.import?.state, { timeout: 30_000 })
      .toBe('done');
  }

  const use = { type: 'tool_use', id: 'c', name: 'Read', input: READ.tool_input };
  const result = { type: 'tool_result', tool_use_id: 'c', content: FILE };
  await importLines(
    session.user(0, 'Look around'),
    session.answer(1, { content: [use], stop: 'tool_use' }),
    session.user(2, [result], { promptId: undefined }),
    session.answer(3),
  );
  await importLines(session.user(10, REPEAT), session.answer(11));
  const stored = JSON.stringify(await live.stored());
  expect(stored).toContain(HIDDEN);
  expect(stored).not.toContain('tiger');
});

it('a secret that a hook command has found itself is removed from later calls', async () => {
  await using live = await startLive({ capture: 'redacted' });
  const call = { session_id: 'one', hook_event_name: 'PostToolUse', ...READ };
  const record = claudeCode.create({ host: 'box', ceiling: 'redacted' }).read(call);
  const headers = { 'content-type': 'application/x-ndjson' };
  await live.post('claude-code', JSON.stringify({ ...record, secrets: ['tiger-42'] }), { headers });
  await poster(live, 'one')('UserPromptSubmit', { prompt: REPEAT });
  const stored = JSON.stringify(await live.stored());
  expect(stored).toContain(HIDDEN);
  expect(stored).not.toContain('tiger');
});

it("the secrets of a stranger's session stay out of its answers and notifications", async () => {
  await using live = await startLive({ capture: 'redacted' });
  const session = await live.open('claude-code', 'owner-file');
  await session.hook('PostToolUse', READ);
  const asked = session.hook('PermissionRequest', bash('make'), { headers: HOLD });
  const { id } = await session.waitFor('attention.requested');
  const body = { decision: { option: 'deny', text: REPEAT } };
  await live.call(`POST ${session.path}/requests/${id}/decision`, { body });
  expect(JSON.stringify((await asked).body)).toContain(REPEAT);
  await session.hook('Stop');
  expect(JSON.stringify(await live.stored())).not.toContain('tiger');
  const from = { ...session.name, sender: 'local:agents' };
  expect(live.service(REDACTION)?.hideSecrets(REPEAT, from)).toBe(HIDDEN);
});

it('a request can still be answered if a secret in it is found while its hook reconnects', async () => {
  await using live = await startLive({ capture: 'redacted' });
  const session = await live.open();
  const headers = { ...HOLD, 'idempotency-key': createId() };
  const ask = () => session.hook('PermissionRequest', bash(REPEAT), { headers });
  const first = ask();
  const { id } = await session.waitFor('attention.requested');
  live.service(REDACTION)?.secrets.of(session.name.session).add('tiger-42');

  const second = ask();
  expect((await Promise.race([first, second])).body).toMatchObject({ held: 'released' });
  const body = { decision: { option: 'allow' } };
  await live.call(`POST ${session.path}/requests/${id}/decision`, { body });
  expect((await second).body).toMatchObject({ decision: { behavior: 'allow' } });
});

it('after a restart, a request whose secret is forgotten can still be seen and allowed', async () => {
  await using data = await tempDir();
  const settings = { capture: 'redacted', data: data.path };
  const headers = { ...HOLD, 'idempotency-key': createId() };
  const call = { session_id: 'one', hook_event_name: 'PermissionRequest', ...bash(REPEAT) };
  const before = await startLive(settings);
  const session = await before.open('claude-code', 'hook', 'one');
  await session.hook('PostToolUse', READ);
  const first = before.post('claude-code', call, { headers }).catch(() => undefined);
  const { id } = await session.waitFor('attention.requested');
  await Promise.all([before.close(), first]);

  await using live = await startLive(settings);
  const second = live.post('claude-code', call, { headers });
  const readPreview = async () =>
    (await live.call(`GET /api/preview?session=one&event=${id}`)).body;
  await expect.poll(readPreview).toMatchObject({ preview: { blocks: [{ text: REPEAT }] } });
  const body = { decision: { option: 'allow' } };
  await live.call(`POST ${session.path}/requests/${id}/decision`, { body });
  expect((await second).body).toMatchObject({ decision: { behavior: 'allow' } });
  expect(JSON.stringify(await live.stored())).not.toContain('tiger');
});

it('a live transcript reminds the monitor of secrets that no hook has shown it', async () => {
  await using home = await tempDir();
  vi.stubEnv('CLAUDE_CONFIG_DIR', home.file('.claude'));
  onTestFinished(() => void vi.unstubAllEnvs());
  await using live = await startLive({ capture: 'redacted' });
  const lines = claude((seconds) => new Date(Date.now() + 1000 * seconds).toISOString());
  const transcript_path = home.file(lines.file);
  const use = { type: 'tool_use', id: 'c', name: 'Read', input: READ.tool_input };
  const result = { type: 'tool_result', tool_use_id: 'c', content: FILE };
  const content = [{ type: 'text', text: REPEAT }];
  const transcript = [
    lines.user(-60, 'Look around'),
    lines.answer(-59, { content: [use], stop: 'tool_use' }),
    lines.user(-58, [result], { promptId: undefined }),
    lines.answer(60, { content, stop: 'tool_use' }),
    ...lines.call(61),
  ];
  mkdirSync(dirname(transcript_path), { recursive: true });
  appendFileSync(transcript_path, transcript.map((line) => `${JSON.stringify(line)}\n`).join(''));

  await poster(live, lines.id)('UserPromptSubmit', { prompt: 'Go on', transcript_path });
  const read = async () => JSON.stringify(await live.stored());
  await expect.poll(read, { timeout: 30_000 }).toContain('Sign in');
  expect(await read()).not.toContain('tiger');
});
