// Until September 2025, Codex wrote a header followed by bare conversation items, without times,
// models or tokens. This file upgrades those lines to the current format.
import type { JsonValue } from '@aepkit/envelope';

import { messageText, objects, own, ownString, ownTime } from '../kit/index.js';

/** A transcript line in the current format. */
export interface Line {
  readonly type: string;
  readonly payload: JsonValue | undefined;
  /** Milliseconds since 1970. */
  readonly time: number;
  /** The line number, in versions that record it. */
  readonly ordinal?: unknown;
}

/** Context that Codex injects as user messages. */
const CONTEXT = /^\s*<(?:environment_context|user_instructions)>/;
const FOLDER = /<cwd>([^<\n]+)<\/cwd>|Current working directory: (.+)/;

/**
 * Creates a function that upgrades one file's lines, or returns undefined for any that aren't in
 * the legacy format. Lines are timestamped a millisecond apart to preserve their order.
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
    const [, cwdFromTag, cwdFromLabel] = FOLDER.exec(message) ?? [];
    return { type: 'turn_context', payload: { cwd: cwdFromTag ?? cwdFromLabel ?? null } };
  }
  const type = own(line, 'role') === 'user' ? 'user_message' : 'agent_message';
  return { type: 'event_msg', payload: { type, message } };
}
