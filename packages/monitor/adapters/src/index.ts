import type {
  AdapterDefinition,
  Coverage,
  HookSettings,
  IsCaller,
  Observe,
  ReadStatusLine,
  Replies,
  Startup,
  Steering,
  TranscriptFormat,
} from '@aepkit/adapter-kit';

/** What the entry of one agent exports. */
export interface Agent {
  /** Turns hook calls of the agent into Events. */
  readonly adapter: AdapterDefinition;
  /** How the agent runs hooks. */
  readonly hookSettings: HookSettings;
  /** Limits of what aepkit sees of the agent. */
  readonly coverage: Coverage;
  /** For an agent that also runs the hooks of others: recognises its calls. */
  readonly isCaller?: IsCaller;
  /** Says what the agent does. Without it, only its process is watched. */
  readonly observe?: Observe;
  /** How the agent can be stopped and paused. Default: not at all. */
  readonly steering?: Steering;
  /** For an agent with a command in `statusLine` of its settings file: reads its input. */
  readonly readStatusLine?: ReadStatusLine;
  /** How the next prompt reaches the agent. Default: only through its terminal. */
  readonly replies?: Replies;
  /** How `aep new` and the page start the agent. Default: they can't. */
  readonly startup?: Startup;
}

/** An agent, and how to load its entries. */
export interface AdapterEntry {
  readonly name: string;
  /** Other agents whose hooks it also runs. Its entry then exports `isCaller`. */
  readonly runsHooksOf?: readonly string[];
  readonly load: () => Promise<Agent>;
  readonly loadTranscript?: () => Promise<{ readonly transcript: TranscriptFormat }>;
}

/** Every supported agent. Importing this list loads none of them. */
export const ADAPTERS: readonly AdapterEntry[] = [
  {
    name: 'claude-code',
    load: () => import('./claude-code/index.js'),
    loadTranscript: () => import('./claude-code/transcript.js'),
  },
  {
    name: 'codex',
    load: () => import('./codex/index.js'),
    loadTranscript: () => import('./codex/transcript.js'),
  },
  {
    name: 'gemini-cli',
    load: () => import('./gemini-cli/index.js'),
    loadTranscript: () => import('./gemini-cli/transcript.js'),
  },
  {
    name: 'opencode',
    load: () => import('./opencode/index.js'),
    loadTranscript: () => import('./opencode/transcript.js'),
  },
  {
    name: 'pi',
    load: () => import('./pi/index.js'),
    loadTranscript: () => import('./pi/transcript.js'),
  },
  {
    name: 'copilot-cli',
    runsHooksOf: ['claude-code', 'vscode'],
    load: () => import('./copilot-cli/index.js'),
    loadTranscript: () => import('./copilot-cli/transcript.js'),
  },
  {
    name: 'cline',
    load: () => import('./cline/index.js'),
    loadTranscript: () => import('./cline/transcript.js'),
  },
  {
    name: 'qwen-code',
    load: () => import('./qwen-code/index.js'),
    loadTranscript: () => import('./qwen-code/transcript.js'),
  },
  {
    name: 'kilocode',
    load: () => import('./kilocode/index.js'),
    loadTranscript: () => import('./kilocode/transcript.js'),
  },
  {
    name: 'kimi-code',
    load: () => import('./kimi-code/index.js'),
    loadTranscript: () => import('./kimi-code/transcript.js'),
  },
  {
    name: 'cursor',
    runsHooksOf: ['claude-code'],
    load: () => import('./cursor/index.js'),
    loadTranscript: () => import('./cursor/transcript.js'),
  },
  {
    name: 'vscode',
    runsHooksOf: ['claude-code', 'copilot-cli'],
    load: () => import('./vscode/index.js'),
    loadTranscript: () => import('./vscode/transcript.js'),
  },
];
