import type { JsonObject } from '@aepkit/envelope';

import {
  type HookProblem,
  type HookSettings,
  type HookSituation,
  objects,
  own,
  ownString,
  parseAllowRules,
} from '../kit/index.js';

/** The hooks that Kimi Code had before version 0.32.0. */
const ORIGINAL_HOOKS = [
  'SessionStart',
  'SessionEnd',
  'UserPromptSubmit',
  'Stop',
  'StopFailure',
  'Interrupt',
  'PreToolUse',
  'PostToolUse',
  'PostToolUseFailure',
  'PermissionRequest',
  'PermissionResult',
  'SubagentStart',
  'SubagentStop',
  'PreCompact',
  'PostCompact',
  'Notification',
];
const HOOKS = [
  ...ORIGINAL_HOOKS,
  'TurnStarted',
  'UserPromptQueued',
  'TaskStarted',
  'SessionHeartbeat',
];
const MAX_TIMEOUT_S = 600;

export const hookSettings: HookSettings = {
  title: 'Kimi Code',
  file: '.kimi-code/config.toml',
  isUserOnly: true,
  folderVariable: 'KIMI_CODE_HOME',
  resumeCommand: 'kimi --session',
  versions: { program: 'kimi', oldest: '0.28.1', isSlow: true },
  strictVersions: { before: '0.32.0', hooks: { '0': ORIGINAL_HOOKS } },
  problems: findInvalidHooks,
  permissions: {
    files: ({ folder }) => [`${folder}/config.toml`],
    findAllowed(settings) {
      const rules = objects(own(settings.permission, 'rules'));
      const allowRules = rules.filter(({ decision }) => decision === 'allow');
      return parseAllowRules(
        allowRules.map(({ pattern }) => pattern),
        'Bash',
      );
    },
  },
  mcp: {
    file: ({ folder }) => `${folder}/mcp.json`,
    member: 'mcpServers',
    entry: (command, args, env) => ({ command, args, env }),
  },
};

/** One invalid table disables all hooks, with only a warning. Later versions may accept more. */
function findInvalidHooks({ settings }: HookSituation): readonly HookProblem[] {
  return objects(settings.hooks).flatMap((table, index) => {
    const field = findInvalidField(table);
    if (field === undefined) return [];
    return {
      code: field === 'event' ? 'unknown-hook' : 'invalid-settings',
      message: `Kimi Code may run no hooks: version 2.1.0 rejects "${field}" in table ${index + 1} of [[hooks]]`,
      remedy: 'Check the file with: kimi doctor',
    };
  });
}

function findInvalidField(table: JsonObject): string | undefined {
  const { timeout = 1, matcher = '' } = table;
  const isValid: Readonly<Record<string, boolean>> = {
    event: HOOKS.includes(ownString(table, 'event') ?? ''),
    command: (ownString(table, 'command') ?? '') !== '',
    matcher: typeof matcher === 'string',
    timeout: Number.isInteger(timeout) && Number(timeout) >= 1 && Number(timeout) <= MAX_TIMEOUT_S,
  };
  return Object.keys({ ...isValid, ...table }).find((name) => own(isValid, name) !== true);
}
