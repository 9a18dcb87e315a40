// A transcript is an agent's own record of a session. Its reader turns lines into steps: the calls
// that hooks would have sent.
import type { JsonValue } from '@aepkit/envelope';

import { type CommonHook, commonSpec } from './common-hooks.js';
import { branchEvent, projectEvent, toRemoteName } from './git-events.js';
import { parseHookCall } from './hook-call.js';
import type { HookEvent } from './hook-event.js';
import { parsePayload } from './parse-payload.js';
import { ownTime } from './read-json.js';
import { SessionCalls } from './session-calls.js';
import { type TranscriptReader, type TranscriptStep, transcriptStep } from './transcript.js';

/** Description of a session, from the first line of its transcript. */
export interface SessionHeader {
  /** Undefined if this line does not start a session. */
  readonly session: string | undefined;
  /** Milliseconds since 1970. */
  readonly time: number;
  readonly cwd: string | undefined;
  readonly model?: string | undefined;
  /** The Git branch, from any line that names it. */
  readonly branch?: string | undefined;
  /** Address of the repository's remote. */
  readonly remote?: string | undefined;
  /** Version of the agent. */
  readonly version?: string | undefined;
}

/** Reports what a line of a transcript means. Returns false if its form is unknown. */
export type LineReader = (calls: SessionCalls, line: JsonValue, header: SessionHeader) => boolean;

/** The session that the lines are about. */
interface OpenSession {
  readonly calls: SessionCalls;
  readonly header: SessionHeader;
  branch?: string;
}

/**
 * Creates the reader of a transcript with one session, or with several that a person has joined.
 * Each step has its Events already, so the adapter's table does not need the common hooks.
 *
 * @param readLine gets every line, also the first one
 * @param sessionOfFile id in the name of the file. It counts if the first line is missing
 */
export function sessionReader(
  agent: string,
  parseHeader: (line: JsonValue) => SessionHeader,
  readLine: LineReader,
  sessionOfFile?: string,
): TranscriptReader {
  const { hooks } = commonSpec(agent);
  const steps: TranscriptStep[] = [];
  let known: OpenSession | undefined;
  let earlierCopies = 0;

  const add = (step: TranscriptStep): void => {
    const call = parseHookCall(step.payload);
    // Leave out hooks that are not common, such as Cline's `Question`. Nobody can answer a past
    // question.
    if (Object.hasOwn(hooks, call.hook)) {
      steps.push({ ...step, events: [hooks[call.hook as CommonHook](call) as HookEvent] });
    }
  };

  // `at(0)` keeps the last time and switches back to the agent itself. For a subagent, `endTurn`
  // does nothing.
  const endTurn = (): void => known?.calls.at(0).endTurn();

  const start = (header: SessionHeader): void => {
    // A missing time is NaN.
    if (header.session === undefined || !(header.time > 0)) return;
    endTurn();
    earlierCopies += known?.calls.copies ?? 0;
    known = { calls: new SessionCalls(header.session, add, true), header };
    known.calls.at(header.time).report('SessionStart', { cwd: header.cwd, model: header.model });
    const remote = toRemoteName(header.remote);
    if (remote !== undefined) addGitStep(header, projectEvent(agent, { remote }));
  };

  const addGitStep = ({ session, time }: SessionHeader, event: HookEvent): void => {
    const common = { session_id: session, hook_event_name: 'Git' };
    steps.push(transcriptStep(common, { id: `${session} ${event.type} ${time}`, time, event }));
  };

  /** Outside of a repository, agents write an empty string or `HEAD`. */
  const noteBranch = (open: OpenSession, header: SessionHeader): void => {
    const { branch = '', session, time } = header;
    if (['', 'HEAD', open.branch].includes(branch)) return;
    if (session !== open.header.session || !(time > 0)) return;
    open.branch = branch;
    addGitStep(header, branchEvent(agent, branch));
  };

  const findSession = (line: JsonValue): OpenSession | undefined => {
    const header = parseHeader(line);
    if (known === undefined || startsOtherSession(known, header)) start(header);
    if (known === undefined) start({ session: sessionOfFile, time: ownTime(line), cwd: undefined });
    if (known !== undefined) noteBranch(known, header);
    return known;
  };

  return {
    get version() {
      return known?.header.version;
    },
    get copies() {
      return earlierCopies + (known?.calls.copies ?? 0);
    },
    read(text) {
      try {
        const line = parsePayload(text) as JsonValue;
        const open = findSession(line);
        if (open === undefined) return undefined;
        return readLine(open.calls, line, open.header) ? steps.splice(0) : undefined;
      } catch {
        return undefined;
      }
    },
    end() {
      endTurn();
      return steps.splice(0);
    },
  };
}

/** A fork begins with copied lines, which can include the header of the older session. */
function startsOtherSession({ calls, header }: OpenSession, other: SessionHeader): boolean {
  if (other.session === header.session) return false;
  return calls.hasTurn || other.time > header.time;
}
