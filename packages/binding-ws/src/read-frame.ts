import type { Identity, RosterEntry } from '@aepkit/binding';
import { CURSOR, isCursor, PREFIXES, REDELIVERIES } from '@aepkit/binding/internal';
import { defined, isCount, isNonEmptyString, isObject } from '@aepkit/utils';

import type { Frame } from './frame.js';
import { invalid, type InvalidMessage } from './invalid-message.js';

export type Members = Readonly<Record<string, unknown>>;

const INVALID_ID = '$.id: expected a non-empty string';

/** Validates the members of each frame type (AEP-0003 §2). Unknown members are ignored. */
export const FRAME_READERS: Readonly<
  Record<Frame['type'], (members: Members) => Frame | InvalidMessage>
> = {
  hello: readHello,
  subscribe: readSubscribe,
  subscribed: ({ id, withheld }) =>
    isNonEmptyString(id)
      ? defined({ type: 'subscribed', id, withheld: asFlag(withheld) })
      : invalid('invalid-request', INVALID_ID),
  unsubscribe: ({ id }) => withId('unsubscribe', id),
  unsubscribed: ({ id }) => withId('unsubscribed', id),
  roster: readRoster,
  error: readError,
  'aepkit-cursor': ({ sub, cursor }) =>
    typeof sub === 'string' && isCursor(cursor)
      ? { type: 'aepkit-cursor', sub, cursor }
      : invalid('invalid-request', '$: expected sub and cursor'),
  'replay-exhausted': readExhausted,
  // `closing` is only informational. Its positions are ignored, because a consumer must resume from
  // the ones it tracks itself (AEP-0003 §3.5).
  closing: ({ reason }) => defined({ type: 'closing', reason: asString(reason) }),
  ping: ({ t }) => defined({ type: 'ping', t }),
  pong: ({ t }) => defined({ type: 'pong', t }),
};

export function isFrameType(type: string): type is Frame['type'] {
  return Object.hasOwn(FRAME_READERS, type);
}

/** An `identity` or `capabilities` of `null` counts as absent. */
function readHello(members: Members): Frame | InvalidMessage {
  const { versions, role } = members;
  if (!isStringArray(versions) || versions.length === 0) {
    return invalid('version-unsupported', '$.versions: expected a non-empty list of strings');
  }
  if (role !== 'emitter' && role !== 'consumer' && role !== 'both') {
    return invalid('invalid-hello', '$.role: expected emitter, consumer or both');
  }
  const identity = readIdentity(members.identity);
  const isInvalid = identity !== undefined && 'code' in identity;
  if (isInvalid) return identity;
  const capabilities = members.capabilities ?? undefined;
  if (capabilities !== undefined && !isObject(capabilities)) {
    return invalid('invalid-hello', '$.capabilities: expected an object');
  }
  return defined({ type: 'hello', versions, role, identity, capabilities });
}

function readIdentity(identity: unknown): Identity | InvalidMessage | undefined {
  if (identity === undefined || identity === null) return undefined;
  if (!isObject(identity)) return invalid('invalid-hello', '$.identity: expected an object');

  const { agent, instance, card } = ownMembers(identity);
  if (agent !== undefined && !isNonEmptyString(agent)) {
    return invalid('invalid-hello', '$.identity.agent: expected a non-empty string');
  }
  if (instance !== undefined && !isNonEmptyString(instance)) {
    return invalid('invalid-hello', '$.identity.instance: expected a non-empty string');
  }
  return defined({ agent, instance, card });
}

/**
 * `filter`, `from`, `capture` and the prefixes are passed on unchecked, even if they are null.
 * Dropping an invalid one would deliver too much.
 */
function readSubscribe(members: Members): Frame | InvalidMessage {
  const { id, filter, from, capture } = members;
  if (!isNonEmptyString(id)) return invalid('invalid-filter', INVALID_ID);
  return defined({
    type: 'subscribe',
    id,
    filter,
    from,
    capture,
    [PREFIXES]: members[PREFIXES],
    [CURSOR]: asString(members[CURSOR]),
    [REDELIVERIES]: asFlag(members[REDELIVERIES]),
  });
}

function readRoster({ id, entries, truncated }: Members): Frame | InvalidMessage {
  if (!isNonEmptyString(id)) return invalid('invalid-request', INVALID_ID);
  if (entries === undefined) return { type: 'roster', id };
  if (Array.isArray(entries) && entries.every(isRosterEntry)) {
    return defined({ type: 'roster', id, entries, truncated: asFlag(truncated) });
  }
  const detail = '$.entries: expected a list of objects with a session';
  return { ...invalid('invalid-request', detail), id };
}

function readError({ code, id, cause, versions, detail }: Members): Frame | InvalidMessage {
  if (typeof code !== 'string') return invalid('invalid-request', '$.code: expected a string');
  return defined({
    type: 'error',
    code,
    id: asString(id),
    cause: asString(cause),
    versions: isStringArray(versions) ? versions : undefined,
    detail: asString(detail),
  });
}

function readExhausted({ sub, session, earliest }: Members): Frame | InvalidMessage {
  const { epoch, seq } = ownMembers(earliest);
  if (typeof sub === 'string' && isNonEmptyString(session) && isCount(epoch) && isCount(seq)) {
    return { type: 'replay-exhausted', sub, session, earliest: { epoch, seq } };
  }
  return invalid('invalid-request', '$: expected sub, session and earliest with epoch and seq');
}

function withId(type: 'unsubscribe' | 'unsubscribed', id: unknown): Frame | InvalidMessage {
  return isNonEmptyString(id) ? { type, id } : invalid('invalid-request', INVALID_ID);
}

/** Copies an object without its prototype, so that inherited members are never read. */
export function ownMembers(value: unknown): Members {
  return Object.assign(Object.create(null) as Members, isObject(value) ? value : {});
}

function asString(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

function asFlag(value: unknown): true | undefined {
  return value === true ? true : undefined;
}

function isStringArray(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}

function isRosterEntry(value: unknown): value is RosterEntry {
  return typeof ownMembers(value).session === 'string';
}
