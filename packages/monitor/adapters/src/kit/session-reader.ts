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

/** Session metadata from the first line of a transcript. */
export interface SessionHeader {
  /** Undefined if this line does not start a session. */
  readonly session: string | undefined;
  /** Milliseconds since 1970. */
  readonly time: number;
  readonly cwd: string | undefined;
  readonly model?: string | undefined;
  /** The Git branch, from any line that names it. */
  readonly branch?: string | undefined;
  /** The URL of the Git remote. */
  readonly remote?: string | undefined;
  /** The agent's version. */
  readonly version?: string | undefined;
}

/** Reports one transcript line to `calls`. Returns false if the line isn't recognized. */
export type LineReader = (calls: SessionCalls, line: JsonValue, header: SessionHeader) => boolean;

interface OpenSession {
  readonly calls: SessionCalls;
  readonly header: SessionHeader;
  branch?: string;
}

/**
 * Creates a reader for a transcript with one session, or several concatenated. Steps come with
 * their Events, so the adapter doesn't have to map the common hooks.
 *
 * @param readLine receives every line, including the first
 * @param sessionOfFile the session id from the file name, used if the first line is missing
 */
export function sessionReader(
  agent: string,
  parseHeader: (line: JsonValue) => SessionHeader,
  readLine: LineReader,
  sessionOfFile?: string,
): TranscriptReader {
  const { hooks } = commonSpec(agent);
  const steps: TranscriptStep[] = [];
  let currentSession: OpenSession | undefined;
  let earlierCopies = 0;

  const addStep = (step: TranscriptStep): void => {
    const call = parseHookCall(step.payload);
    // Skip agent-specific hooks such as Cline's `Question`, since it's too late to answer them.
    if (Object.hasOwn(hooks, call.hook)) {
      steps.push({ ...step, events: [hooks[call.hook as CommonHook](call) as HookEvent] });
    }
  };

  // `endTurn` ignores subagents, so switch to the main agent. `at(0)` keeps the current time.
  const endTurn = (): void => currentSession?.calls.at(0).endTurn();

  const startSession = (header: SessionHeader): void => {
    // A missing time is NaN.
    if (header.session === undefined || !(header.time > 0)) return;
    endTurn();
    earlierCopies += currentSession?.calls.copies ?? 0;
    currentSession = {
      calls: new SessionCalls(header.session, addStep, { reopensTurns: true }),
      header,
    };
    currentSession.calls
      .at(header.time)
      .report('SessionStart', { cwd: header.cwd, model: header.model });
    const remote = toRemoteName(header.remote);
    if (remote !== undefined) addGitStep(header, projectEvent(agent, { remote }));
  };

  const addGitStep = ({ session, time }: SessionHeader, event: HookEvent): void => {
    const common = { session_id: session, hook_event_name: 'Git' };
    steps.push(transcriptStep(common, { id: `${session} ${event.type} ${time}`, time, event }));
  };

  /** Outside of a repository, agents write an empty string or `HEAD`. */
  const trackBranch = (openSession: OpenSession, header: SessionHeader): void => {
    const { branch = '', session, time } = header;
    if (['', 'HEAD', openSession.branch].includes(branch)) return;
    if (session !== openSession.header.session || !(time > 0)) return;
    openSession.branch = branch;
    addGitStep(header, branchEvent(agent, branch));
  };

  const resolveSession = (line: JsonValue): OpenSession | undefined => {
    const header = parseHeader(line);
    if (currentSession === undefined || startsOtherSession(currentSession, header)) {
      startSession(header);
    }
    if (currentSession === undefined) {
      startSession({ session: sessionOfFile, time: ownTime(line), cwd: undefined });
    }
    if (currentSession !== undefined) trackBranch(currentSession, header);
    return currentSession;
  };

  return {
    get version() {
      return currentSession?.header.version;
    },
    get copies() {
      return earlierCopies + (currentSession?.calls.copies ?? 0);
    },
    get unknownValues() {
      return currentSession?.calls.unknownValues ?? 0;
    },
    read(text) {
      try {
        const line = parsePayload(text) as JsonValue;
        const openSession = resolveSession(line);
        if (openSession === undefined) return undefined;
        return readLine(openSession.calls, line, openSession.header) ? steps.splice(0) : undefined;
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
