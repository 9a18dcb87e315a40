// A gate is a hook at which the collector can stop an agent, or let it wait. A usual call does not
// pay for that: only if the gate is closed, its response has a ticket. The hook command then sends
// the ticket back, and waits for the verdict.

/** Header of a response with the ticket for a closed gate. */
export const GATE_HEADER = 'aep-gate';

/**
 * File in the hook folder that exists while any gate is closed. A busy collector can miss the time
 * for its response. With this file, the hook command then asks at the gate nevertheless.
 */
export const CLOSED_GATES_FILE = 'closed-gates';

/** Returns the ticket with which a hook command waits at a gate. It is one word. */
export function formatTicket(
  place: Readonly<Record<'agent' | 'hook' | 'session', string>>,
): string {
  return [place.agent, place.hook, place.session].map(encodeURIComponent).join('/');
}

/** Media type of a request whose body is a ticket. */
export const GATE_TYPE = 'application/vnd.aepkit.gate';

/** Media type of a long poll for the next message to a plugin. Its body is the id of a session. */
export const LISTEN_TYPE = 'application/vnd.aepkit.listen';

/**
 * Type of the message that ends a poll if its session has ended, or if a newer poll replaces it.
 */
export const RELEASED = 'released';

/** Longest time that the collector keeps such a poll open, in milliseconds. */
export const LISTEN_MS = 3_600_000;

/** Body of the response to a ticket. */
export interface GateResponse {
  readonly verdict: 'go' | 'stop';
  /** Output of the hook, for the agent. */
  readonly output?: object | undefined;
}
