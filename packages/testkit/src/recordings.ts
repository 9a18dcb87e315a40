import { cpSync, readdirSync, readFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';

import type { JsonObject, JsonValue } from '@aepkit/envelope';

/** A hook call of a real agent, or what it gave to a plugin. */
export interface RecordedLine {
  /** Name of the situation, such as `permission-denied`. */
  readonly scenario?: string | undefined;
  readonly hook: string;
  readonly payload: JsonObject;
  /** Milliseconds since 1970. */
  readonly time?: number;
  readonly context?: JsonObject;
}

/** Returns the lines of a file in the `recordings` of an adapter. */
export function readRecording(file: URL): RecordedLine[] {
  return readFileSync(file, 'utf8').trim().split('\n').map((line) => JSON.parse(line) as RecordedLine);
}

/** Copies recorded transcripts to where an agent has them, as old files. A file `NAME.sql` becomes the database `NAME`. */
export function copyTranscripts(from: URL, to: string): void {
  cpSync(from, to, { recursive: true });
  for (const name of readdirSync(to, { recursive: true, encoding: 'utf8' })) {
    utimesSync(join(to, name), 1, 1);
    if (!name.endsWith('.sql')) continue;
    const database = new (process.getBuiltinModule('node:sqlite').DatabaseSync)(join(to, name.slice(0, -'.sql'.length)));
    database.exec(readFileSync(join(to, name), 'utf8'));
    database.close();
  }
}

/** A `PluginHost` that collects the calls of a plugin. Unlike the real one, it lets errors through. */
export interface TestHost<Calls> {
  readonly sent: RecordedLine[];
  now(): number;
  session(id: string): Calls;
  guard<Args extends unknown[]>(handler: (...args: Args) => unknown): (...args: Args) => Promise<void>;
  onReply(listener: (reply: JsonValue) => unknown): () => void;
  flush(): Promise<void>;
  /** Passes an answer from aepkit to the plugin. */
  reply(reply: JsonValue): unknown;
  /** Passes each line to `call` at its recorded time. Returns all calls of the plugin as a recording. */
  play(lines: readonly RecordedLine[], call: (line: RecordedLine) => unknown): Promise<string>;
}

/** Creates a {@link TestHost} with the class `SessionCalls`. */
export function testHost<Calls>(SessionCalls: new (id: string, send: (step: { readonly payload: JsonObject }) => void) => Calls): TestHost<Calls> {
  let current: RecordedLine | undefined;
  const host: TestHost<Calls> = {
    sent: [],
    now: () => current?.time ?? 1,
    session: (id) => new SessionCalls(id, ({ payload }) => void host.sent.push({ scenario: current?.scenario, hook: payload.hook_event_name as string, payload })),
    guard: (handler) => async (...args) => {
      await handler(...args);
    },
    onReply(listener) {
      host.reply = listener;
      return () => undefined;
    },
    flush: () => Promise.resolve(),
    reply: () => undefined,
    async play(lines, call) {
      for (current of lines) await call(current);
      return host.sent.map((line) => `${JSON.stringify(line)}\n`).join('');
    },
  };
  return host;
}
