import type { PluginHost, Steering } from '@aepkit/adapter-kit';

/** How OpenCode can be stopped and paused. Read by the collector. */
export const steering: Steering = { plugin: true };

/**
 * Waits while a session is paused. Rejects if the call is refused: only an error keeps OpenCode
 * from making it.
 */
export async function waitBeforeCall(host: PluginHost, session: string | undefined): Promise<void> {
  const refusal = session === undefined ? undefined : await host.passPausePoint(session);
  if (refusal !== undefined) throw new Error(refusal);
}
