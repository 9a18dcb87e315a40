import type { Principal } from '@aepkit/access';
import type { AepEvent } from '@aepkit/envelope';
import { callbackSink, type Connection } from '@aepkit/hub';
import { definePlugin, optional } from '@aepkit/plugin';
import { createPrices, PRICES } from '@aepkit/plugin-core';
import { HISTORY } from '@aepkit/storage';
import { coalesced } from '@aepkit/utils';

import { LIVE_SESSIONS, type SessionName, toSessionKey } from '../hooks/index.js';
import { checkSharedStore } from '../shared-store.js';
import { PAUSES } from '../steering/index.js';
import { BlindSpots } from './blind-spots.js';
import { Guardrails } from './guardrails.js';
import { guardrailSettings, type GuardrailValues, isOn } from './settings.js';

const PRINCIPAL: Principal = {
  name: 'guardrails',
  scopes: new Set(['observe']),
  authenticated: true,
};

/**
 * Types of the Events after which a rule can apply. Vendor types come from transcripts. A status
 * can end a pause, during which nothing was checked.
 */
const TRIGGERS =
  /^(?:run\.started|progress\.status|tool\.(?:failed|completed)|x\.[^.]+\.(?:tool\.status|run\.usage))$/;

/**
 * Pauses an agent and asks whether to continue if the same call keeps failing, or if a turn or the
 * day passes a cost. It does nothing until one of its settings is set.
 */
export const guardrailsPlugin = definePlugin({
  name: 'guardrails',
  settings: guardrailSettings,
  needs: { history: HISTORY, live: LIVE_SESSIONS, pauses: PAUSES, prices: optional(PRICES) },
  check: (values) => checkSharedStore(guardrailSettings, values),
  setup({ hub, log, notices }, values, { history, live, pauses, prices = createPrices() }) {
    if (pauses === undefined) return undefined;

    const blindSpots = new BlindSpots(notices);
    const guardrails = new Guardrails({ history, live, pauses, prices, blindSpots }, values);
    /** The sessions with news. Only live ones get here, which limits their number. */
    const due = new Map<string, SessionName>();
    let connection: Connection | undefined;

    const checkDue = coalesced(async () => {
      for (const [key, name] of due) {
        due.delete(key);
        await guardrails.check(name).catch((error: unknown) => {
          log.warn({ err: error, agent: name.agent }, 'cannot check the guardrails');
        });
      }
    });
    const sink = callbackSink(({ type, agent, session = '' }: AepEvent) => {
      const name = { agent, session };
      if (!TRIGGERS.test(type) || live.find(name) === undefined) return;
      due.set(toSessionKey(name), name);
      void checkDue();
    });

    const apply = (changed: GuardrailValues): void => {
      guardrails.values = changed;
      blindSpots.clear();
      connection?.close();
      // Guardrails cost nothing while they are off.
      if (!isOn(changed)) return;
      connection = hub.connect({ sink, principal: PRINCIPAL, positions: false });
      connection.subscribe({ id: 'all' });
    };
    apply(values);

    return {
      reload: apply,
      async stop() {
        connection?.close();
        due.clear();
        await checkDue();
      },
    };
  },
});
