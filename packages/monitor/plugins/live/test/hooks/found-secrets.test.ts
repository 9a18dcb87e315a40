// A secret that was found once is removed from the rest of its session.
import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';

import type { ImportProgress } from '@aepkit/api';
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { type Live, type Poster, startLive } from '../support.js';
import { claude } from '../transcripts/transcript-lines.js';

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
  tool_name: 'Bash',
  tool_input: { command },
  tool_response: { stdout },
});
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
