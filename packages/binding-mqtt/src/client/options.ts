import type { ClientOptions } from '@aepkit/client/resume';

/** Options of `connect`. They have the same names as in the clients of other bindings. */
export interface MqttClientOptions extends Omit<ClientOptions, 'headers' | 'endpoints'> {
  /** Maximum number of attempts to send one message. Default: 8. */
  readonly maxAttempts?: number;
  /** Maximum size of the Events that wait to be sent, in bytes. Default: 64 MiB. */
  readonly maxQueuedBytes?: number;
}
