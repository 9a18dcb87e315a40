import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { afterEach, expect, it, vi } from 'vitest';

import { loadAgent } from '../src/list.js';
import { createObserver } from '../src/observe.js';
import { findTranscripts, rememberAccount, transcriptAt } from '../src/transcripts.js';

afterEach(() => {
  vi.unstubAllEnvs();
});

/** Returns a function that writes a file into a new home folder. */
function useHome(home: string): (name: string, text?: string) => string {
  vi.stubEnv('HOME', home);
  vi.stubEnv('USERPROFILE', home);
  vi.stubEnv('AEP_STATE', join(home, 'state'));
  return (name, text = '{}\n') => {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), text);
    return join(home, name);
  };
}

it('the default account, those beside it and that of the environment count, each file once', async () => {
  await using dir = await tempDir();
  const write = useHome(dir.path);
  for (const folder of ['.claude', '.claude-work', 'elsewhere', '.claudette']) {
    write(`${folder}/projects/shop/a.jsonl`);
  }
  symlinkSync(dir.file('.claude'), dir.file('.claude2'), 'junction');
  vi.stubEnv('CLAUDE_CONFIG_DIR', dir.file('elsewhere'));
  const accounts = (await findTranscripts('claude-code')).map(({ account }) => account);
  expect(accounts.sort()).toEqual(
    ['.claude', '.claude-work', 'elsewhere'].map((name) => dir.file(name)),
  );
});

it.each([
  ['claude-code', 'CLAUDE_CONFIG_DIR', 'projects/shop/a.jsonl'],
  ['codex', 'CODEX_HOME', 'sessions/rollout-a.jsonl'],
  ['gemini-cli', 'GEMINI_CLI_HOME', '.gemini/tmp/shop/chats/a.jsonl'],
  ['pi', 'PI_CODING_AGENT_SESSION_DIR', 'a.jsonl'],
  ['qwen-code', 'QWEN_RUNTIME_DIR', 'projects/shop/chats/a.jsonl'],
])(
  'a folder of %s in %s counts for other processes once it is remembered',
  async (agent, variable, name) => {
    await using dir = await tempDir();
    const path = useHome(dir.path)(`work/${name}`);
    const remember = async (dryRun: boolean): Promise<void> => {
      vi.stubEnv(variable, dir.file('work'));
      expect(await rememberAccount(agent, { dryRun })).not.toEqual([]);
      vi.stubEnv(variable, undefined);
    };
    await remember(true);
    expect(await transcriptAt(agent, path)).toBeUndefined();
    await remember(false);
    expect(await findTranscripts(agent)).toEqual([await transcriptAt(agent, path)]);
  },
);

it('a damaged note of an account is skipped', async () => {
  await using dir = await tempDir();
  const write = useHome(dir.path);
  write('state/accounts/claude-code/a.json', '{"folder":');
  write('state/accounts/claude-code/b.json', '{"folder":"/srv","transcripts":[7,""]}');
  write('.claude/projects/shop/a.jsonl');
  expect(await findTranscripts('claude-code')).toHaveLength(1);
});

it('the status of a session comes from the folder of its account', async () => {
  await using dir = await tempDir();
  const status = { sessionId: 's', status: 'busy', statusUpdatedAt: 5 };
  useHome(dir.path)('.claude-work/sessions/7.json', JSON.stringify(status));
  const observe = createObserver(await loadAgent('claude-code'));
  const session = { session: 's', pid: 7, turn: undefined, isAsking: false };
  expect(observe(session).state).toBe('unknown');
  expect(observe({ ...session, account: dir.file('.claude-work') }).state).toBe('busy');
});
