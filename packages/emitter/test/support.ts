import { fileURLToPath } from 'node:url';

import type { AepEvent, JsonValue } from '@aepkit/envelope';
import { type Redactor, type StreamIssue, StreamValidator } from '@aepkit/taxonomy';
import { build } from 'esbuild';
import { expect, vi } from 'vitest';

import {
  createEmitter,
  type Emitter,
  EmitterError,
  type EmitterErrorCode,
  type EmitterOptions,
  type MemoryTransport,
  memoryTransport,
  type Session,
  type Transport,
  type VendorType,
} from '../src/index.js';

/** Returns an emitter with a memory transport that sends at the end of each tick. */
export function collect(options: Partial<EmitterOptions> = {}): {
  emitter: Emitter;
  transport: MemoryTransport;
  events: () => Promise<AepEvent[]>;
} {
  const transport = memoryTransport();
  const emitter = createEmitter({
    agent: 'agent',
    host: 'host',
    transport,
    batchDelayMs: 0,
    ...options,
  });
  return {
    emitter,
    transport,
    events: async () => {
      await emitter.flush();
      return transport.events.map(({ event }) => event);
    },
  };
}

/** `emit` as plain JavaScript calls it. */
export function emitAny(session: Session, type: unknown, emission?: unknown): string {
  return session.emit(type as VendorType, emission as object);
}

/** The code a call is rejected with. */
export function thrownCode(call: () => unknown): EmitterErrorCode {
  try {
    call();
  } catch (error) {
    if (error instanceof EmitterError) return error.code;
    throw error;
  }
  return expect.unreachable('it was not rejected');
}

export async function rejection(promise: Promise<unknown>): Promise<unknown> {
  try {
    await promise;
  } catch (error) {
    return (error as { code?: unknown }).code;
  }
  return expect.unreachable('it was not rejected');
}

/** Returns the errors in a stream, without warnings. */
export function faults(events: readonly AepEvent[]): readonly StreamIssue[] {
  const validator = new StreamValidator();
  return [...events.flatMap((event) => validator.push(event)), ...validator.end()].filter(
    ({ severity }) => severity === 'error',
  );
}

/** A pipeline that does the same to every string. */
export function redactorOf(text: (text: string) => string): Redactor {
  const value = (item: JsonValue): JsonValue => {
    if (typeof item === 'string') return text(item);
    if (typeof item !== 'object' || item === null) return item;
    return Array.isArray(item)
      ? item.map((one: JsonValue) => value(one))
      : Object.fromEntries(Object.entries(item).map(([name, one]) => [name, value(one)]));
  };
  return { text, value };
}

/**
 * Bundles a program of this folder. A test that starts it many times then loads one file instead of
 * hundreds.
 */
export async function bundle(name: string, folder: string): Promise<string> {
  const outfile = `${folder}/${name}`;
  await build({
    entryPoints: [fileURLToPath(new URL(name, import.meta.url))],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    logLevel: 'silent',
  });
  return outfile;
}

/** Delivers the Events in the spool of a transport. Returns whether none is left. */
export async function drained(transport: Required<Omit<Transport, 'fork'>>): Promise<boolean> {
  // A delivery that began before may still fail.
  await vi.waitFor(() => transport.flush({ signal: new AbortController().signal }), {
    timeout: 50_000,
    interval: 1,
  });
  return transport.pending() === 0;
}

/** Returns the decision of a permission, which must reject with `denied`. */
export function denialOf(asking: Promise<unknown>): Promise<unknown> {
  return asking.then(
    () => 'it resolved',
    (error: unknown) =>
      error instanceof EmitterError && error.code === 'denied' ? error.cause : error,
  );
}
