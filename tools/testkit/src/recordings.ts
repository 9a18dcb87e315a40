import { cpSync, readdirSync, readFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';

import type { JsonObject, JsonValue } from '@aepkit/envelope';

/** A hook call of a real agent, or a call that the agent made to a plugin. */
export interface RecordedLine {
  /** Name of the situation, such as `permission-denied`. */
  readonly scenario?: string | undefined;
  readonly hook: string;
  readonly payload: JsonObject;
  /** Milliseconds since 1970. */
  readonly time?: number;
  /** Context that the agent passed to the plugin together with the payload. */
  readonly context?: JsonObject;
}

/** Returns the lines of a file in the folder `recordings` of an adapter. */
export function readRecording(file: URL): RecordedLine[] {
  return readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as RecordedLine);
}

/**
 * Copies recorded transcripts to the folder in which an agent keeps them. A file `NAME.sql` becomes
 * the database `NAME`. The copies get a date in 1970, because an import leaves the last turn of a
 * recent file open.
 */
export function copyTranscripts(from: URL, to: string): void {
  cpSync(from, to, { recursive: true });
  for (const name of readdirSync(to, { recursive: true, encoding: 'utf8' })) {
    utimesSync(join(to, name), 1, 1);
    if (!name.endsWith('.sql')) continue;

    // An import at the top would print the warning of `node:sqlite` in every test.
    const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
    const database = new DatabaseSync(join(to, name.slice(0, -'.sql'.length)));
    database.exec(readFileSync(join(to, name), 'utf8'));
    database.close();
  }
}

type Message = JsonObject & { readonly type: string; readonly session: string };

/**
 * Creates a `PluginHost` that collects the calls of a plugin. Unlike the real one, it lets errors
 * through.
 *
 * @param SessionCalls the class of `@aepkit/adapters/kit`. This package cannot import it, since
 *   its tests depend on this package
 */
export function testHost<Calls>(
  SessionCalls: new (id: string, send: (step: { readonly payload: JsonObject }) => void) => Calls,
) {
  const sent: RecordedLine[] = [];
  let current: RecordedLine | undefined;
  let onOutput: ((output: JsonValue) => unknown) | undefined;
  const listeners = new Set<(message: Message) => unknown>();
  return {
    sent,
    now: () => current?.time ?? 1,
    session: (id: string) =>
      new SessionCalls(id, ({ payload }) =>
        sent.push({
          scenario: current?.scenario,
          hook: payload.hook_event_name as string,
          payload,
        }),
      ),
    guard:
      <Args extends unknown[]>(handler: (...args: Args) => unknown) =>
      async (...args: Args) => {
        await handler(...args);
      },
    onOutput(listener: typeof onOutput) {
      onOutput = listener;
      return () => undefined;
    },
    onMessage(listener: (message: Message) => unknown) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    passPausePoint: (_session: string) => Promise.resolve<string | undefined>(undefined),
    /** Passes a message of the monitor to the plugin. */
    message: (message: Message) => Promise.all([...listeners].map((listener) => listener(message))),
    flush: () => Promise.resolve(),
    /** Passes an answer from aepkit to the plugin. */
    output: (output: JsonValue) => onOutput?.(output),
    /**
     * Passes each line to `call` at its recorded time. Returns all calls of the plugin as a
     * recording.
     */
    async play(lines: readonly RecordedLine[], call: (line: RecordedLine) => unknown) {
      for (current of lines) await call(current);
      return sent.map((line) => `${JSON.stringify(line)}\n`).join('');
    },
  };
}
