import { definePlugin, optional } from '@aepkit/plugin';
import { createPrices, PRICES } from '@aepkit/plugin-core';
import { HISTORY } from '@aepkit/storage';

import { SESSIONS } from '../session/sessions.js';
import { checkSharedStore } from '../shared-store.js';
import { PAUSES } from '../steering/index.js';
import { BlindSpots } from './blind-spots.js';
import { Guardrails } from './guardrails.js';
import { guardrailSettings } from './settings.js';

/**
 * Pauses an agent and asks whether to continue if the same call keeps failing, or if a turn or the
 * day passes a cost. It does nothing until one of its settings is set.
 */
export const guardrailsPlugin = definePlugin({
  name: 'guardrails',
  settings: guardrailSettings,
  needs: { history: HISTORY, sessions: SESSIONS, pauses: PAUSES, prices: optional(PRICES) },
  check: (values) => checkSharedStore(guardrailSettings, values),
  setup({ log, notices }, values, { history, sessions, pauses, prices = createPrices() }) {
    const blindSpots = new BlindSpots(notices);
    const shared = { values, day: { since: 0, usd: 0 }, history, pauses, prices, blindSpots, log };
    sessions.addPart({ create: (session) => new Guardrails(session, shared) });
    return {
      reload(changed) {
        shared.values = changed;
        blindSpots.clear();
      },
    };
  },
});
