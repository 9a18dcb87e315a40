import { HISTORY } from '@aepkit/history/storage';
import { ROUTES } from '@aepkit/model/api';
import { createClient, ignoreNotFound } from '@aepkit/model/api/client';
import { nodeFetch } from '@aepkit/model/api/node';
import { definePlugin, optional } from '@aepkit/plugin';
import { ok, problem } from '@aepkit/plugin/doctor';
import { FILE_RELOADS } from '@aepkit/plugin/internal';
import { formatCount } from '@aepkit/utils';

import { API, RETENTION } from '../core/index.js';
import type { RemoteDecisions } from './remote-decisions.js';
import { loadUplink, readToken, settings } from './settings.js';
import { readSentOffset, UplinkUploader } from './uploader.js';

/** Forwards the history to a team's central monitor, and adds `GET /api/uplink`. */
export const uplinkPlugin = definePlugin({
  name: 'uplink',
  settings,
  needs: { api: API, history: HISTORY, retention: optional(RETENTION), reloadFile: FILE_RELOADS },
  async check(values) {
    await loadUplink(values);
  },
  async setup({ id, hub, logger }, values, { api, history, retention, reloadFile }) {
    const uplink = await loadUplink(values);
    let uploader: UplinkUploader | undefined;
    let decisions: RemoteDecisions | undefined;

    api(ROUTES['GET /api/uplink'], async ({ check }) => {
      const state = check === undefined ? uploader?.state : await uploader?.check();
      return { uplink: state ?? null };
    });
    if (uplink === undefined) return undefined;

    reloadFile({
      name: 'uplink-token',
      problem: 'cannot load uplink-token-file, so the old token is still in use',
      async load() {
        uplink.token = await readToken(values);
      },
    });
    retention?.keepAfter(() => readSentOffset(history, uplink));
    // Few monitors need this file, and its WebSocket client is slow to load.
    const remote = uplink.acceptsDecisions ? await import('./remote-decisions.js') : undefined;
    const requests = (await remote?.readSentRequests(history, uplink)) ?? [];
    return {
      ready() {
        if (remote !== undefined) {
          decisions = new remote.RemoteDecisions(uplink, { id, hub, logger });
        }
        decisions?.sent(requests);
        uploader = new UplinkUploader({
          settings: uplink,
          id,
          history,
          logger,
          onSent: (events) => decisions?.sent(events),
        });
        logger.info(
          { uplink: uplink.url, capture: uplink.capture },
          'this monitor sends its history to another one',
        );
      },
      async stop() {
        // Flush the last Events, since a CI machine never starts again.
        await uploader?.drain(values['shutdown-ms']);
        await Promise.all([uploader?.close(), decisions?.close()]);
      },
    };
  },
  async *doctor(_values, { monitor }) {
    if (monitor === undefined) return;
    const api = createClient({ ...monitor, fetch: nodeFetch });
    const response = await api.call('GET /api/uplink', { check: 'now' }).catch(ignoreNotFound);
    const uplink = response?.uplink;
    if (!uplink) return;

    if (uplink.leftOut > 0) {
      yield problem(
        `${uplink.url} lacks ${formatCount(uplink.leftOut, 'Event')}, because their sessions belong to another token there, or they have none and this token needs one`,
        'For such sessions, ask its owner to run: aep access move OLD NEW. The uplink then sends them again.',
      );
    }
    const backlog = `${formatCount(uplink.waiting, 'Event')} to send`;
    if (uplink.error === null) {
      yield ok(`${uplink.url} answers, ${backlog}`);
      return;
    }
    yield problem(
      `cannot send to ${uplink.url}: ${uplink.error} (${backlog})`,
      'Make sure that the central monitor is running, and check the uplink and uplink-token-file settings. Events are queued until then.',
    );
  },
});

export { uplinkPlugin as default };
