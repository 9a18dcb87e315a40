import { RouteError } from '@aepkit/binding';
import type { ServerOptions, WebSocketServer } from 'ws';

const WS_MISSING_MESSAGE =
  "WebSocket is unavailable, because ws can't be loaded. Mark it as external in the bundler";

/** Each fragment costs an object, so many tiny ones would use far more memory than their size. */
const MAX_FRAGMENTS = 4_096;
/** Bounds the chunks that `ws` buffers: a full-size message must average this much per chunk. */
const MIN_CHUNK_BYTES = 512;
const MAX_INT32 = 0x7fff_ffff;

/**
 * Imports `ws` and creates a server that only handles upgrades. The import is dynamic, so that a
 * bundle in which it fails can still serve the other bindings.
 *
 * @throws {@link RouteError} if `ws` can't be loaded
 */
export async function loadWebSocketServer(maxMessageBytes: number): Promise<WebSocketServer> {
  try {
    const ws = await import('ws');
    return new ws.WebSocketServer(toServerOptions(maxMessageBytes));
  } catch (cause) {
    throw new RouteError(501, 'unavailable', WS_MISSING_MESSAGE, { cause });
  }
}

function toServerOptions(maxMessageBytes: number): ServerOptions {
  // `ws` truncates its limits to signed 32-bit integers, so pass 0 (unlimited) for larger ones.
  const wsLimit = (count: number): number => (count > MAX_INT32 ? 0 : count);
  // This isn't returned directly, because the types of `ws` lack some of its options.
  const options = {
    noServer: true,
    clientTracking: false,
    perMessageDeflate: false,
    maxPayload: wsLimit(maxMessageBytes),
    maxFragments: MAX_FRAGMENTS,
    maxBufferedChunks: wsLimit(
      Math.max(MAX_FRAGMENTS, Math.ceil(maxMessageBytes / MIN_CHUNK_BYTES)),
    ),
    // AEP defines no subprotocol.
    handleProtocols: () => false as const,
  };
  return options;
}
