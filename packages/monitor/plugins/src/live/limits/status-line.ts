// Receives an agent's status line input from `status-line.sh` in `@aepkit/agents`, and responds
// with aepkit's part of the line.
import { senderOf } from '@aepkit/access';
import { isTrusted } from '@aepkit/access/internal/principal';
import { type Gauges, parsePayload } from '@aepkit/adapters/kit';
import { bodyReader } from '@aepkit/binding-http/internal';
import type { HistoryReader } from '@aepkit/history';
import { computeStatus } from '@aepkit/model/activity';
import { RouteError, type RouteHandler } from '@aepkit/plugin';
import { ignoreErrors } from '@aepkit/utils';

import { findAskingSessions } from '../../core/index.js';
import { tryLoadAgent } from '../shared/agents.js';
import type { SessionName } from '../shared/session-name.js';
import type { Pauses } from '../steering/index.js';

const MAX_INPUT_BYTES = 65_536;
/** Only the most recent open requests are counted. */
const MAX_REQUESTS = 50;

/** Creates the handler of `POST /status-line/{agent}`. It passes the figures to `onGauges`. */
export function statusLineRoute(
  history: HistoryReader,
  onGauges: (name: SessionName, gauges: Gauges) => void,
  pauses: Pauses | undefined,
): RouteHandler {
  const bodies = bodyReader({ maxBodyBytes: MAX_INPUT_BYTES });
  return async (c, caller) => {
    const agent = c.req.param('agent') ?? '';
    const input = await bodies.take(c, senderOf(caller), (bytes) =>
      ignoreErrors(() => parsePayload(bytes)),
    );
    const report = (await tryLoadAgent(agent))?.readStatusLine?.(input);
    if (report === undefined) {
      throw new RouteError(400, 'invalid-payload', 'send the status line input as JSON');
    }

    const name = { agent, session: report.session };
    onGauges(name, report.gauges);
    const pause = pauses?.describe(name);
    if (pause !== undefined) return c.text(pause);
    const count = await countOthersAsking(history, name);
    if (count === 0) return c.text('');
    const text = count === 1 ? '1 other agent needs you' : `${count} other agents need you`;
    // A line that can go stale on screen asks for a timestamp.
    const time = new Date().toTimeString().slice(0, 'HH:MM'.length);
    return c.text(c.req.query('dated') === undefined ? text : `${text} (${time})`);
  };
}

async function countOthersAsking(history: HistoryReader, current: SessionName): Promise<number> {
  const summaries = await findAskingSessions(history, MAX_REQUESTS);
  const asking = summaries.filter(({ agent, session, sender, activity }) => {
    const isOwn = agent === current.agent && session === current.session;
    if (isOwn || activity === undefined || !isTrusted(sender)) return false;
    return computeStatus(activity, Date.now()).state === 'asks-you';
  });
  return asking.length;
}
