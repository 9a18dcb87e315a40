interface Place {
  readonly folder: string;
  readonly project: string | undefined;
  readonly platform: string;
}

interface SwitchFile {
  readonly file: string;
  readonly settings: Readonly<Record<string, unknown>>;
}

/** How Claude Code runs hooks. Read by `@aepkit/agents`. */
export const hookSettings = {
  title: 'Claude Code',
  file: '.claude/settings.json',
  folderVariable: 'CLAUDE_CONFIG_DIR',
  timeoutUnitMs: 1000,
  // `claude -p` and programs that start Claude Code have no terminal with a person.
  isAttended: ({ CLAUDE_CODE_ENTRYPOINT = 'cli', CLAUDE_CODE_SESSION_ATTENDED, CI = '' }: Readonly<Record<string, string | undefined>>): boolean =>
    CLAUDE_CODE_ENTRYPOINT === 'cli' && CLAUDE_CODE_SESSION_ATTENDED !== '0' && ['', '0', 'false'].includes(CI),
  // `PostCompact` tells of the same compaction.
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
  switchFiles: ({ folder, project, platform }: Place): string[] => {
    const managed = platform === 'darwin' ? '/Library/Application Support/ClaudeCode' : platform === 'win32' ? 'C:/Program Files/ClaudeCode' : '/etc/claude-code';
    const own = project === undefined ? [] : [`${project}/.claude/settings.json`, `${project}/.claude/settings.local.json`];
    return [`${folder}/settings.json`, ...own, `${folder}/remote-settings.json`, `${managed}/managed-settings.json`, `${managed}/managed-settings.d/`];
  },
  offSwitch: 'disableAllHooks',
  problems: ({ switches }: { readonly switches: readonly SwitchFile[] }): string[] => {
    const policy = switches.find(({ file, settings }) => settings.allowManagedHooksOnly === true && /managed-settings|remote-settings/.test(file));
    return policy === undefined ? [] : [`your organization allows only its own hooks: "allowManagedHooksOnly" in ${policy.file}`];
  },
} as const;
