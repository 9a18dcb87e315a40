import type { Coverage, HookSettings } from '@aepkit/emitter/hooks';

/** The agent's name on every Event, and the vendor token of its own types. */
export const AGENT = 'claude-code';

/** Limits of what aepkit sees of Claude Code. Read by `@aepkit/agents`. */
export const coverage: Coverage = {
  recordedVersion: '2.1.332',
  partly: {
    turns: 'Claude Code does not report that you interrupt it. The turn ends when it next waits for a prompt or gets one.',
  },
  missing: {},
};

/** How Claude Code runs hooks. Read by `@aepkit/agents`. */
export const hookSettings: HookSettings = {
  title: 'Claude Code',
  file: '.claude/settings.json',
  folderVariable: 'CLAUDE_CONFIG_DIR',
  // `claude -p` and programs that start Claude Code have no terminal with a person.
  isAttended: ({ CLAUDE_CODE_ENTRYPOINT = 'cli', CLAUDE_CODE_SESSION_ATTENDED, CI = '' }) =>
    CLAUDE_CODE_ENTRYPOINT === 'cli' && CLAUDE_CODE_SESSION_ATTENDED !== '0' && ['', '0', 'false'].includes(CI),
  // `PostCompact` reports the same compaction.
  optionalHooks: ['PreCompact'],
  strictVersions: {
    program: 'claude',
    before: '2.1.101',
    hooks: {
      '1.0.85': ['SessionStart', 'SessionEnd', 'UserPromptSubmit', 'PreToolUse', 'PostToolUse', 'Notification', 'Stop', 'SubagentStop', 'PreCompact'],
      '2.0.45': ['PermissionRequest', 'SubagentStart'],
      '2.1.0': ['PostToolUseFailure'],
      '2.1.70': ['Setup', 'TeammateIdle', 'TaskCompleted', 'Elicitation', 'ElicitationResult', 'ConfigChange', 'WorktreeCreate', 'WorktreeRemove', 'InstructionsLoaded'],
    },
  },
  switchFiles: ({ folder, project, platform }) => {
    const managed = platform === 'darwin' ? '/Library/Application Support/ClaudeCode' : platform === 'win32' ? 'C:/Program Files/ClaudeCode' : '/etc/claude-code';
    const own = project === undefined ? [] : [`${project}/.claude/settings.json`, `${project}/.claude/settings.local.json`];
    return [`${folder}/settings.json`, ...own, `${folder}/remote-settings.json`, `${managed}/managed-settings.json`, `${managed}/managed-settings.d/`];
  },
  offSwitches: { disableAllHooks: true },
  problems({ valuesOf }) {
    const policy = valuesOf('allowManagedHooksOnly').find(({ file, value }) => value === true && /managed-settings|remote-settings/.test(file));
    return policy === undefined ? [] : [`your organization allows only its own hooks: "allowManagedHooksOnly" in ${policy.file}`];
  },
};
