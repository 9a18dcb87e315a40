import type { Principal } from '@aepkit/access';
import { isCommand, type OutgoingEvent, type WireEvent } from '@aepkit/envelope';
import {
  type Attributes,
  attributesOf,
  textOf,
  toWireEvent,
  toWireEvents,
  weightOf,
} from '@aepkit/envelope/internal';
import { errorMessage, ignoreErrors } from '@aepkit/utils';

import type { Ingress, Refused } from './contracts.js';
import { HubError } from './errors.js';
import { checkNotClosing, checkNotRevoked, type HubState } from './hub-state.js';
import { findRestrictionError } from './restriction-errors.js';

/**
 * Limits the attributes that logs and routers use as keys. V8 hashes strings beyond 16,383
 * characters by their length alone, so a map of those takes quadratic time, and a key can join
 * three names.
 */
export const MAX_NAME_LENGTH = 2048;
const NAMES = ['id', 'source', 'session', 'agent', 'type'] as const;

export const NO_ROUTER: Refused = {
  type: 'refused',
  code: 'no-route',
  detail: 'this endpoint does not route commands. Send them to one that does',
};

/**
 * Validates a batch, and returns its estimated memory use in bytes.
 *
 * @throws {@link HubError} if it must be rejected
 */
export function checkBatch(hub: HubState, events: readonly WireEvent[], from: Ingress): number {
  checkNotRevoked(hub, from.principal);
  // A sender may never resend. A connection that has had its goodbye can't acknowledge anything,
  // so storing its last Events promises nothing, even once the consumers have left.
  if (hub.isDrained && from.via !== 'connection') checkNotClosing(hub);

  let bytes = 0;
  for (const [index, wire] of events.entries()) {
    const attributes = attributesOf(wire);
    if (textOf(wire).length > MAX_NAME_LENGTH) checkNames(attributes, index);
    // Commands from an upstream are stored like any other Event, and never routed.
    if (isCommand(attributes.type) && from.via !== 'link') {
      checkNotClosing(hub);
      checkCommand(hub, from, { index, isAlone: events.length === 1 });
    } else {
      checkMayEmit(from.principal, attributes, index);
    }
    bytes += weightOf(wire);
  }

  for (const policy of hub.policies) policy.check(events, from);
  checkCapacity(hub, from.principal, bytes);
  return bytes;
}

/** @throws {@link HubError} for an invalid Event, or an item whose `event` and `json` disagree */
export function toBatch(events: readonly OutgoingEvent[]): readonly WireEvent[] {
  try {
    return toWireEvents(events);
  } catch (error) {
    const index = [events].flat().findIndex((one) => !ignoreErrors(() => toWireEvent(one)));
    throw new HubError('invalid-event', errorMessage(error), { index });
  }
}

export function rejectedCommand(code: Refused['code'], detail: string, index = 0): HubError {
  return new HubError('command-refused', detail, {
    index,
    refusal: { type: 'refused', code, detail },
  });
}

/** Commands need an authenticated duplex connection (AEP-0004 §4.1). */
function checkCommand(
  { options }: HubState,
  { principal, via, connection }: Ingress,
  { index, isAlone }: { readonly index: number; readonly isAlone: boolean },
): void {
  if (via !== 'connection' || connection === undefined) {
    const detail = 'commands need a duplex connection. Use the WebSocket';
    throw new HubError('command-refused', detail, { index });
  }
  if (options.commands === undefined) throw rejectedCommand('no-route', NO_ROUTER.detail, index);
  if (!principal.authenticated || !principal.scopes.has('control')) {
    const remedy =
      principal.needsProof === true
        ? 'The token in the owner-token file lacks it, as does the local key. Run the command outside of any sandbox, or use a token that has it'
        : 'Use a token that has it';
    const detail = `commands need authentication and the control scope. ${remedy}`;
    throw rejectedCommand('unauthorized', detail, index);
  }
  // Batches are atomic, but a delivered command can't be rolled back.
  if (!isAlone) {
    const detail = 'a batch must not contain a command. Send the command alone';
    throw new HubError('command-refused', detail, { index });
  }
}

function checkNames(event: Attributes, index: number): void {
  const name = NAMES.find((attribute) => (event[attribute]?.length ?? 0) > MAX_NAME_LENGTH);
  if (name === undefined) return;
  const detail = `${name} is longer than ${MAX_NAME_LENGTH} characters. Use a shorter one`;
  throw new HubError('limit-exceeded', detail, { index });
}

function checkMayEmit(principal: Principal, event: Attributes, index: number): void {
  if (!principal.scopes.has('emit')) {
    const detail = 'the emit scope is required. Use a token that has it';
    throw new HubError('unauthorized', detail, { index });
  }
  const error = findRestrictionError(principal, event, index);
  if (error !== undefined) throw error;
}

function checkCapacity({ uncommitted }: HubState, caller: Principal, bytes: number): void {
  if (uncommitted.hasRoom(caller, bytes)) return;
  throw new HubError('overloaded', 'too much data is waiting to be committed. Try again later');
}
