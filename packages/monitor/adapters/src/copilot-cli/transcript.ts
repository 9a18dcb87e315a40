import type { JsonValue } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import {
  firstString,
  type LineReader,
  objects,
  own,
  ownString,
  ownTime,
  type SessionCalls,
  type SessionHeader,
  sessionReader,
  toCommandExit,
  type TranscriptFormat,
  withDiffs,
} from '../kit/index.js';
import { AGENT, commandError } from './adapter.js';
import { readDiffs } from './diffs.js';
import { TokenCounter } from './transcript-tokens.js';

/** Maps the tool names in transcripts to those in hooks. */
const TOOL_NAMES = {
  bash: 'Bash',
  powershell: 'Bash',
  view: 'Read',
  create: 'Write',
  edit: 'Edit',
  apply_patch: 'Edit',
  grep: 'Grep',
  rg: 'Grep',
  glob: 'Glob',
  web_fetch: 'WebFetch',
  web_search: 'WebSearch',
  ask_user: 'AskUserQuestion',
  task: 'Agent',
};

const MAX_SUBAGENTS = 100;

const SESSION_ID_IN_PATH = /([\da-f-]{36})(?:[\\/]events)?\.jsonl$/;

/** GitHub Copilot CLI writes one file per session, including its subagents. */
export const transcript: TranscriptFormat = {
  folders: ['session-state'],
  // The 0.0.x releases wrote `{session}.jsonl`.
  files: /^(?:[^/]+\/events|[\da-f-]{36})\.jsonl$/,
  followedFile: (session) => `${session}/events.jsonl`,
  missedHooks: ['Interrupt', 'StopFailure', 'PermissionReply'],
  createReader: (path = '') =>
    sessionReader(AGENT, parseHeader, createLineReader(), SESSION_ID_IN_PATH.exec(path)?.[1]),
};

function parseHeader(line: JsonValue): SessionHeader {
  const data = own(line, 'data');
  const context = own(data, 'context');
  return {
    session: ownString(data, 'sessionId'),
    time: ownTime(data, 'startTime'),
    cwd: ownString(context, 'cwd'),
    branch: ownString(context, 'branch'),
    remote: ownString(context, 'repository'),
    model: ownString(data, 'selectedModel'),
    version: ownString(data, 'copilotVersion'),
  };
}

/** Line types without a reader are skipped. */
function createLineReader(): LineReader {
  const counters = new WeakMap<SessionCalls, TokenCounter>();
  const lastMessages = new BoundedMap<string>(MAX_SUBAGENTS);
  return (calls, line, header) => {
    const id = ownString(line, 'id');
    const time = ownTime(line);
    if (id === undefined || Number.isNaN(time)) return false;
    const type = ownString(line, 'type') ?? '';
    // Lines that predate the session were copied from another one.
    if (time < header.time) {
      if (type === 'assistant.message') calls.copies += 1;
      return true;
    }

    const data = own(line, 'data');
    // Older versions identify a subagent by the call that started it.
    const subagent = ownString(line, 'agentId') ?? ownString(data, 'parentToolCallId');
    calls.at(time, subagent);
    const tokens = counters.get(calls) ?? new TokenCounter(calls, header.model);
    counters.set(calls, tokens);
    readTokens(tokens, type, data, id);
    if (Object.hasOwn(READERS, type)) READERS[type]?.(calls, data, id);
    const text = type === 'assistant.message' ? firstString(data, 'content') : undefined;
    if (subagent !== undefined && text !== undefined) lastMessages.set(subagent, text);
    if (type === 'subagent.completed') readReport(calls.at(time), line, lastMessages);
    return true;
  };
}

/** Reports a subagent's last message, unless a waiting call will return it as its result. */
function readReport(calls: SessionCalls, line: JsonValue, lastMessages: BoundedMap<string>): void {
  const call = ownString(own(line, 'data'), 'toolCallId') ?? '';
  if (calls.isOpenCall(call)) return;
  const text = lastMessages.get(ownString(line, 'agentId') ?? call);
  calls.message({ id: ownString(line, 'id') ?? call, kind: 'report', text, subagent: call });
}

/** Receives a line's `data` and `id`. */
type DataReader = (calls: SessionCalls, data: unknown, id: string) => void;

/** Keyed by line type. */
const READERS: Readonly<Record<string, DataReader>> = {
  'user.message'(calls, data, id) {
    // Autopilot, skills and the CLI itself also write user messages.
    const source = ownString(data, 'source') ?? '';
    const isInjected = own(data, 'isAutopilotContinuation') === true || source.startsWith('skill');
    if (isInjected && calls.isWorking) calls.continued(id);
    else if (isInjected || source === 'system') calls.startTurn(id, undefined);
    else calls.steer(id, ownString(data, 'content') ?? '');
  },
  'system.notification'(calls, data, id) {
    const kind = own(data, 'kind');
    calls.exited(id, toCommandExit(own(kind, 'shellId'), own(kind, 'exitCode')));
    calls.noticed(id, ownString(data, 'content'));
  },
  'assistant.message': readResponse,
  // The transcript also logs hook calls. `agentStop` ends the turn, unless it's a subagent's.
  'hook.start'(calls, data) {
    const isSubagent = own(own(data, 'input'), 'agentId') !== undefined;
    if (ownString(data, 'hookType') === 'agentStop' && !isSubagent) calls.endTurn();
  },
  abort(calls) {
    calls.unfinished();
    calls.endTurn();
  },
  'session.error'(calls, data) {
    calls.errorLogged(ownString(data, 'message'), ownString(data, 'errorType'));
    calls.endTurn();
  },
  'tool.execution_start'(calls, data) {
    const name = ownString(data, 'toolName');
    calls.startCall(
      ownString(data, 'toolCallId'),
      ownString(TOOL_NAMES, name ?? '') ?? name,
      own(data, 'arguments'),
    );
  },
  'permission.completed'(calls, data) {
    const call = ownString(data, 'toolCallId');
    const kind = ownString(own(data, 'result'), 'kind') ?? '';
    if (kind.startsWith('approved')) calls.reportCall(call, 'PermissionReply', { allowed: true });
    else calls.endCall(call, 'denied', ownString(own(data, 'result'), 'feedback'));
  },
  'tool.execution_complete'(calls, data) {
    const result = ownString(own(data, 'result'), 'content');
    const error =
      own(data, 'success') === false
        ? (ownString(own(data, 'error'), 'message') ?? '')
        : commandError(result);
    const call = ownString(data, 'toolCallId');
    const diffs = readDiffs(calls.inputOf(call), own(data, 'result'));
    const outcome = own(data, 'success') === true ? 'completed' : 'unknown';
    if (error === undefined) calls.endCall(call, outcome, withDiffs(result, diffs));
    else calls.endCall(call, 'failed', error);
  },
  // In autopilot, the agent ends its work with a call instead of an answer.
  'session.task_complete': (calls, data) => calls.answered(ownString(data, 'summary')),
  'session.compaction_complete'(calls, data, id) {
    if (own(data, 'success') !== false) calls.report('PostCompact', {}, id);
  },
};

function readTokens(tokens: TokenCounter, type: string, data: unknown, id: string): void {
  if (type === 'session.usage_record') tokens.readRecord(id, own(data, 'usage'));
  if (type === 'assistant.message') tokens.readAnswer(id, data);
  if (type === 'session.shutdown') tokens.readTotals(id, own(data, 'modelMetrics'));
  if (type === 'session.resume') tokens.resume();
  if (type === 'session.model_change') tokens.model = ownString(data, 'newModel');
}

/** Reads an `assistant.message` line. */
function readResponse(calls: SessionCalls, data: unknown, id: string): void {
  const text = ownString(data, 'content');
  const isAnswer = objects(own(data, 'toolRequests')).length === 0;
  const thinking = ownString(data, 'reasoningText');
  calls.message({ id: `${id}.thinking`, kind: 'reasoning', text: thinking });
  // Hooks don't include the answer, so report it as a message too.
  calls.message({ id, text, isAnswer });
  if (isAnswer) calls.answered(text);
}
