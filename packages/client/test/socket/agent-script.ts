import type { AepEvent } from '@aepkit/envelope';
import { buildEvent } from '@aepkit/testkit';

import type { ScriptedSocket } from './scripted-socket.js';

/** The `hello` of an endpoint with a roster and cursors. */
const WITH_CURSORS = {
  capabilities: { roster: {}, replay: { all: true }, experimental: { 'aepkit.cursor': {} } },
};

export const cursor = (value: string) => ({ type: 'aepkit-cursor', sub: 'events', cursor: value });

/** Returns a function that makes a session's Events, in order. */
export function sessionEvents(session: string) {
  let seq = -1;
  return (type: string, attributes: object = {}): AepEvent => {
    seq += 1;
    return buildEvent({ id: `${session}-${seq}`, type, session, seq, ...attributes });
  };
}

/** Opens a subscription's socket, and sends it these messages. */
export function serve(socket: ScriptedSocket, ...messages: unknown[]): ScriptedSocket {
  socket.greet(WITH_CURSORS);
  socket.say({ type: 'subscribed', id: 'events' }, ...messages);
  return socket;
}
