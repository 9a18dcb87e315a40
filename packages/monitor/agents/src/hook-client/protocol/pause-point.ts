// A pause point is a hook at which the monitor can stop an agent or make it wait. Ordinary calls
// don't pay for this: the response carries a ticket only while the pause point is armed. The hook
// command then sends the ticket back and waits for the verdict.
//
// Installed launchers and agent plugins know a pause point as `gate`, so that word stays in the
// header, the media type, the marker file, the `--gate` flag and the messages to plugins.

/** The response header that carries the ticket for an armed pause point. */
export const TICKET_HEADER = 'aep-gate';

/**
 * Exists in the hook folder while any pause point is armed, so that the hook still checks in if a
 * busy monitor doesn't respond in time.
 */
export const ARMED_FILE = 'closed-gates';

/** The media type of a request whose body is a ticket. */
export const TICKET_TYPE = 'application/vnd.aepkit.gate';

/** The media type of a plugin's long poll for messages. The body is a session id. */
export const LISTEN_TYPE = 'application/vnd.aepkit.listen';

/** The message type that ends a poll when its session ends or a newer poll replaces it. */
export const RELEASED = 'released';

/** How long the monitor keeps a poll open. */
export const LISTEN_MS = 3_600_000;

/** The response to a ticket. */
export interface PauseResponse {
  readonly verdict: 'go' | 'stop';
  /** With `stop`: what a plugin tells the model. */
  readonly reason?: string | undefined;
  /** What the hook prints for the agent. */
  readonly output?: object | undefined;
}
