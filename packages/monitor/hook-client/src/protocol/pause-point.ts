// A pause point is a hook at which the collector can stop an agent or make it wait. Ordinary calls
// don't pay for this: the response carries a ticket only while the pause point is armed. The hook
// command then sends the ticket back and waits for the verdict.
//
// Installed launchers and agent plugins know a pause point as `gate`, so that word stays in the
// header, the media type, the marker file, the `--gate` flag and the messages to plugins.

/** Header of a response with the ticket for an armed pause point. */
export const TICKET_HEADER = 'aep-gate';

/**
 * File in the hook folder that exists while any pause point is armed. A busy collector can miss the
 * time for its response. With this file, the hook command then asks at the pause point
 * nevertheless.
 */
export const ARMED_FILE = 'closed-gates';

/**
 * File in the hook folder that exists while a guardrail decides by the content of calls. A spool
 * wouldn't have that content, so a hook command then gives a busy collector more time.
 */
export const GUARDED_FILE = 'guarded';

/** Returns the ticket with which a hook command waits at a pause point. It is one word. */
export function formatTicket(
  place: Readonly<Record<'agent' | 'hook' | 'session', string>>,
): string {
  return [place.agent, place.hook, place.session].map(encodeURIComponent).join('/');
}

/** Media type of a request whose body is a ticket. */
export const TICKET_TYPE = 'application/vnd.aepkit.gate';

/** Media type of a long poll for the next message to a plugin. Its body is the id of a session. */
export const LISTEN_TYPE = 'application/vnd.aepkit.listen';

/**
 * Type of the message that ends a poll if its session has ended, or if a newer poll replaces it.
 */
export const RELEASED = 'released';

/** Longest time that the collector keeps such a poll open, in milliseconds. */
export const LISTEN_MS = 3_600_000;

/** Body of the response to a ticket. */
export interface PauseResponse {
  readonly verdict: 'go' | 'stop';
  /** With `stop`: what a plugin tells the model. */
  readonly reason?: string | undefined;
  /** Output of the hook, for the agent. */
  readonly output?: object | undefined;
}
