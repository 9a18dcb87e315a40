// Runs the WebAssembly module. rust/src describes its exports.
import { randomFillSync } from 'node:crypto';
import { readFileSync } from 'node:fs';

import { QuicError } from './errors.js';
import { type Identity, toFingerprint } from './identity.js';
import type { Limits } from './limits.js';
import { findModuleFile } from './module-file.js';

// Missing from `@types/node`.
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object, imports: object) => { exports: unknown };
};

/** Size of the shared buffer used to exchange bytes with the module. */
export const BUFFER_BYTES = 65_536;
/** Size of {@link QuinnOptions.secret}. */
export const SECRET_BYTES = 40;
/** The module's counters are 32-bit. */
const MAX_COUNT = 2 ** 31 - 1;

// WASI constants.
const SUCCESS = 0;
const BAD_FILE = 8;
const WALL_CLOCK = 0;
/** The monotonic clock starts far from 0, because quinn subtracts from it. */
const CLOCK_START_MS = 1e9;

/** Must match the order of `Kind` in rust/src/host.rs. */
const EVENTS = [
  'connected',
  'capacity',
  'readable',
  'writable',
  'acknowledged',
  'stopped',
  'ended',
  'reset',
  'closed',
  'peer-error',
  'local-error',
  'timed-out',
  'forgotten',
  'drained',
] as const;

/** A connection or stream event. `stream` and `code` are -1 if they don't apply. */
export interface QuinnEvent {
  readonly kind: (typeof EVENTS)[number] | undefined;
  readonly stream: number;
  readonly code: number;
}

const NO_EVENTS: readonly QuinnEvent[] = [];

/** An IP address with a UDP port. */
export interface Address {
  readonly address: string;
  readonly port: number;
}

export type ExportName =
  | 'buffer'
  | 'configure'
  | 'start'
  | 'limit'
  | 'remote'
  | 'connect'
  | 'receive'
  | 'poll'
  | 'flush'
  | 'forget'
  | 'peer_key'
  | 'close_connection'
  | `${'open' | 'accept' | 'read' | 'write' | 'reset' | 'stop'}_stream`;

type Exports = Record<ExportName, (...numbers: number[]) => number> & {
  readonly memory: { readonly buffer: ArrayBuffer };
};

export interface QuinnOptions {
  readonly isServer: boolean;
  readonly alpn: string;
  readonly identity: Identity | undefined;
  readonly needsClientKey: boolean;
  readonly isTrusted: (fingerprint: string) => boolean;
  readonly limits: Limits;
  /** Authenticates connection ids and stateless resets (RFC 9000 §10.3). */
  readonly secret: Uint8Array;
}

/** Callbacks from the module, which must not re-enter it. */
interface Host {
  send(datagram: Uint8Array, to: Address): void;
  /** Called once, after which the instance is inert. */
  onPanic(cause: unknown): void;
}

let compiledModule: object | undefined;

/** Returns whether the WebAssembly module exists. Only a clone of the repository can lack it. */
export function isAvailable(): boolean {
  return findModuleFile() !== undefined;
}

function compile(): object {
  const file = findModuleFile();
  if (file === undefined) throw new QuicError('unavailable');
  return new WebAssembly.Module(readFileSync(file));
}

/** An instance of the module, holding the state of every connection on one socket. */
export class Quinn {
  readonly #host: Host;
  readonly #options: QuinnOptions;
  readonly #exports: Exports;
  readonly #bufferPointer: number;
  #memory: Buffer = Buffer.alloc(0);
  #events: QuinnEvent[] = [];
  #remote: Address | undefined;
  #destination: Address = { address: '', port: 0 };
  #hasPanicked = false;

  /** @throws {@link QuicError} if the module is missing or TLS rejects the identity */
  constructor(options: QuinnOptions, host: Host) {
    this.#host = host;
    this.#options = options;
    compiledModule ??= compile();
    this.#exports = new WebAssembly.Instance(compiledModule, this.#imports()).exports as Exports;
    this.#bufferPointer = this.#exports.buffer();
    this.#configure();
    this.#start();
  }

  /** Calls an export, or returns -1 if the module panics or already has. */
  call(name: ExportName, a = 0, b = 0, c = 0, d = 0): number {
    if (this.#hasPanicked) return -1;
    try {
      return this.#exports[name](a, b, c, d);
    } catch (cause) {
      // The call was interrupted midway, so the instance's state can't be trusted.
      this.#hasPanicked = true;
      this.#events = [];
      this.#host.onPanic(cause);
      return -1;
    }
  }

  /** Returns and clears the pending events. */
  takeEvents(): readonly QuinnEvent[] {
    const events = this.#events;
    if (events.length === 0) return NO_EVENTS;
    this.#events = [];
    return events;
  }

  /** Copies bytes into the shared buffer and returns their length. */
  put(bytes: Uint8Array): number {
    this.#view().set(bytes, this.#bufferPointer);
    return bytes.length;
  }

  /** Copies bytes out of the shared buffer. */
  take(length: number): Buffer {
    return this.#copy(this.#bufferPointer, length);
  }

  /** Sets the address for `connect` and `receive`. Returns false if QUIC cannot use it. */
  setRemote(remote: Address): boolean {
    const { address, port } = remote;
    if (port === this.#remote?.port && address === this.#remote.address) return true;
    // A forged datagram can come from port 0, and sending to that port throws.
    const isValid = port > 0 && this.call('remote', this.put(Buffer.from(address)), port) === 1;
    if (isValid) this.#remote = remote;
    return isValid;
  }

  setAccepting(isAccepting: boolean): void {
    const { maxConnections, maxHandshakes, retryAboveHandshakes } = this.#options.limits;
    const counts = [isAccepting ? maxConnections : 0, maxHandshakes, retryAboveHandshakes];
    this.call('limit', ...counts.map((count) => Math.min(count, MAX_COUNT)));
  }

  #configure(): void {
    const { isServer, limits } = this.#options;
    const keepAliveMs = Math.min(limits.keepAliveMs, Math.ceil(limits.idleTimeoutMs / 3));
    const toTimer = (ms: number): number => (ms === Infinity ? 0 : ms);
    this.#exports.configure(
      limits.maxConcurrentUniStreams,
      limits.maxConcurrentBidiStreams,
      limits.streamReceiveWindowBytes,
      limits.connectionReceiveWindowBytes,
      toTimer(limits.idleTimeoutMs),
      toTimer(isServer ? Infinity : keepAliveMs),
    );
  }

  #start(): void {
    const { isServer, needsClientKey, alpn, identity, secret } = this.#options;
    const parts = [
      Buffer.from(alpn),
      identity?.certificate.raw ?? Buffer.alloc(0),
      identity?.privateKey.export({ type: 'pkcs8', format: 'der' }) ?? Buffer.alloc(0),
    ];
    this.put(Buffer.concat([secret, ...parts]));
    const lengths = parts.map(({ length }) => length);
    if (this.#exports.start(Number(isServer), Number(needsClientKey), ...lengths) === 0) {
      throw new QuicError(
        'invalid-identity',
        'TLS cannot use this key or its certificate. Use a P-256 or Ed25519 key without one',
      );
    }
  }

  /** Growing the module's memory detaches the old view, which then has length 0. */
  #view(): Buffer {
    if (this.#memory.length === 0) this.#memory = Buffer.from(this.#exports.memory.buffer);
    return this.#memory;
  }

  /** Pointers from 2 GiB up arrive as negative numbers, hence `>>> 0`. */
  #copy(pointer: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    this.#view().copy(bytes, 0, pointer >>> 0, (pointer >>> 0) + length);
    return bytes;
  }

  #isTrusted(publicKey: Uint8Array): boolean {
    try {
      // Require exactly `true`, or an async callback's promise would approve every key.
      const result: unknown = this.#options.isTrusted(toFingerprint(publicKey));
      return result === true;
    } catch {
      // Throwing through the module would take down all its connections.
      return false;
    }
  }

  /** Everything the module can reach. It gets no files, environment or output. */
  #imports(): object {
    return {
      host: {
        destination: (pointer: number, length: number, port: number) => {
          this.#destination = { address: this.#copy(pointer, length).toString(), port };
        },
        datagram: (pointer: number, length: number) =>
          this.#host.send(this.#copy(pointer, length), this.#destination),
        event: (kind: number, stream: number, code: number) =>
          this.#events.push({ kind: EVENTS[kind], stream, code }),
        is_trusted: (pointer: number, length: number) =>
          Number(this.#isTrusted(this.#copy(pointer, length))),
      },
      wasi_snapshot_preview1: {
        clock_time_get: (clock: number, _precision: bigint, pointer: number) => {
          const ms = clock === WALL_CLOCK ? Date.now() : CLOCK_START_MS + performance.now();
          // Written in two halves, because a `BigInt` is slow, and quinn asks for each datagram.
          const ns = Math.round(ms * 1e6);
          this.#view().writeUInt32LE(ns % 2 ** 32, pointer >>> 0);
          this.#view().writeUInt32LE(Math.floor(ns / 2 ** 32), (pointer >>> 0) + 4);
          return SUCCESS;
        },
        random_get: (pointer: number, length: number) => {
          this.#view().set(randomFillSync(new Uint8Array(length)), pointer >>> 0);
          return SUCCESS;
        },
        environ_sizes_get: (countPointer: number, sizePointer: number) => {
          for (const pointer of [countPointer, sizePointer]) {
            this.#view().writeUInt32LE(0, pointer >>> 0);
          }
          return SUCCESS;
        },
        environ_get: () => SUCCESS,
        fd_write: () => BAD_FILE,
        proc_exit: (code: number) => {
          throw new Error(`the module has exited with code ${code}`);
        },
      },
    };
  }
}
