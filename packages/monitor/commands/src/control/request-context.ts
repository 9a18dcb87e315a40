// Where a request comes from, so that nobody allows a command without knowing where it runs.
import { LOCAL_PROGRAMS, OWNER, UNKNOWN } from '@aepkit/access/internal/principal';
import { clip, oneLine } from '@aepkit/commands';
import type { AepEvent } from '@aepkit/envelope';
import { describeTests, findToolAction } from '@aepkit/model/activity';
import type { Call, Session } from '@aepkit/model/api';
import { type Client, listSessions } from '@aepkit/model/api/client';
import { keepWordOrder } from '@aepkit/model/preview';

import { RequestError } from '../client/api.js';
import { findAgentTitle } from '../sessions/session-text.js';

const RECENT_ITEMS = 20;
const MAX_COMMAND_COLUMNS = 200;

/** The session that a request comes from. Only the `last…` fields are already escaped. */
export interface RequestContext {
  readonly title: string;
  /** Project, branch and sender, as far as they are known and worth saying. */
  readonly origin: readonly string[];
  readonly agent: string;
  /** Leads to the session's terminal, if it's one of the owner's. */
  readonly resumeCommand?: string | undefined;
  /** Such as `npm test (2 failed)`. */
  readonly lastCommand?: string | undefined;
  /** The input and the error of the turn's last failed call. */
  readonly lastFailure?: readonly string[] | undefined;
}

type Api = Pick<Client, 'call'>;

export async function findSession(api: Api, { session, source }: AepEvent) {
  const { sessions } = await listSessions(api, { prefix: session });
  return sessions.find((each) => each.session === session && each.source === source);
}

/** Falls back to bare ids if there's no history, as with a relay. */
export async function loadContext(api: Api, request: AepEvent): Promise<RequestContext> {
  const agent = await findAgentTitle(request.agent);
  const session = await findSession(api, request).catch(ignoreRequestError);
  if (session === undefined) {
    return { title: `Session ${request.session ?? ''}`, origin: [], agent };
  }
  const { name, projectName, branch } = session;
  const calls = (await loadRecentCalls(api, session).catch(ignoreRequestError)) ?? [];
  const command = calls.findLast(isFinishedCommand);
  const failure = calls.findLast(({ outcome }) => outcome === 'failed');
  return {
    title: name,
    origin: [projectName, branch, describeSender(session)].flatMap((part) => part ?? []),
    agent,
    resumeCommand: session.sender === OWNER ? `aep resume ${session.sessionId}` : undefined,
    lastCommand: command && formatCommand(command),
    lastFailure: [failure?.text, failure?.errorLine].flatMap((text) =>
      text ? clipCommand(text) : [],
    ),
  };
}

async function loadRecentCalls(api: Api, { sessionId, turn }: Session): Promise<Call[]> {
  const query = { sessionId, count: RECENT_ITEMS };
  const { items } = await api.call('GET /api/sessions/{sessionId}/conversation', query);
  return items.flatMap((item) =>
    item.kind === 'call' && item.turn === turn?.number ? item.call : [],
  );
}

/** Any sender can call itself Claude Code. */
function describeSender({ sender }: Session): string | undefined {
  if (sender === OWNER || sender === UNKNOWN) return undefined;
  return `sent by ${sender === LOCAL_PROGRAMS ? 'a local program' : sender}`;
}

function isFinishedCommand({ tool, text, outcome }: Call): boolean {
  const hasRun = outcome === 'completed' || outcome === 'failed';
  return hasRun && text !== null && findToolAction(tool) === 'command';
}

function formatCommand(call: Call): string {
  const result = describeTests(call) ?? (call.outcome === 'failed' ? 'failed' : undefined);
  return clipCommand(call.text ?? '') + (result === undefined ? '' : ` (${result})`);
}

function clipCommand(text: string): string {
  return keepWordOrder(clip(oneLine(text), MAX_COMMAND_COLUMNS));
}

/** A relay has no such routes, and a restricted token may not use them. */
function ignoreRequestError(error: unknown): undefined {
  if (error instanceof RequestError) return undefined;
  throw error;
}
