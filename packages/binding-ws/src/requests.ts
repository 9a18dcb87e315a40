import { setImmediate } from 'node:timers/promises';

import type { Connection, Interest, RouteError } from '@aepkit/binding';
import { CURSOR, PREFIXES, REDELIVERIES } from '@aepkit/binding/internal';

import { type Fault, isRefusal } from './errors.js';
import type { ErrorFrame, Frame, SubscribeFrame } from './frame.js';
import { rosterText } from './list-frames.js';

/** The open connection on which a request has arrived. */
export interface RequestHost {
  readonly connection: Connection;
  readonly maxRosterBytes: number;
  hasRoster(): boolean;
  /** Sends a frame, or its JSON text. */
  send(frame: Frame | string): void;
  sendFault(fault: Fault): void;
  refuse(error: RouteError, subject: Pick<ErrorFrame, 'id'>): void;
}

/**
 * Answers a frame that arrives after the handshake. If this returns a promise, later messages must
 * wait for it.
 *
 * @throws any temporary error. An `error` frame would make the client give up on its `subscribe`
 * (AEP-0003 §6.5), so the caller has to end the connection instead
 */
export function answerRequest(frame: Frame, host: RequestHost): Promise<void> | undefined {
  const refuse = (error: unknown): void => {
    if (!isRefusal(error)) throw error;
    host.refuse(error, 'id' in frame ? { id: frame.id } : {});
  };
  try {
    return route(frame, host)?.catch(refuse);
  } catch (error) {
    refuse(error);
    return undefined;
  }
}

function route(frame: Frame, host: RequestHost): Promise<void> | undefined {
  switch (frame.type) {
    case 'subscribe':
      return host.connection.subscribe(frame.id, toInterest(frame));
    case 'unsubscribe':
      host.connection.unsubscribe(frame.id);
      host.send({ type: 'unsubscribed', id: frame.id });
      return undefined;
    case 'roster':
      sendRoster(frame.id, host);
      // A tiny request costs as much as the roster is long, so let other connections go next.
      return setImmediate();
    case 'hello':
      host.sendFault({ code: 'invalid-request', detail: 'a connection can have only one hello' });
      return undefined;
    default:
      // A `pong`, or a frame that only an endpoint sends.
      return undefined;
  }
}

function toInterest(frame: SubscribeFrame): Interest {
  const { filter, from, capture, [CURSOR]: cursor, [REDELIVERIES]: redeliveries } = frame;
  const asJson = (value: unknown) => (value === undefined ? undefined : { value });
  const prefixes = frame[PREFIXES];
  return { filter: asJson(filter), prefixes, from: asJson(from), capture, cursor, redeliveries };
}

/** Without the capability, a `roster` is ignored like any unknown frame (AEP-0003 §2). */
function sendRoster(id: string, host: RequestHost): void {
  const entries = host.hasRoster() ? host.connection.roster() : undefined;
  if (entries !== undefined) host.send(rosterText(id, entries, host.maxRosterBytes));
}
