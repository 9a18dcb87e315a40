import { setTimeout as sleep } from 'node:timers/promises';

import { object, orNull, UPLINK_STATE } from '@aepkit/console/schemas';
import type { History } from '@aepkit/history';

import type { ApiPlugin } from '../api/api.js';
import { choice } from '../api/parameters.js';
import type { UplinkSettings } from './centre.js';
import type { RemoteAnswers } from './remote-answers.js';
import { UplinkSender } from './sender.js';

const POLL_MS = 20;

/**
 * Sends the history to the collector of a team, the centre, and adds `GET /api/uplink`.
 *
 * @param flushMs longest wait for the last Events when the collector stops. The machine of a CI job has no next start.
 */
export function uplink(history: History, settings: UplinkSettings | undefined, flushMs: number): ApiPlugin {
  return (endpoint) => {
    const { api, id, log } = endpoint;
    let sender: UplinkSender | undefined;
    let answers: RemoteAnswers | undefined;
    const answer = object({ uplink: orNull(UPLINK_STATE) });
    const parameters = { check: choice('asks the centre first, instead of reporting the last attempt', ['now']) };
    api('GET /api/uplink', { summary: 'where this collector sends its history, how many Events wait, and why', scope: 'observe', parameters, answer }, async ({ check }) => {
      return { uplink: (check === undefined ? sender?.state : await sender?.check()) ?? null };
    });
    if (settings === undefined) return undefined;
    return {
      async start() {
        if (settings.answers) {
          const { RemoteAnswers } = await import('./remote-answers.js');
          answers = new RemoteAnswers(settings, endpoint);
        }
        sender = new UplinkSender({ settings, id, history, log, onSent: (events) => answers?.sent(events) });
        log.info({ uplink: settings.url, capture: settings.capture }, 'this collector sends its history to another one');
      },
      async close() {
        const deadline = performance.now() + flushMs;
        while (sender?.state.error === null && sender.state.waiting > 0 && performance.now() < deadline) await sleep(POLL_MS);
        await Promise.all([sender?.close(), answers?.close()]);
      },
    };
  };
}
