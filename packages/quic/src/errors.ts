import { CodedError } from '@aepkit/utils';

/**
 * Why an operation failed.
 *
 * - `closed`: one side closed the connection.
 * - `reset`: the sender aborted the stream.
 * - `stopped`: the receiver declined the rest of the stream.
 * - `unreachable`: the server didn't respond, or is full or shutting down.
 * - `untrusted`: one side doesn't trust the other's key.
 * - `wrong-alpn`: the two sides name different protocols.
 * - `lost`: the peer stopped responding, or has restarted.
 * - `protocol-error`: one side violated the QUIC or TLS protocol.
 * - `internal`: the module has panicked. Its connections end, and a new instance takes over the
 *   socket.
 * - `invalid-identity`: the key or its file cannot be used.
 * - `unavailable`: the port cannot be opened, or a clone of the repository lacks the module.
 */
export type QuicErrorCode = keyof typeof MESSAGES;

const MESSAGES = {
  unavailable:
    'QUIC is not built yet. Run npm run build:quic in the top folder of your aepkit clone, then try again. It takes about 3 minutes, and on Debian needs neither root nor Rust',
  'invalid-identity': 'the key cannot be used. Create a new one',
  unreachable: 'no server responded at this address. Start it, or check the address and firewall',
  untrusted: "the peer's key is not trusted. Check its fingerprint",
  'wrong-alpn': 'the peer speaks another protocol. Check the port',
  closed: 'the connection was closed. Connect again',
  lost: 'the peer stopped responding. Check that it is running and reachable',
  'protocol-error': 'QUIC or TLS protocol error. Check the peer implementation',
  internal: 'the QUIC module crashed and was restarted. Connect again',
  reset: 'the sender reset the stream',
  stopped: 'the receiver stopped reading the stream',
};

/** Thrown when a QUIC operation fails, and also used to say why a connection or stream ended. */
export class QuicError extends CodedError<QuicErrorCode> {
  override readonly name = 'QuicError';
  /** The application's reason code for `closed`, `reset` and `stopped`. */
  readonly applicationCode: number | undefined;

  constructor(
    code: QuicErrorCode,
    message?: string,
    options: { cause?: unknown; applicationCode?: number } = {},
  ) {
    super(code, message ?? MESSAGES[code], options);
    this.applicationCode = options.applicationCode;
  }
}

/** Transport error codes (RFC 9000 §20.1). */
const NO_ERROR = 0;
const CONNECTION_REFUSED = 2;
/** TLS alerts are mapped to transport codes starting here (RFC 9001 §4.8). */
const FIRST_ALERT = 256;
/** TLS alerts that reject a certificate or signature (RFC 8446 §6). */
const KEY_ALERTS = new Set([42, 43, 44, 45, 46, 48, 49, 51, 116]);
const NO_APPLICATION_PROTOCOL = 120;

export function fromTransportCode(code: number, sender: 'local' | 'peer'): QuicError {
  const alert = code - FIRST_ALERT;
  if (code === NO_ERROR) return new QuicError('closed');
  if (code === CONNECTION_REFUSED) {
    return new QuicError('unreachable', 'the server is full or closing. Try later');
  }
  if (alert === NO_APPLICATION_PROTOCOL) return new QuicError('wrong-alpn');
  if (!KEY_ALERTS.has(alert)) {
    return new QuicError('protocol-error', `${MESSAGES['protocol-error']} (code ${code})`);
  }
  return sender === 'local'
    ? new QuicError('untrusted')
    : new QuicError(
        'untrusted',
        'the peer does not trust our key, or we have none. Give it the fingerprint of our key',
      );
}
