// A transcript is an agent's own record of a session. Its reader turns lines into steps: the calls
// that hooks would have sent.
import type { JsonValue } from '@aepkit/envelope';

import { type CommonHook, commonSpec } from './common-hooks.js';
import { parseHookCall } from './hook-call.js';
import type { HookEvent } from './hook-event.js';
import { parsePayload } from './parse-payload.js';
import { SessionCalls } from './session-calls.js';
import type { TranscriptReader, TranscriptStep } from './transcript.js';

/** Description of a session, from the first line of its transcript. */
export interface SessionHeader {
  /** Undefined if this line does not start a session. */
  readonly session: string | undefined;
  /** Milliseconds since 1970. */
  readonly time: number;
  readonly cwd: string | undefined;
  readonly model?: string | undefined;
  /** Version of the agent. */
  readonly version?: string | undefined;
}

/** Reports what a line of a transcript means. Returns false if its form is unknown. */
export type LineReader = (calls: SessionCalls, line: JsonValue, header: SessionHeader) => boolean;

/**
 * Creates the reader of a transcript with one session. Each step has its Events already, so the
 * adapter's table does not need the common hooks.
 *
 * @param readLine gets every line, also the first one
 */
export function sessionReader(
  agent: string,
  parseHeader: (line: JsonValue) => SessionHeader,
  readLine: LineReader,
): TranscriptReader {
  const { hooks } = commonSpec(agent);
  const steps: TranscriptStep[] = [];
  let known: { readonly calls: SessionCalls; readonly header: SessionHeader } | undefined;

  const add = (step: TranscriptStep): void => {
    const call = parseHookCall(step.payload);
    // Leave out hooks that are not common, such as Cline's `Question`. Nobody can answer a past
    // question.
    if (Object.hasOwn(hooks, call.hook)) {
      steps.push({ ...step, events: [hooks[call.hook as CommonHook](call) as HookEvent] });
    }
  };

  const start = (header: SessionHeader): typeof known => {
    // A missing time is NaN.
    if (header.session === undefined || !(header.time > 0)) return undefined;
    const calls = new SessionCalls(header.session, add);
    calls.at(header.time).report('SessionStart', { cwd: header.cwd, model: header.model });
    return { calls, header };
  };

  return {
    get version() {
      return known?.header.version;
    },
    read(text) {
      try {
        const line = parsePayload(text) as JsonValue;
        known ??= start(parseHeader(line));
        if (known === undefined) return undefined;
        const isUnderstood = readLine(known.calls, line, known.header);
        return isUnderstood ? steps.splice(0) : undefined;
      } catch {
        return undefined;
      }
    },
    end() {
      // `at(0)` keeps the last time and switches back to the agent itself. For a subagent,
      // `endTurn` does nothing.
      known?.calls.at(0).endTurn();
      return steps.splice(0);
    },
  };
}
