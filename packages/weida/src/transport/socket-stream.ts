import type { Socket } from 'node:net';

import { encodePipeChunk, PipeReader, type StreamRole } from '@aepkit/weida-codec';

import { fromWire, toWeidaError } from '../errors.js';
import { type Limits } from '../options.js';
import { writeNow } from './descriptor.js';
import { Stream } from './stream.js';

/** The two forms of a stream on a socket. Only chunks can tell a finished stream from an abandoned one. */
export type Framing = 'chunks' | 'plain';

/** No bytes. */
export const NOTHING: Uint8Array = new Uint8Array(0);
const FIN = encodePipeChunk({ type: 'fin' });

/** Returns the form of a stream from its first byte. Chunks start with 0, 1 or 2. */
const framingOf = (bytes: Uint8Array): Framing => ((bytes[0] ?? 0) > 2 ? 'plain' : 'chunks');

/** Returns the bytes for one write. Unlike `encodePipeChunk`, it copies the payload only once. */
export function toWire(framing: Framing, parts: readonly Uint8Array[], isLast: boolean, prefix: Uint8Array = NOTHING): Buffer {
  if (framing === 'plain') return Buffer.concat([prefix, ...parts]);
  const head = Buffer.alloc(5);
  head.writeUInt32LE(parts.reduce((sum, part) => sum + part.length, 0), 1);
  return Buffer.concat([prefix, head, ...parts, isLast ? FIN : NOTHING]);
}

/** A stream that has a socket of its own (weida §2.1). Its creator passes the incoming bytes to `push`. */
export class SocketStream extends Stream {
  /** If it is not set, the first incoming byte decides. */
  framing: Framing | undefined;
  /** The local preamble. It leaves with the first write, which saves a system call. */
  preamble: Uint8Array = NOTHING;
  /** Called before the first incoming bytes are handled. */
  onFirstBytes: ((framing: Framing) => void) | undefined;
  /** If it is set, the socket of a successful stream stays open until then. Otherwise, it closes in the next tick. */
  closeAfter: Promise<unknown> | undefined;
  readonly #socket: Socket;
  readonly #reader = new PipeReader();
  #hasBytes = false;

  constructor(socket: Socket, role: StreamRole, limits: Limits, framing?: Framing) {
    super(role, limits.idleTimeoutMs);
    this.#socket = socket;
    this.framing = framing;
    socket.on('end', () => this.pushEnd());
    socket.on('error', () => {
      this.fail('connection-lost');
      this.receiveEnd('connection-lost');
    });
  }

  push(bytes: Uint8Array): void {
    if (bytes.length === 0 || this.isReadEnded) return;
    this.framing ??= framingOf(bytes);
    if (!this.#hasBytes) this.onFirstBytes?.(this.framing);
    this.#hasBytes = true;
    try {
      const events = this.framing === 'plain' ? [{ type: 'payload', bytes } as const] : this.#reader.push(bytes);
      const parts = events.filter((event) => event.type === 'payload').map((event) => event.bytes);
      const hasSpace = this.receive(parts.length > 1 ? Buffer.concat(parts) : (parts[0] ?? NOTHING), bytes.length);
      const last = events.at(-1);
      if (last?.type === 'fin') this.receiveEnd('fin');
      else if (last?.type === 'reset') this.receiveEnd(fromWire('application', last.code));
      else if (!hasSpace) this.#socket.pause();
    } catch (error) {
      this.abort(toWeidaError(error));
    }
  }

  /** Handles the end of the incoming bytes. */
  pushEnd(): void {
    const mayBeFin = this.framing === 'plain' && this.#hasBytes;
    if (!mayBeFin) this.receiveEnd('connection-lost');
    if (this.isClosed) return;
    // A peer that has only ended its direction still takes an empty write. A peer that has closed or died does not.
    if (this.#socket.writable) this.#socket.write(NOTHING);
    this.isEndUncertain = mayBeFin && !this.#socket.writable;
    this.receiveEnd('fin');
  }

  /** Makes this a one-way stream, which closes after our FIN. */
  endReading(): void {
    this.receiveEnd('fin');
  }

  protected send(parts: readonly Uint8Array[], isLast: boolean): boolean {
    const socket = this.#socket;
    const hasLeft = writeNow(socket, toWire(this.framing ?? 'chunks', parts, isLast, this.preamble), (error) => {
      if (error) this.fail('connection-lost');
      else if (!socket.destroyed && socket.writableLength === 0) this.flushed();
    });
    this.preamble = NOTHING;
    if (isLast && this.framing === 'plain') socket.end();
    return hasLeft;
  }

  protected sendReset(code: number): void {
    if (this.framing === 'plain') this.abort('canceled');
    else if (this.#socket.writable) writeNow(this.#socket, Buffer.concat([this.preamble, encodePipeChunk({ type: 'reset', code })]));
  }

  protected resume(): void {
    this.#socket.resume();
  }

  protected release(): void {
    // The control connection stays open after HELLO, because its end is the end of the peer.
    if (this.role === 'control') this.#socket.resume();
    else if (this.failure !== undefined) this.#socket.destroy();
    // Closing takes longer than a write, so other messages come first.
    else if (this.closeAfter === undefined) setImmediate(() => this.#socket.destroy());
    else void this.closeAfter.then(() => this.#socket.destroy());
  }
}
