import { LogError } from '../errors.js';

/** The log has dropped Events, but the follower has yet to lose them. */
export class OnlyInMemoryError extends LogError {}

export function evictedError(name: string, session?: string): LogError {
  const events = session === undefined ? 'Events' : `Events of session ${JSON.stringify(session)}`;
  const message = `${events} were removed from the log before the follower ${name} got them. Keep Events for longer than it may be down or behind`;
  return new LogError('replay-evicted', message);
}

export function onlyInMemoryError(name: string, session: string): LogError {
  const message = `Events of session ${JSON.stringify(session)} were removed from the log before the follower ${name} had handled them. It keeps retrying from memory, but a restart or a full queue would lose them`;
  return new OnlyInMemoryError('replay-evicted', message);
}

export function overflowError(name: string, count: number): LogError {
  const message = `the follower ${name} is too far behind, and has lost Events that the log can't replay, such as those without a session (${count} in all). Fix or speed up its handler`;
  return new LogError('replay-evicted', message);
}

export function tooManySessionsError(name: string, max: number): Error {
  const message = `the follower ${name} has unhandled Events in ${max} sessions or more, so all later Events wait in the log. Fix or speed up its handler`;
  return new Error(message);
}

export function stoppedError(name: string, detail: string): LogError {
  const message = `the follower ${name} stopped before it had handled every Event. ${detail}`;
  return new LogError('closed', message);
}
