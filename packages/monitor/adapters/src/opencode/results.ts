// Message parts that have the same shape in both versions of OpenCode.
import {
  countOutput,
  own,
  ownCount,
  ownNumber,
  type ResponseTokens,
  type SessionCalls,
  withDiffs,
} from '../kit/index.js';
import { readDiffs } from './diffs.js';

const REJECTED =
  /^(?:Error: )?The user (?:rejected permission|declined this|dismissed this)|^Permission\.DeclinedError$/;
const ABORTED =
  /User aborted the command\n<\/\w*metadata>$|^Tool execution (?:aborted|interrupted)\b/;
/** The placeholder title until the model or the user names the session. */
const DEFAULT_TITLE = /^(?:New|Child) session - \d{4}-/;

/** The prompt that we record for a manual compaction. */
export const COMPACT_PROMPT = '/compact';

export interface ToolResult {
  readonly isError: boolean;
  /** The output or error message. */
  readonly text: string;
  readonly metadata: unknown;
}

export function endCall(calls: SessionCalls, id: string | undefined, result: ToolResult): void {
  const { isError, text, metadata } = result;
  // OpenCode doesn't treat a failed command as an error. `exit` is null if the command was stopped,
  // and missing for other tools.
  const exit = own(metadata, 'exit');
  // Version 2 also omits it after a timeout or a signal.
  const wasKilled = own(metadata, 'timeout') === true || own(metadata, 'signal') !== undefined;
  if (!isError && !wasKilled && (exit === undefined || exit === 0)) {
    calls.endCall(id, 'completed', withDiffs(text, readDiffs(metadata, calls.inputOf(id))));
  } else if (typeof exit === 'number') {
    calls.endCall(id, 'failed', `Exit code ${exit}\n${text}`);
  } else if (isAborted(text)) {
    calls.endCall(id, 'unfinished');
  } else if (REJECTED.test(text)) {
    calls.endCall(id, 'denied', findFeedback(text));
  } else {
    calls.endCall(id, 'failed', text);
  }
}

/** Extracts the user's reason from a denied call's error. */
export function findFeedback(text: string): string | undefined {
  return / with the following feedback: ([^]*)/.exec(text)?.[1];
}

/** Returns whether a call's output shows that the user interrupted it. */
export function isAborted(text: string): boolean {
  return ABORTED.test(text);
}

/**
 * Returns a response's tokens and cost. OpenCode excludes cached tokens from input and, up to
 * version 1.3, includes reasoning in output.
 */
export function readTokens(response: unknown, model: string | undefined): ResponseTokens {
  const tokens = own(response, 'tokens');
  const cacheRead = ownCount(own(tokens, 'cache'), 'read');
  const cacheWrite = ownCount(own(tokens, 'cache'), 'write');
  const input = ownCount(tokens, 'input') + cacheRead + cacheWrite;
  const output = ownCount(tokens, 'output');
  // Only version 1 has `modelID`, and only its early releases lack the total.
  const assumedTotal = own(response, 'modelID') === undefined ? 0 : input + output;
  const total = ownCount(tokens, 'total') || assumedTotal;
  return {
    model,
    input,
    output: countOutput({ input, output, reasoning: ownCount(tokens, 'reasoning'), total }),
    cacheRead,
    cacheWrite,
    usd: ownNumber(response, 'cost'),
  };
}

/** Reports a session's title, unless it's a placeholder. */
export function reportTitle(calls: SessionCalls, title: string | undefined): void {
  if (title !== undefined && !DEFAULT_TITLE.test(title)) calls.named(title);
}
