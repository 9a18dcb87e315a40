import { isDeepStrictEqual } from 'node:util';

import { anyObject, list, object, string, stringOrNull } from '@aepkit/console/schemas';
import { RouteError } from '@aepkit/endpoint';
import type { History } from '@aepkit/history';

import type { ApiPlugin } from '../api/api.js';
import { jsonBody } from '../api/parameters.js';
import type { LiveSettings } from '../live-settings.js';
import { Notifier } from './notifier.js';
import { NOTIFY_KEYS } from './settings.js';

/** Notifies a person when an agent needs them, and adds the routes under `/api/notifications`. */
export function notifications(history: History, settings: LiveSettings): ApiPlugin {
  return ({ api, hub, log }) => {
    let notifier = new Notifier(settings.current(), { history, hub, log });
    settings.onChange((values) => {
      if (NOTIFY_KEYS.every((key) => isDeepStrictEqual(values[key], settings.current()[key]))) return;
      // The old buttons end, too: a person may change the topic because others know it.
      notifier.close();
      notifier = new Notifier(values, { history, hub, log });
    });

    const results = object({ results: list(object({ channel: string, error: stringOrNull })) });
    api('POST /api/notifications/test', { summary: 'sends a notification in each way that the settings turn on', scope: 'owner', answer: results }, async () => {
      // A person who has just edited the file wants to test that.
      await settings.reload();
      return { results: await notifier.test() };
    });

    const pressing = { summary: 'presses a button of a notification. Its `token` works once', scope: 'open', body: object({ token: string }), answer: anyObject } as const;
    api('POST /api/notifications/answer', pressing, async (_parameters, _caller, c) => {
      const { token } = await jsonBody(c);
      if (typeof token !== 'string') throw new RouteError(400, 'invalid-body', 'token must be a string');
      await notifier.buttons.press(token);
      return {};
    });

    return { close: () => notifier.close() };
  };
}
