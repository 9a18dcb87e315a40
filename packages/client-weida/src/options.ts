import type { BatchOptions, ClientOptions, StreamLimits } from '@aepkit/client/resume';
import type { Identity } from '@aepkit/weida';

/** Set a limit to `Infinity` to disable it. */
export interface WeidaClientOptions
  extends Omit<ClientOptions, 'token' | 'headers' | 'endpoints'>, BatchOptions, StreamLimits {
  /** The key that identifies this client at a `weida://` address. A Unix socket needs none. */
  readonly identity?: Identity | undefined;
}
