// Until September 2025, Codex wrote a header and the bare items of the conversation, without times,
// models or tokens. This file gives these lines the form of later versions.
import { messageText, objects, own, ownString, ownTime } from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';

/** A line of a transcript, in the form of later versions. */
export interface Line {
  readonly type: string;
  readonly payload: JsonValue | undefined;
  /** Milliseconds since 1970. */
  readonly time: number;
  /** Number of the line, in the versions that write it. */
  readonly ordinal?: unknown;
}

/** Codex tells the model these things in messages of the user. */
const CONTEXT = /^\s*<(?:environment_context|user_instructions)>/;
const FOLDER = /<cwd>(.+)<\/cwd>|Current working directory: (.+)/;

/**
 * Creates a function that upgrades the lines of one file. It returns undefined for a line of
 * another form. Lines count as a millisecond apart, so that they keep their order.
 */
export function createLegacyParser(): (line: JsonValue | undefined) => Line | undefined {
  let time = Number.NaN;
  return (line) => {
    const isHeader = ownString(line, 'id') !== undefined && own(line, 'type') === undefined;
    time = isHeader ? ownTime(line) : time + 1;
    if (!(time >= 0) || own(line, 'payload') !== undefined) return undefined;
    if (isHeader) return { type: 'session_meta', payload: line, time };
    if (own(line, 'record_type') === 'state') return { type: 'world_state', payload: line, time };
    if (own(line, 'type') === 'message') return { ...parseMessage(line), time };
    return own(line, 'type') === undefined
      ? undefined
      : { type: 'response_item', payload: line, time };
  };
}

function parseMessage(line: JsonValue | undefined): Omit<Line, 'time'> {
  const parts = objects(own(line, 'content')).map(({ text }) => ({ text }));
  const message = messageText(parts) ?? '';
  if (CONTEXT.test(message)) {
    const [, tagged, named] = FOLDER.exec(message) ?? [];
    return { type: 'turn_context', payload: { cwd: tagged ?? named ?? null } };
  }
  const type = own(line, 'role') === 'user' ? 'user_message' : 'agent_message';
  return { type: 'event_msg', payload: { type, message } };
}
