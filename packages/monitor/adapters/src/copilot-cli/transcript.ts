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
} from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import { AGENT, commandError } from './adapter.js';
import { readDiffs } from './diffs.js';
import { TokenCounter } from './transcript-tokens.js';

/** Names that tools have in hooks, by their names in transcripts. */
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

/** Maximum number of subagents whose last message is remembered. */
const MAX_SUBAGENTS = 100;

const SESSION_OF_FILE = /([\da-f-]{36})(?:[\\/]events)?\.jsonl$/;

/** The transcripts of GitHub Copilot CLI: a file for each session, which includes its subagents. */
export const transcript: TranscriptFormat = {
  folders: ['session-state'],
  // Versions 0.0 write `{session}.jsonl`.
  files: /^(?:[^/]+\/events|[\da-f-]{36})\.jsonl$/,
  followedFile: (session) => `${session}/events.jsonl`,
  missedHooks: ['Interrupt', 'StopFailure', 'PermissionReply'],
  createReader: (path = '') =>
    sessionReader(AGENT, parseHeader, createLineReader(), SESSION_OF_FILE.exec(path)?.[1]),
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

/** Creates the reader of the lines of a file. A type without a reader is skipped. */
function createLineReader(): LineReader {
  const counters = new WeakMap<SessionCalls, TokenCounter>();
  const lastMessages = new BoundedMap<string>(MAX_SUBAGENTS);
  return (calls, line, header) => {
    const id = ownString(line, 'id');
    const time = ownTime(line);
    if (id === undefined || Number.isNaN(time)) return false;
    const type = ownString(line, 'type') ?? '';
    // A line that is older than the start of this session was copied from another session.
    if (time < header.time) {
      if (type === 'assistant.message') calls.copies += 1;
      return true;
    }

    const data = own(line, 'data');
    // Older versions name a subagent after the call that has started it.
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

/** Reports the last message of a subagent, unless a call waits for it and has it as its result. */
function readReport(calls: SessionCalls, line: JsonValue, lastMessages: BoundedMap<string>): void {
  const call = ownString(own(line, 'data'), 'toolCallId') ?? '';
  if (calls.isOpenCall(call)) return;
  const text = lastMessages.get(ownString(line, 'agentId') ?? call);
  calls.message({ id: ownString(line, 'id') ?? call, kind: 'report', text, subagent: call });
}

/** Reports what the `data` of a line means. `id` is the id of the line. */
type DataReader = (calls: SessionCalls, data: unknown, id: string) => void;

/** Readers by the type of the line. */
const READERS: Readonly<Record<string, DataReader>> = {
  'user.message'(calls, data, id) {
    // Autopilot, skills and the program itself write messages in the name of the user.
    const source = ownString(data, 'source') ?? '';
    const isAdded = own(data, 'isAutopilotContinuation') === true || source.startsWith('skill');
    if (isAdded && calls.isWorking) calls.continued(id);
    else if (isAdded || source === 'system') calls.startTurn(id, undefined);
    // `steer` starts a turn with a prompt that may have been typed while the agent worked.
    else calls.steer(id, ownString(data, 'content') ?? '');
  },
  'system.notification'(calls, data, id) {
    const kind = own(data, 'kind');
    calls.exited(id, toCommandExit(own(kind, 'shellId'), own(kind, 'exitCode')));
    calls.noticed(id, ownString(data, 'content'));
  },
  'assistant.message'(calls, data, id) {
    const text = ownString(data, 'content');
    const isAnswer = objects(own(data, 'toolRequests')).length === 0;
    const thinking = ownString(data, 'reasoningText');
    calls.message({ id: `${id}.thinking`, kind: 'reasoning', text: thinking });
    // No hook has the answer.
    calls.message({ id, text, isAnswer });
    if (isAnswer) calls.answered(text);
  },
  // The transcript also lists hook calls. `agentStop` ends the turn, unless it has the `agentId`
  // of a subagent.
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
    if (error === undefined) calls.endCall(call, 'completed', withDiffs(result, diffs));
    else calls.endCall(call, 'failed', error);
  },
  // In autopilot, the agent ends its work with a call instead of an answer.
  'session.task_complete': (calls, data) => calls.answered(ownString(data, 'summary')),
  'session.compaction_complete'(calls, data, id) {
    if (own(data, 'success') !== false) calls.report('PostCompact', {}, id);
  },
};

/** Counts the tokens in the `data` of a line. */
function readTokens(tokens: TokenCounter, type: string, data: unknown, id: string): void {
  if (type === 'session.usage_record') tokens.readRecord(id, own(data, 'usage'));
  if (type === 'assistant.message') tokens.readAnswer(id, data);
  if (type === 'session.shutdown') tokens.readTotals(id, own(data, 'modelMetrics'));
  if (type === 'session.resume') tokens.resume();
  if (type === 'session.model_change') tokens.model = ownString(data, 'newModel');
}
