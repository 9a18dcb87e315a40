import '@aepkit/testkit/home-guard';

import { expect, it } from 'vitest';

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
