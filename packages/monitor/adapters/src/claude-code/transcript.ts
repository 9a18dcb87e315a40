import type { JsonObject } from '@aepkit/envelope';
import { BoundedMap, ignoreErrors, isObject } from '@aepkit/utils';

import {
  firstString,
  ownString,
  ownTime,
  parsePayload,
  type SessionMove,
  type SubagentFiles,
  type TranscriptFormat,
  type TranscriptReader,
  type TranscriptStep,
  type TranscriptTurn,
} from '../kit/index.js';
import { findPromptRefusal, isTitle, trackUnansweredPrompt } from './transcript-line.js';
import { TranscriptSession } from './transcript-session.js';

/** Per file, although there's almost always just one. */
const MAX_SESSIONS = 20;

/**
 * Line types that don't affect turns, calls or tokens. Some run to hundreds of kilobytes, so we
 * avoid parsing them.
 */
const IGNORED_TYPES = new Set([
  'agent-name',
  'agent-setting',
  'api-request',
  'api-request-blob',
  'api-request-route',
  'api-request-shape',
  'atis-latch',
  'attachment',
  'bridge-session',
  'call-started',
  'content-replacement',
  'declined-call',
  'file-history-delta',
  'file-history-snapshot',
  'last-prompt',
  'mode',
  'permission-mode',
  'pr-link',
  'progress',
  'relocated',
  'summary',
  'tag',
  'task-summary',
  'tools-used',
  'worktree-state',
]);

/** Ignored lines are read anyway if they contain this text. */
const EXCEPTIONS = new Map([
  ['attachment', '"type":"queued_command"'],
  ['progress', '"type":"agent_progress"'],
]);

/** Finds a line's `type` without parsing it, as long as only short, scalar fields precede it. */
const LINE_TYPE =
  /^\{(?:"\w+":(?:null|true|false|"[^"\\]{0,500}"|[\d.]{1,20}),){0,20}"type":"([\w-]{1,50})"/;

/**
 * Claude Code writes one file per session and, in newer versions, one per subagent. Versions 1.0.60
 * to 2.1.358 are known. An interrupted response records fewer tokens than it used, and a turn that
 * ends with an unknown `stop_reason` has no outcome.
 */
export const transcript: TranscriptFormat = {
  // Some 1.0 releases used the second folder.
  folders: ['projects', '~/.config/claude/projects'],
  // `{project}/{session}.jsonl`, and the files below `{project}/{session}/subagents/`.
  files: /^[^/]+\/(?:[^/]+\/subagents\/(?:.+\/)?)?[^/]+\.jsonl$/,
  missedHooks: ['Interrupt', 'InvalidCall', 'PermissionReply', 'UnannouncedPrompt'],
  showsQueue: true,
  createReader: () => new Reader(),
};

function isIgnored(type: string, text: string): boolean {
  const marker = EXCEPTIONS.get(type);
  return IGNORED_TYPES.has(type) && (marker === undefined || !text.includes(marker));
}

class Reader implements TranscriptReader {
  version: string | undefined;
  /** Only set when a hook has just blocked a prompt. The status file covers other turns. */
  turn: TranscriptTurn | undefined;
  move: SessionMove | undefined;
  unansweredPrompt: string | undefined;
  readonly #sessions = new BoundedMap<TranscriptSession>(MAX_SESSIONS);

  read(text: string): readonly TranscriptStep[] | undefined {
    if (isIgnored(LINE_TYPE.exec(text)?.[1] ?? '', text)) return [];
    const line = ignoreErrors(() => parsePayload(text));
    // `LINE_TYPE` misses a `type` that follows a long or nested member.
    const type = ownString(line, 'type') ?? '';
    if (isIgnored(type, text)) return [];
    const id = firstString(line, 'sessionId');
    const time = ownTime(line);
    if (!isObject(line) || id === undefined) return undefined;
    // Only titles and totals have no time.
    if (type === 'cost-state') return this.#getOrCreateSession(id).readTotals(line);
    if (isTitle(line)) return this.#getOrCreateSession(id).readTitle(line);
    // A missing time is NaN.
    if (!(time >= 0)) return undefined;
    this.version = ownString(line, 'version') ?? this.version;
    // `/background` and "← for agents" continue under a new session id, and no hook says so. Only a
    // live monitor links the two sessions. If it learns of the move mid-call, that turn lacks its
    // prompt and answer until it's imported.
    if (type === 'continued-in') {
      this.move = this.#getOrCreateSession(id).readMove(line, time);
      return [];
    }
    this.#trackRefusal(line, time);
    this.unansweredPrompt = trackUnansweredPrompt(this.unansweredPrompt, line);
    return this.#getOrCreateSession(id).read(line, time);
  }

  #trackRefusal(line: JsonObject, time: number): void {
    const refusal = findPromptRefusal(line);
    if (refusal !== undefined) this.turn = { isOpen: false, since: time, refusal };
    else if (line.type === 'user') this.turn = undefined;
  }

  get copies(): number {
    return [...this.#sessions.values()].reduce((sum, { copies }) => sum + copies, 0);
  }

  get unknownValues(): number {
    return [...this.#sessions.values()].reduce((sum, each) => sum + each.unknownValues, 0);
  }

  #getOrCreateSession(id: string): TranscriptSession {
    const session = this.#sessions.get(id) ?? new TranscriptSession(id);
    this.#sessions.set(id, session);
    return session;
  }

  /** Subagent files are in a folder named after the session. */
  subagents(): SubagentFiles | undefined {
    const folder = [...this.#sessions.keys()].at(-1);
    return folder === undefined ? undefined : { folder };
  }

  peek(): readonly TranscriptStep[] {
    return [...this.#sessions.values()].flatMap((session) => session.peek());
  }

  end(): readonly TranscriptStep[] {
    return [...this.#sessions.values()].flatMap((session) => session.end());
  }
}
