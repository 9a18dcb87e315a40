// The session that a call gets if the program doesn't pass one.
import type { Session } from '@aepkit/emitter';
import { createLocalEmitter, type LocalEmitterOptions } from '@aepkit/emitter/local';
import { ignoreErrors } from '@aepkit/utils';

/** How long a program that is done waits for a collector that doesn't answer, in milliseconds. */
const CLOSE_TIMEOUT_MS = 2000;

export interface SessionLease {
  readonly session: Session;
  /** Returns at once, so that a missing collector never delays the result of a call. */
  release(): void;
}

export async function openOwnSession(
  options: LocalEmitterOptions,
  model: string,
): Promise<SessionLease> {
  // The SDK says nothing when a program stops reading a stream. An open connection would then keep
  // that program from ever exiting.
  const emitter = createLocalEmitter({ ...options, unref: true });
  const session = await emitter.session();
  session.emit('session.started', { data: { 'gen_ai.request.model': model, cwd: process.cwd() } });

  async function close(): Promise<void> {
    session.end();
    const { issue } = await emitter.close({ timeoutMs: CLOSE_TIMEOUT_MS });
    if (issue !== undefined) throw new Error(`Events were not delivered: ${issue.detail}`);
  }
  const report = (error: unknown): void =>
    ignoreErrors(() => options.onIssue?.({ type: 'report', error }));
  return { session, release: () => void close().catch(report) };
}
