// Answers about the collector itself: its agents, settings, imports, browsers and uplink.
import {
  boolean,
  list,
  number,
  numberOrNull,
  object,
  oneOf,
  optional,
  string,
  stringOrNull,
  type TypeOf,
} from './builders.js';

/**
 * Hook calls of one agent. `refused` counts rejected ones, `waiting` those on disk. `holdMs` is how
 * long a permission prompt waits for an answer. `categories` is the setting `capture-category`,
 * with entries such as `tool=redacted`.
 */
const HOOKS = object({
  lastCallAt: numberOrNull,
  refused: number,
  waiting: optional(number),
  holdMs: number,
  capture: string,
  categories: list(string),
});
/**
 * An agent. `limits` say what aepkit cannot see of it. With `needsHold`, aepkit can answer its
 * permission prompts only if the hooks have `--hold`.
 */
export const KNOWN_AGENT = object({
  agent: string,
  title: string,
  limits: list(string),
  needsHold: boolean,
  hooks: optional(HOOKS),
});
/** Value of {@link KNOWN_AGENT}. */
export type KnownAgent = TypeOf<typeof KNOWN_AGENT>;

/**
 * An agent on this machine. It is `outdated` if connecting it again would change its hooks, for
 * example after an upgrade.
 */
export const AGENT_SETUP = object({
  agent: string,
  title: string,
  file: string,
  found: boolean,
  connected: boolean,
  outdated: boolean,
  problems: list(string),
  notes: list(string),
});
/** Value of {@link AGENT_SETUP}. */
export type AgentSetup = TypeOf<typeof AGENT_SETUP>;

const origin = oneOf('flag', 'environment', 'file', 'default');
/** Settings that set-up asks for. The origin `default` says that nobody has chosen yet. */
export const CHOSEN = object({
  capture: object({ value: string, origin }),
  autostart: object({ value: boolean, origin }),
});
/** Value of {@link CHOSEN}. */
export type Chosen = TypeOf<typeof CHOSEN>;

/** Answer of `GET /api/setup`. */
export const SETUP = object({ agents: list(AGENT_SETUP), settings: CHOSEN });
/** Value of {@link SETUP}. */
export type SetupState = TypeOf<typeof SETUP>;

const FOUND = object({
  agent: string,
  files: number,
  bytes: number,
  since: numberOrNull,
  newFiles: number,
  newBytes: number,
  recentFiles: number,
});
/**
 * Transcripts of one agent.
 * - `since`: start of the oldest session. Null if there is none.
 * - `newFiles`, `newBytes`: not read yet, or changed since.
 * - `recentFiles`: the agent may still write them. The end of their last turn needs a later import.
 */
export type FoundTranscripts = TypeOf<typeof FOUND>;
/**
 * Answer of `GET /api/transcripts`. `capture` is the setting that decides what an import stores.
 */
export const TRANSCRIPTS = object({
  agents: list(FOUND),
  capture: oneOf('none', 'metadata', 'default', 'redacted', 'full'),
});
/** Value of {@link TRANSCRIPTS}. */
export type Transcripts = TypeOf<typeof TRANSCRIPTS>;

/**
 * State of an import. If it has `failed`, the Events until then are stored.
 * - `sessions`, `turns`, `calls`, `answers`, the tokens and `events`: only those that were not in
 *   the history yet.
 * - `unreadable`: transcripts that could not be read.
 * - `unknownLines`: lines that aepkit does not understand. `unknownVersions` has name and version
 *   of the agents that wrote them.
 */
export const IMPORT_PROGRESS = object({
  state: oneOf('running', 'done', 'stopped', 'failed'),
  startedAt: number,
  endedAt: numberOrNull,
  files: number,
  filesDone: number,
  bytes: number,
  bytesDone: number,
  unreadable: number,
  error: stringOrNull,
  sessions: number,
  turns: number,
  calls: number,
  answers: number,
  inputTokens: number,
  outputTokens: number,
  events: number,
  unknownLines: number,
  unknownVersions: list(string),
});
/** Value of {@link IMPORT_PROGRESS}. */
export type ImportProgress = TypeOf<typeof IMPORT_PROGRESS>;

/**
 * Browsers that were let in. A browser has the rights of the token with the id `token`. If that is
 * null, it has the rights of the owner.
 */
export const BROWSERS = object({
  keys: list(
    object({
      id: string,
      name: string,
      origin: string,
      token: stringOrNull,
      createdAt: number,
      usedAt: number,
    }),
  ),
});
/** Value of {@link BROWSERS}. */
export type Browsers = TypeOf<typeof BROWSERS>;

/**
 * State of an uplink. `waiting` Events are not sent yet. `error` says why the last attempt failed.
 */
export const UPLINK_STATE = object({
  url: string,
  capture: string,
  waiting: number,
  error: stringOrNull,
});
/** Value of {@link UPLINK_STATE}. */
export type UplinkState = TypeOf<typeof UPLINK_STATE>;
