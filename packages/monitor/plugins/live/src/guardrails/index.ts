import { GUARDED_FILE } from '@aepkit/hook-client/protocol';
import { definePlugin, optional } from '@aepkit/plugin';
import { createPrices, PRICES } from '@aepkit/plugin-core';
import { DATA_FOLDER, HISTORY } from '@aepkit/storage';

import type { PartDefinition } from '../session/live-session.js';
import { SESSIONS } from '../session/sessions.js';
import { hookFolders, MarkerFile } from '../shared/hook-folders.js';
import { checkSharedStore } from '../shared/shared-store.js';
import { PAUSES } from '../steering/index.js';
import { BlindSpots } from './blind-spots.js';
import { Guardrails } from './guardrails.js';
import { guardrailSettings } from './settings.js';
import { SharedFolderGuard } from './shared-folder.js';

/**
 * Pauses an agent and asks whether to continue if the same call keeps failing, if a turn or a day
 * exceeds its cost limit, or if a Git command endangers another session's work. All of these are
 * opt-in.
 */
export const guardrailsPlugin = definePlugin({
  name: 'guardrails',
  settings: guardrailSettings,
  needs: {
    history: HISTORY,
    sessions: SESSIONS,
    pauses: PAUSES,
    prices: optional(PRICES),
    data: optional(DATA_FOLDER),
  },
  check: (values) => checkSharedStore(guardrailSettings, values),
  setup({ log, notices }, values, { history, sessions, pauses, prices = createPrices(), data }) {
    const blindSpots = new BlindSpots(notices);
    const context = { values, day: { since: 0, usd: 0 }, history, pauses, prices, blindSpots, log };
    sessions.addPart({ create: (session) => new Guardrails(session, context) });
    const guards: PartDefinition<SharedFolderGuard> = sessions.addPart({
      create: (session) =>
        new SharedFolderGuard(session, context, () =>
          sessions.all().map((each) => each.part(guards)),
        ),
    });
    const marker = new MarkerFile(GUARDED_FILE);
    return {
      start(url) {
        if (data !== undefined) marker.folders = hookFolders(data, url);
        marker.set(context.values['guardrail-shared-folder']);
      },
      stop: () => marker.set(false),
      reload(newValues) {
        context.values = newValues;
        blindSpots.clear();
        marker.set(newValues['guardrail-shared-folder']);
      },
    };
  },
});
