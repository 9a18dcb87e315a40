import { readFile, rm } from 'node:fs/promises';

import { expect, it, onTestFinished } from 'vitest';

import { allowCommand, createRule, findAllowRules } from '../src/hooks.js';
import { loadAgent } from '../src/index.js';

const claude = await loadAgent('claude-code');

function ask(command: string, ruleContent: string, ceiling?: 'metadata') {
  const rules = [{ toolName: 'Bash', ruleContent }];
  const suggestion = { type: 'addRules', behavior: 'allow', destination: 'localSettings', rules };
  const payload = {
    session_id: 's',
    hook_event_name: 'PermissionRequest',
    tool_name: 'Bash',
    tool_input: { command },
    permission_suggestions: [{ type: 'setMode', mode: 'bypassPermissions' }, suggestion],
  };
  const record = claude.adapter.create({ host: 'h', ceiling }).read(payload, { isWaiting: true });
  return { payload, suggestion, data: record.events[0]?.data };
}

it('a request shows the whole rule, and Claude Code gets no other suggestion with it', () => {
  const { payload, suggestion, data } = ask('npm run deploy', 'npm run *');
  expect(data).toHaveProperty('options.2', {
    id: 'always-allow',
    label: 'Always allow, in this project, from now on:\nBash(npm run *)',
  });
  const output = (keepsRule?: true): unknown =>
    JSON.parse(claude.adapter.output(payload, { behavior: 'allow', keepsRule }));
  const DECISION = 'hookSpecificOutput.decision';
  expect(output(true)).toHaveProperty(`${DECISION}.updatedPermissions`, [suggestion]);
  expect(output()).toHaveProperty(DECISION, { behavior: 'allow' });
});

it('a plan offers to accept edits, and only that choice changes the mode', () => {
  const payload = {
    ...ask('ls', 'ls *').payload,
    tool_name: 'ExitPlanMode',
    tool_input: { plan: 'Move' },
  };
  const { events } = claude.adapter.create({ host: 'h' }).read(payload, { isWaiting: true });
  expect(events[0]?.data).toHaveProperty('options.2.label', expect.stringContaining('Edit files'));
  const output = (keepsRule?: true): string =>
    claude.adapter.output(payload, { behavior: 'allow', keepsRule });
  expect(JSON.parse(output(true))).toHaveProperty('hookSpecificOutput.decision', {
    behavior: 'allow',
    updatedInput: { plan: 'Move' },
    updatedPermissions: [{ type: 'setMode', mode: 'acceptEdits', destination: 'session' }],
  });
  expect(output()).not.toContain('updatedPermissions');
});

const TOKEN = `ghp_${'aB3'.repeat(12)}`;

it('a secret in the call does not hide the rule, since the owner sees the real call', () => {
  const { data } = ask(`deploy --token ${TOKEN}`, 'deploy *');
  expect(data).toHaveProperty('options.2.id', 'always-allow');
  expect(JSON.stringify(data)).not.toContain(TOKEN);
});

it.each([
  ['a secret in the rule', ask('deploy', `deploy --token ${TOKEN}`)],
  ['a second line in the rule', ask('ls', 'ls)\nBash(ls')],
  ['an invisible character in the rule', ask('ls', 'ls\u202e*')],
  ['a rule that nobody would read', ask('ls', 'ls '.repeat(300))],
  ['no stored text', ask('ls', 'ls *', 'metadata')],
])('a request with %s offers only allow and deny', (_what, { data }) => {
  expect(data?.options).toMatchObject([{ id: 'allow' }, { id: 'deny' }]);
});

it.each([
  'npm *',
  'a && b',
  'a "b"',
  'a $B',
  'A=1 b',
  'a\nb',
  'ls ~',
  'a) b',
  'npx aep inbox answer',
  'AEP inbox',
])('aepkit writes no rule for the command %j', (command) => {
  expect(createRule(claude, command)).toBeUndefined();
});

it.each(['env', '/usr/bin/env A=1', 'bash -c', 'python3.12', 'timeout 5', 'npm run', 'git'])(
  'Codex gets no rule for %j, since that would allow every command',
  async (command) => {
    expect(createRule(await loadAgent('codex'), command)).toBeUndefined();
    expect(createRule(claude, command)).toBe(`Bash(${command})`);
  },
);

it.each(['claude-code', 'codex'])('a rule goes into the settings of %s once', async (agent) => {
  const shown = await allowCommand(agent, 'npm test', { dryRun: true });
  onTestFinished(() => rm(shown.file, { force: true }));
  expect(await findAllowRules(agent)).toEqual([]);
  await allowCommand(agent, 'npm test');
  await allowCommand(agent, 'npm test');
  expect(await readFile(shown.file, 'utf8')).toBe(shown.after);
  expect(await findAllowRules(agent)).toEqual([{ file: shown.file, command: 'npm test' }]);
});
