import { type PluginHost, type Steering, STOP_REASON } from '@aepkit/adapter-kit';

/** How OpenCode can be stopped and paused. Read by the collector. */
export const steering: Steering = { plugin: true };

/**
 * Waits while a session is paused. Rejects if it is stopped: only an error keeps OpenCode from
 * making the call.
 */
export async function waitBeforeCall(host: PluginHost, session: string | undefined): Promise<void> {
  if (session !== undefined && (await host.passPausePoint(session)) === 'stop') {
    throw new Error(STOP_REASON);
  }
}
