// Reads the messages of OpenCode, both for the plugin and for transcripts.
import {
  messageText,
  objects,
  own,
  ownCount,
  ownString,
  type SessionCalls,
} from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';

const REJECTED = /^(?:Error: )?The user (?:rejected permission|dismissed this question)/;
const ABORTED = /User aborted the command\n<\/\w+_metadata>$|^Tool execution aborted$/;

/** Returns the text of a message, without what OpenCode has added. */
export function textIn(parts: unknown): string | undefined {
  return messageText(objects(parts).filter(({ synthetic }) => synthetic !== true));
}

/**
 * Reports the end of a tool call, unless the call is still open. `part` is the part of a message
 * that describes the call.
 */
export function endTool(calls: SessionCalls, part: unknown): void {
  const id = ownString(part, 'callID');
  const state = own(part, 'state');
  const status = ownString(state, 'status');
  if (status !== 'completed' && status !== 'error') return;
  const text = ownString(state, 'error') ?? ownString(state, 'output') ?? '';
  // OpenCode also calls a failed command `completed`. `exit` is null if the command was stopped,
  // and missing for other tools.
  const exit = own(own(state, 'metadata'), 'exit');
  if (status === 'completed' && (exit === undefined || exit === 0)) {
    calls.endCall(id, 'completed', text);
  } else if (typeof exit === 'number') {
    calls.endCall(id, 'failed', `Exit code ${exit}\n${text}`);
  } else if (ABORTED.test(text)) {
    calls.endCall(id, 'unfinished');
  } else {
    calls.endCall(id, REJECTED.test(text) ? 'denied' : 'failed', text);
  }
}

/** Reports the tokens of a complete answer, and notes what it means for the turn. */
export function endResponse(calls: SessionCalls, info: unknown, text: string | undefined): void {
  const tokens = own(info, 'tokens');
  const cacheRead = ownCount(own(tokens, 'cache'), 'read');
  const cacheWrite = ownCount(own(tokens, 'cache'), 'write');
  // OpenCode counts input without the cache, and output without reasoning. Our counts include them.
  const input = ownCount(tokens, 'input') + cacheRead + cacheWrite;
  const output = ownCount(tokens, 'output') + ownCount(tokens, 'reasoning');
  calls.usage(ownString(info, 'id'), {
    model: ownString(info, 'modelID'),
    input,
    output,
    cacheRead,
    cacheWrite,
  });

  const error = own(info, 'error');
  if (error !== undefined) noteError(calls, error);
  else if (ownString(info, 'finish') === 'tool-calls') calls.unfinished();
  // `summary` marks the message that OpenCode writes when it compacts a session. That message is
  // not an answer to the user.
  else if (own(info, 'summary') !== true) calls.answered(text);
}

/** Notes an error of OpenCode. An interruption is one of them. */
export function noteError(calls: SessionCalls, error: JsonValue | undefined): void {
  const name = ownString(error, 'name');
  if (name === 'MessageAbortedError') calls.unfinished();
  else calls.failed(ownString(own(error, 'data'), 'message'), name);
}
