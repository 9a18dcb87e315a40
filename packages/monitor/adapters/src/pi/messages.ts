// Reads pi's messages for both the plugin and transcripts.
import {
  messageText,
  objects,
  own,
  ownCount,
  ownNumber,
  ownString,
  type SessionCalls,
  thinkingText,
  withDiffs,
} from '../kit/index.js';
import { withCachedInput } from '../shared.js';
import { readDiffs } from './diffs.js';

/** Reports a complete message. Its timestamp is the only id that plugin and transcript share. */
export function reportMessage(calls: SessionCalls, message: unknown): void {
  const id = String(ownCount(message, 'timestamp'));
  const text = messageText(own(message, 'content'));
  const role = ownString(message, 'role');
  if (role === 'user') calls.steer(id, text ?? '');
  if (role === 'assistant') reportResponse(calls, message, id);
  if (role === 'toolResult') {
    const failure = text?.endsWith('Command aborted') === true ? 'unfinished' : 'failed';
    const call = ownString(message, 'toolCallId');
    const diffs = own(message, 'toolName') === 'edit' ? readDiffs(own(message, 'details')) : [];
    if (own(message, 'isError') === true) calls.endCall(call, failure, text);
    else calls.endCall(call, 'completed', withDiffs(text, diffs));
  }
}

/** Reports a response's usage, or that of an entry for a summary or for cache warming. */
export function reportUsage(calls: SessionCalls, entry: unknown, id?: string): void {
  const usage = own(entry, 'usage');
  const tokens = withCachedInput({
    model: ownString(entry, 'model'),
    input: ownCount(usage, 'input'),
    output: ownCount(usage, 'output'),
    cacheRead: ownCount(usage, 'cacheRead'),
    cacheWrite: ownCount(usage, 'cacheWrite'),
    usd: ownNumber(own(usage, 'cost'), 'total'),
  });
  calls.usage(id ?? ownString(entry, 'id'), tokens);
}

function reportResponse(calls: SessionCalls, message: unknown, id: string): void {
  // An extension can make pi work without a prompt.
  if (!calls.isWorking) calls.startTurn(id, undefined);
  reportUsage(calls, message, id);

  const content = own(message, 'content');
  calls.message({ id: `${id}.thinking`, kind: 'reasoning', text: thinkingText(content) });
  calls.said(id, messageText(content));

  const reason = ownString(message, 'stopReason');
  const tools = objects(content).filter(({ type }) => type === 'toolCall');
  if (reason === 'error') {
    // The turn stays open, because pi may retry.
    calls.failed(ownString(message, 'errorMessage'));
  } else if (reason === 'aborted') {
    calls.unfinished();
    calls.endTurn();
  } else if (tools.length === 0) {
    if (reason === 'stop' || reason === 'length') calls.answered(messageText(content), reason);
    else calls.unknownEnd();
    calls.endTurn();
  } else {
    for (const tool of tools) {
      calls.startCall(ownString(tool, 'id'), ownString(tool, 'name'), tool.arguments);
    }
  }
}
