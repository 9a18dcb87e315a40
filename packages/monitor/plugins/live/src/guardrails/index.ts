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
    const shared = { values, day: { since: 0, usd: 0 }, history, pauses, prices, blindSpots, log };
    sessions.addPart({ create: (session) => new Guardrails(session, shared) });
    const guards: PartDefinition<SharedFolderGuard> = sessions.addPart({
      create: (session) =>
        new SharedFolderGuard(session, shared, () =>
          sessions.all().map((each) => each.part(guards)),
        ),
    });
    const guarded = new MarkerFile(GUARDED_FILE);
    return {
      start(url) {
        if (data !== undefined) guarded.folders = hookFolders(data, url);
        guarded.set(shared.values['guardrail-shared-folder']);
      },
      stop: () => guarded.set(false),
      reload(changed) {
        shared.values = changed;
        blindSpots.clear();
        guarded.set(changed['guardrail-shared-folder']);
      },
    };
  },
});
