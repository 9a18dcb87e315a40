import type { StartSituation, Startup } from '@aepkit/adapter-kit';
import { expect, it } from 'vitest';

import { startup as claude } from '../src/claude-code/index.js';
import { startup as codex } from '../src/codex/index.js';
import { startup as opencode } from '../src/opencode/index.js';

function plan({ remote }: Startup, files: readonly object[], more: Partial<StartSituation> = {}) {
  const layers = files.map((settings, index) => ({ file: `file${index}`, settings }));
  const place = { account: '/account', project: '/shop', folders: ['/shop'], env: {} };
  const result = remote.plan({ ...place, layers, isResume: false, earlier: [], ...more });
  if ('refusal' in result) return { line: 'refused', variables: [] };
  return { line: result.args.join(' '), variables: result.variables };
}

const ASK = '--ask-for-approval on-request';
const OPEN = { sandbox_mode: 'danger-full-access' };
const PROFILE = { default_permissions: 'careful' };
const turn = (type: string, id?: string, more: object = {}) => ({
  payload: { sandbox_policy: { type }, active_permission_profile: { id }, ...more },
});

it.for([
  [[], ASK],
  [[PROFILE], ASK],
  [[{ sandbox_mode: 'read-only', approval_policy: 'never' }], ASK],
  [[OPEN], `--sandbox workspace-write ${ASK}`],
  [[{ profile: 'a', profiles: { a: OPEN } }], `--sandbox workspace-write ${ASK}`],
  [[{ sandbox_mode: 'read-only' }, OPEN], `--sandbox read-only ${ASK}`],
  [[OPEN, PROFILE], 'refused'],
  [[{ default_permissions: ':danger-full-access' }], 'refused'],
  [[{ approval_policy: { granular: {} } }], ''],
  [[{ approval_policy: 'untrusted' }, { approval_policy: 'never' }], 'refused'],
  [[{ projects: { '/shop': { trust_level: 'untrusted' } } }], ''],
  [[{ projects: { '/blog': { trust_level: 'untrusted' } } }], ASK],
  [[{}, { approvals_reviewer: 'auto_review' }], `${ASK} --config approvals_reviewer=user`],
] as const)('Codex with the settings %j: %s', ([files, line]) => {
  expect(plan(codex, files).line).toBe(line);
});

it.for([
  ['-p careful', true],
  ['-c sandbox_workspace_write.network_access=false', true],
  ['--config=shell_environment_policy.inherit=none', true],
  ['-c model=small', false],
  [`${ASK} --config approvals_reviewer=user`, false],
] as const)('a remote start would drop a limit of codex %s: %s', ([args, isLimit]) => {
  expect(codex.remote.limitingFlags.test(args)).toBe(isLimit);
});

const REVIEWED = turn('workspace-write', undefined, { approvals_reviewer: 'auto_review' });
const OPENED = { payload: { thread_settings: { permission_profile: { type: 'disabled' } } } };

it.for([
  [{}, [], 'refused', ASK],
  [{}, [turn('read-only')], ASK, `--sandbox read-only ${ASK}`],
  [{}, [turn('danger-full-access')], `--sandbox workspace-write ${ASK}`, ASK],
  [{}, [turn('workspace-write'), OPENED], `--sandbox workspace-write ${ASK}`, ASK],
  [{}, [REVIEWED], `${ASK} --config approvals_reviewer=user`, ASK],
  [{}, [turn('workspace-write', 'careful')], ASK, 'refused'],
  [OPEN, [turn('workspace-write', 'careful')], 'refused', 'refused'],
  [PROFILE, [turn('read-only', 'careful')], ASK, ASK],
  [PROFILE, [turn('read-only')], ASK, 'refused'],
  [PROFILE, [turn('danger-full-access')], 'refused', ASK],
] as const)('Codex with %j after %j, resumed: %s, new: %s', ([settings, earlier, ...lines]) => {
  const plans = [true, false].map((isResume) => plan(codex, [settings], { earlier, isResume }));
  expect(plans.map(({ line }) => line)).toEqual(lines);
});

it.for([
  [['bypassPermissions'], 'default'],
  [['plan', 'acceptEdits'], 'default'],
  [['auto', 'plan'], 'plan'],
  [['dontAsk'], 'dontAsk'],
] as const)('Claude Code with the modes %j starts in %s', ([modes, mode]) => {
  const files = modes.map((defaultMode) => ({ permissions: { defaultMode } }));
  expect(plan(claude, files).line).toMatch(`--permission-mode ${mode}`);
});

const ASKING = { permission: { edit: 'ask', bash: { '*': 'ask', 'ls *': 'allow' } } };
const GIT = { permission: { bash: { 'git *': 'allow' } } };

it.for([
  [[ASKING, GIT], true],
  [[{ permission: 'ask' }], true],
  [[{ permission: { '*': 'allow', edit: 'deny', bash: 'ask' } }], true],
  [[{ permissions: [{ action: '*', resource: '*', effect: 'ask' }] }], true],
  [[], false],
  [[{ permission: { bash: 'ask' } }], false],
  [[{ permission: { edit: 'ask', bash: 'ask', '*': 'allow' } }], false],
  [[{ permission: { edit: 'ask', bash: 'ask' } }, GIT], false],
  [[ASKING, { permissions: [{ action: 'shell', resource: '*', effect: 'allow' }] }], false],
  [[ASKING, { agent: { build: { permission: { edit: 'allow' } } } }], false],
  [[{ session: { permissions: 'autoaccept' } }, ASKING], false],
] as const)('OpenCode with the settings %j may start: %s', ([files, mayStart]) => {
  expect(plan(opencode, files).line).toBe(mayStart ? '' : 'refused');
});

it('OpenCode is refused if a variable can override its permissions', () => {
  const env = { OPENCODE_PERMISSION: '"allow"' };
  expect(plan(opencode, [ASKING], { env }).line).toBe('refused');
});

it.for([
  ['AWS_*', { env: { CLAUDE_CODE_USE_BEDROCK: '1' } }, claude],
  ['GOOGLE_*', { env: { CLAUDE_CODE_USE_VERTEX: 1 } }, claude],
  ['ACME', { apiKeyHelper: 'echo $ACME' }, claude],
  ['ACME', { model_providers: { acme: { env_key: 'ACME' } } }, codex],
  ['AWS_*', { model_provider: 'amazon-bedrock' }, codex],
  ['ACME', { provider: { acme: { options: { apiKey: '{env:ACME}' } } } }, opencode],
  ['AWS_*', { model: 'amazon-bedrock/claude' }, opencode],
] as const)('an agent gets %s only with the settings %j', ([name, settings, agent]) => {
  expect(plan(agent, [ASKING, settings]).variables).toContain(name);
  expect(plan(agent, [ASKING]).variables).not.toContain(name);
});

it.for([
  ['Bash(python3 *)', 'Bash', 'cd src && python3 x.py', true],
  ['Bash(make:*)', 'Bash', 'make', true],
  ['WebFetch(domain:example.com)', 'WebFetch', 'https://example.com/a', true],
  ['mcp__db__query', 'mcp__db__query', '', true],
  ['Bash', 'Bash', 'make', false],
  ['Bash(*)', 'Bash', '* x', false],
  ['Bash(sh *)', 'Bash', 'shellcheck sh x', false],
  ['Edit(make)', 'Bash', 'make', false],
] as const)('Claude Code may offer %s for %s %j: %s', ([rule, tool, subject, isOffered]) => {
  expect(claude.remote.savedRules?.isOffered(rule, tool, subject)).toBe(isOffered);
});
