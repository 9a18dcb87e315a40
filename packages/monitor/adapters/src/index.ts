import type {
  AdapterDefinition,
  Coverage,
  HookSettings,
  IsCaller,
  Observe,
  ReadStatusLine,
  Replies,
  ShowsSession,
  Startup,
  Steering,
  TranscriptFormat,
} from './kit/index.js';

/** What an agent's entry point exports. */
export interface Agent {
  readonly adapter: AdapterDefinition;
  readonly hookSettings: HookSettings;
  readonly coverage: Coverage;
  /** Recognizes the agent's calls, if it also runs other agents' hooks. */
  readonly isCaller?: IsCaller;
  /** Reports what the agent is doing. Without it, only the process is watched. */
  readonly observe?: Observe;
  /** How to stop and pause the agent, if that's possible. */
  readonly steering?: Steering;
  /** Parses the input to the `statusLine` command, if the agent has that setting. */
  readonly readStatusLine?: ReadStatusLine;
  /** How to send the agent its next prompt, if that's possible. */
  readonly replies?: Replies;
  /** Recognizes a session on the screen, if the agent doesn't report every switch. */
  readonly showsSession?: ShowsSession;
  /** How `aep new` and the page start the agent, if they can. */
  readonly startup?: Startup;
}

/** An agent's name, and lazy loaders for its entry points. */
export interface AdapterEntry {
  readonly name: string;
  /** Other agents whose hooks this one also runs. Requires an `isCaller` export. */
  readonly runsHooksOf?: readonly string[];
  /** Set if the agent passes the same timestamp to every hook that it runs for a call. */
  readonly stampsCalls?: true;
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
    stampsCalls: true,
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
    runsHooksOf: ['claude-code'],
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
    stampsCalls: true,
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
];
