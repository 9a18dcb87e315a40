// Reads how the previous monitor left a turn. It uses Events, as an upgrade rebuilds summaries.
import { OWNER } from '@aepkit/access';
import { type HookAdapter, STEERING } from '@aepkit/adapters/kit';
import type { AepEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import { elementsOf, ownString } from '@aepkit/utils';

import type { SessionName } from '../shared/session-name.js';
import { createTurn, type PauseRequest, type SteeredTurn } from './steered-turn.js';

export const NO_LISTENER = (): void => undefined;

/**
 * Returns the open turn, if it was being steered. It's `working` if a plugin's pause hadn't asked
 * its question yet, which only that plugin knows.
 */
export async function readStoredTurn(
  history: Pick<History, 'events'>,
  adapter: HookAdapter,
  name: SessionName,
): Promise<SteeredTurn | undefined> {
  const { agent, session } = name;
  const run = adapter.openRun(session);
  if (run === undefined) return undefined;
  const findLast = async (type: string, matches: (event: AepEvent) => boolean) => {
    const query = { session, senders: [OWNER], types: [type], order: 'descending' } as const;
    for await (const { event } of history.events(query)) if (matches(event)) return event;
    return undefined;
  };
  const status = await findLast(
    'progress.status',
    (event) => event.agent === agent && event.subject === STEERING,
  );
  const phase = status?.data?.phase;
  if (status?.run !== run || phase === 'working') return undefined;

  if (phase === 'cancelling') return { ...createTurn(name, run), phase };
  // At capture level `none`, only the cause tells a pause from its end.
  const command = await findLast('control.pause', ({ id }) => id === status.cause);
  const open = adapter.requests(session);
  const asked = await findLast(
    'attention.requested',
    ({ id, data }) => open.some((each) => each.id === id) && isPauseRequest(data),
  );
  const isPaused = phase === 'paused' || [command, asked].some(Boolean);
  if (!isPaused) return phase === undefined ? undefined : createTurn(name, run);
  return {
    ...createTurn(name, run, asked && toPauseRequest(asked)),
    phase: 'pausing',
    cause: command && { id: command.id, by: command.agent },
    requestId: asked?.id,
  };
}

function isPauseRequest(data: AepEvent['data']): boolean {
  return data?.kind === 'other' && ownString(elementsOf(data.options)[0], 'id') === 'go-on';
}

function toPauseRequest({ subject = '', data = {} }: AepEvent): PauseRequest {
  const waitMs = Math.max(0, Date.parse(ownString(data, 'expires_at') ?? '') - Date.now());
  return {
    subject,
    prompt: ownString(data, 'prompt') ?? '',
    data,
    waitMs,
    onContinue: NO_LISTENER,
  };
}
