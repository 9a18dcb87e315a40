import {
  type AdapterDefinition,
  commonHooks,
  commonSpec,
  commonTool,
  type Coverage,
  defineAdapter,
  type HookCall,
  type HookEvent,
  type HookSettings,
  type IsCaller,
  ownString,
  promptEvent,
  type ToolCall,
} from '@aepkit/adapter-kit';

export const AGENT = 'vscode';

export const coverage: Coverage = {
  recordedVersion: undefined,
  partly: {
    turns:
      'A turn that fails, or that you stop, may show as working until the next prompt. A session ends only when its window closes.',
    outcomes:
      'Only the transcript shows that a tool has failed, and not why. A command counts as a success whatever its exit code is.',
    past: 'VS Code writes transcripts only while it has hooks, and keeps about 20 for each workspace. They have no results.',
  },
  missing: {
    subagents: 'Subagent calls are not labeled, and a subagent task can appear as a turn.',
    tokens: 'VS Code does not report tokens.',
    permissions: 'VS Code does not report when it needs you. The session still shows as working.',
    answers: 'Answer permission prompts in VS Code.',
  },
  signals: { transcript: 'what the agent says, tools that fail' },
};

/** The user data folders on Linux, macOS, Windows and remote machines. */
export const USER_FOLDERS: readonly string[] = [
  ...['.config', 'Library/Application Support', 'AppData/Roaming'].flatMap((folder) => [
    `${folder}/Code/User`,
    `${folder}/Code - Insiders/User`,
  ]),
  '.vscode-server/data/User',
  '.vscode-server-insiders/data/User',
];

export const hookSettings: HookSettings = {
  title: 'VS Code',
  // VS Code reads hooks from Copilot CLI's folder, but ignores `COPILOT_HOME`. A separate file lets
  // you connect and disconnect each agent independently.
  folder: '.copilot',
  file: '.copilot/hooks/aepkit-vscode.json',
  projectFile: '.github/hooks/aepkit-vscode.json',
  foundIn: USER_FOLDERS.map((folder) => `${folder}/globalStorage/github.copilot-chat`),
  // VS Code also accepts `windows`, but Copilot CLI runs the same file and doesn't.
  onWindows: { powerShellMember: 'powershell' },
  isFlat: true,
  isLenient: true,
};

/**
 * VS Code also runs Copilot CLI's hooks, and optionally Claude Code's. A window with no folder has
 * no transcript, and then only the order of the payload's fields identifies the caller.
 */
export const isCaller: IsCaller = (payload) => {
  if (!('timestamp' in payload)) return false;
  const transcript = ownString(payload, 'transcript_path');
  if (transcript !== undefined) return /\.copilot-chat[\\/]transcripts[\\/]/i.test(transcript);
  const [first, second] = Object.keys(payload);
  return first === 'timestamp' && second === 'hook_event_name';
};

/** Maps the hooks of Copilot in VS Code to Events (AEP-0002 Annex A.5). */
export const adapter: AdapterDefinition = defineAdapter({
  agent: AGENT,
  hooks: {
    SessionStart: startSession,
    // `SessionStart` only fires for a new chat.
    UserPromptSubmit: (call) => [
      { ...startSession(call), isImplied: true },
      promptEvent(call.text('prompt')),
    ],
    PreToolUse: (call) => ({ type: 'tool.requested', tool: readTool(call) }),
    PostToolUse: (call) => ({
      type: 'tool.completed',
      tool: readTool(call),
      data: { result: call.value('tool_response') },
    }),
    ...commonHooks(AGENT, 'Stop', 'SubagentStart', 'SubagentStop'),
    // There's no hook after a compaction.
    PreCompact: commonSpec(AGENT).hooks.PostCompact,
  },
  session: (payload) => payload.session_id ?? 'unknown',
  // Hooks have no turn id. Only transcript steps set `turn_id`.
  run: (call) => call.token('turn_id'),
  time: (call) => Date.parse(call.text('timestamp') ?? ''),
});

function startSession(call: HookCall): HookEvent {
  return {
    type: 'session.started',
    data: {
      client: { name: AGENT },
      'gen_ai.request.model': call.token('model'),
      cwd: call.text('cwd'),
    },
  };
}

/** Strips the suffix that VS Code adds to call ids in hooks, so that they match the transcript. */
function readTool(call: HookCall): ToolCall {
  const tool = commonTool(call);
  return { ...tool, call: tool.call?.replace(/(?<=.)__vscode-\d+$/, '') };
}
