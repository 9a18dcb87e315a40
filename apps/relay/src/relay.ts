import {
  relaySettings,
  type RelayValues,
  resolveSettings,
  type SettingSources,
} from '@aepkit/config';
import { type Endpoint, type EndpointLog, runEndpoint, startEndpoint } from '@aepkit/endpoint';
import { createId } from '@aepkit/envelope';
import { memoryLog } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';

/**
 * Starts a relay: an endpoint that stores Events in memory.
 *
 * @param given settings that differ from their defaults
 * @throws ConfigError, EndpointError, AccessConfigError
 *
 * @example
 * ```ts
 * const relay = await startRelay({ port: 0, upstream: ['http://127.0.0.1:8787'] });
 * console.log(relay.url);
 * await relay.close();
 * ```
 */
export async function startRelay(
  given: Partial<RelayValues> = {},
  log?: EndpointLog,
): Promise<Endpoint> {
  const { values } = resolveSettings(relaySettings, { options: given });
  const { buffer, sessions, 'buffer-bytes': bytes } = values;
  return await startEndpoint({
    role: 'relay',
    values,
    log,
    ownerTokenFile: values['owner-token'],
    open: () => ({
      id: createId(),
      // By default the buffer copies each text, because a slice of a batch would keep the whole
      // batch in memory. Our bindings decode each Event separately.
      events: memoryLog(new ReplayBuffer({ perSession: buffer, sessions, bytes, copy: false })),
      sessions,
    }),
  });
}

/** Runs a relay as a program; see `runEndpoint`. */
export function runRelay(sources: SettingSources): Promise<number> {
  return runEndpoint({ name: 'relay', settings: relaySettings, start: startRelay }, sources);
}
