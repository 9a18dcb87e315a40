import {
  objects,
  own,
  ownCount,
  ownString,
  ownTime,
  type SessionCalls,
  type SessionHeader,
  sessionReader,
  type TranscriptFormat,
} from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';

import { AGENT, commandError } from './adapter.js';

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

/** The transcripts of GitHub Copilot CLI: a file for each session, which includes its subagents. */
export const transcript: TranscriptFormat = {
  folders: ['session-state'],
  files: /^[^/]+\/events\.jsonl$/,
  followedFile: (session) => `${session}/events.jsonl`,
  missedHooks: ['Interrupt', 'StopFailure', 'PermissionReply'],
  createReader: () => sessionReader(AGENT, parseHeader, readLine),
};

function parseHeader(line: JsonValue): SessionHeader {
  const data = own(line, 'data');
  return {
    session: ownString(data, 'sessionId'),
    time: ownTime(data, 'startTime'),
    cwd: ownString(own(data, 'context'), 'cwd'),
    model: ownString(data, 'selectedModel'),
    version: ownString(data, 'copilotVersion'),
  };
}

/** Returns false if the form of the line is unknown. A type without a reader is skipped. */
function readLine(calls: SessionCalls, line: JsonValue, header: SessionHeader): boolean {
  const id = ownString(line, 'id');
  const time = ownTime(line);
  if (id === undefined || Number.isNaN(time)) return false;
  // A line that is older than the start of this session was copied from another session, so it is
  // skipped.
  if (time < header.time) return true;
  const type = ownString(line, 'type') ?? '';
  if (Object.hasOwn(READERS, type)) {
    READERS[type]?.(calls.at(time, ownString(line, 'agentId')), own(line, 'data'), id);
  }
  return true;
}

/** Reports what the `data` of a line means. `id` is the id of the line. */
type DataReader = (calls: SessionCalls, data: unknown, id: string) => void;

/** Readers by the type of the line. */
const READERS: Readonly<Record<string, DataReader>> = {
  // `steer` starts a turn with a prompt that may have been typed while the agent worked.
  'user.message': (calls, data, id) => calls.steer(id, ownString(data, 'content')),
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
    calls.failed(ownString(data, 'message'), ownString(data, 'errorType'));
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
    else calls.endCall(call, 'denied');
  },
  'tool.execution_complete'(calls, data) {
    const result = ownString(own(data, 'result'), 'content');
    const error =
      own(data, 'success') === false
        ? (ownString(own(data, 'error'), 'message') ?? '')
        : commandError(result);
    const call = ownString(data, 'toolCallId');
    if (error === undefined) calls.endCall(call, 'completed', result);
    else calls.endCall(call, 'failed', error);
  },
  'session.usage_record'(calls, data, id) {
    const usage = own(data, 'usage');
    const count = (kind: string): number => ownCount(usage, `${kind}Tokens`);
    calls.usage(id, {
      model: ownString(usage, 'model'),
      input: count('input'),
      output: count('output'),
      cacheRead: count('cacheRead'),
      cacheWrite: count('cacheWrite'),
    });
  },
};
