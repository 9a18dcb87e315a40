import type { PluginHost, Steering } from '../kit/index.js';

export const steering: Steering = { plugin: true };

/**
 * Waits while the session is paused.
 *
 * @throws Error if the call is refused, which is the only way to stop OpenCode from running it
 */
export async function waitBeforeCall(host: PluginHost, session: string | undefined): Promise<void> {
  const refusal = session === undefined ? undefined : await host.passPausePoint(session);
  if (refusal !== undefined) throw new Error(refusal);
}
