// Long polls from hook commands, which wait at a pause point or for a message.
import type { ServerResponse } from 'node:http';

import type { Principal } from '@aepkit/access';
import { MAX_PAUSE_S } from '@aepkit/adapters/kit';
import { STOPPING, TICKET_TYPE } from '@aepkit/agents/hook-client/protocol';
import { findAgentProcess } from '@aepkit/agents/process';
import { json, RouteError } from '@aepkit/plugin';
import type { Context } from 'hono';

import { parseTicket } from '../session/pause-points.js';
import type { Sessions } from '../session/sessions.js';

/** How long the hook command is able to wait, in milliseconds. */
export const WAIT_HEADER = 'aep-hold';
/** The hook's parent process, if it runs on this machine. */
export const PARENT_HEADER = 'aep-parent';
/** The body is only a ticket or a session id. */
const MAX_BODY_BYTES = 4096;

/** A request whose media type is `TICKET_TYPE` or `LISTEN_TYPE`. */
export interface WaitRequest {
  readonly c: Context;
  readonly principal: Principal;
  readonly agent: string;
  readonly type: string;
}

/** Sends an interim response (RFC 9110 §15.2), without which the hook command won't wait. */
export function writeProcessing(c: Context): void {
  (c.env as { readonly outgoing?: ServerResponse }).outgoing?.writeProcessing();
}

/**
 * Waits, and then responds with a verdict or a message.
 * @throws {@link RouteError} `not-proven` or `invalid-payload`
 */
export async function respondAfterWait(
  { c, principal, agent, type }: WaitRequest,
  sessions: Pick<Sessions, 'findRecovered' | 'isClosed' | 'open'>,
): Promise<Response> {
  // Anyone else could intercept a prompt, or end a pause.
  if (principal.isHook !== true) {
    throw new RouteError(403, 'not-proven', "only the owner's hook commands can wait here");
  }
  const detail = 'the body must be a ticket or a session id';
  const invalid = new RouteError(400, 'invalid-payload', detail, {
    headers: { connection: 'close' },
  });
  if (!(Number(c.req.header('content-length')) <= MAX_BODY_BYTES)) throw invalid;
  const body = await c.req.text();
  const { signal } = c.req.raw;

  if (type !== TICKET_TYPE) {
    const process = await findAgentProcess(c.req.header(PARENT_HEADER) ?? '');
    writeProcessing(c);
    const { plugin } = sessions.open({ agent, session: body }, { isOwn: true });
    return json({ message: await plugin.poll(signal, process) }, 200);
  }
  const pausePoint = parseTicket(body);
  if (pausePoint === undefined) throw invalid;
  const session = await sessions.findRecovered(pausePoint);
  // A hook that was told to wait goes on to the next monitor, and any other lets its call pass.
  if (!sessions.isClosed) writeProcessing(c);
  const requestedMs = Math.max(0, Number(c.req.header(WAIT_HEADER)) || 0);
  const waitMs = Math.min(requestedMs, 1000 * MAX_PAUSE_S);
  const response = await session?.pausePoints?.arrive({ ...pausePoint, waitMs, signal });
  return json(sessions.isClosed ? { held: STOPPING } : (response ?? { verdict: 'go' }), 200);
}
