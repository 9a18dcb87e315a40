import { senderOf } from '@aepkit/access';
import { formatDuration } from '@aepkit/model/activity';
import { ROUTES } from '@aepkit/model/api';
import { createClient, ignoreNotFound } from '@aepkit/model/api/client';
import { nodeFetch } from '@aepkit/model/api/node';
import { definePlugin } from '@aepkit/plugin';
import { type DoctorContext, type Finding, ok, warning } from '@aepkit/plugin/doctor';
import { formatCount } from '@aepkit/utils';

import { API } from '../api/index.js';

const MAX_CONNECTIONS = 100;

/**
 * Serves what the monitor has ignored or rejected, to the page and to `aep doctor`, and who is
 * connected. Both routes cover all senders, so neither admits a restricted token.
 */
export const ignoredPlugin = definePlugin({
  name: 'ignored',
  needs: { api: API },
  doctor: (_values, context) => checkIgnored(context),
  setup(host, _values, { api }) {
    api(ROUTES['GET /api/ignored'], () => ({
      ignored: host.ignored
        .list()
        .map(({ origin = null, example = null, remedy = null, ...rest }) => ({
          ...rest,
          origin,
          example,
          remedy,
        })),
    }));
    api(ROUTES['GET /api/connections'], () => {
      const connections = host.hub
        .connections()
        .flatMap(({ principal, origin, ...rest }) => {
          if (origin === undefined) return [];
          return {
            ...rest,
            origin,
            sender: senderOf(principal),
            authenticated: principal.authenticated,
          };
        })
        .reverse()
        .sort((a, b) => Number(b.isBehind) - Number(a.isBehind) || b.queuedBytes - a.queuedBytes);
      return { connections: connections.slice(0, MAX_CONNECTIONS), total: connections.length };
    });
  },
});

async function* checkIgnored({ monitor }: DoctorContext): AsyncGenerator<Finding> {
  if (monitor === undefined) return;
  const api = createClient({ ...monitor, fetch: nodeFetch });
  const response = await api.call('GET /api/ignored').catch(ignoreNotFound);
  if (response === undefined) return;
  if (response.ignored.length === 0) yield ok('no input was ignored or rejected recently');

  for (const { sender, origin, unit, count, reason, example, remedy, at } of response.ignored) {
    const from = origin === null ? sender : `${origin} (${sender})`;
    const latest = [example, `${formatDuration(Date.now() - at)} ago`].filter(Boolean).join(', ');
    const text = `${formatCount(count, unit)} from ${from} ${reason}. Latest: ${latest}`;
    yield remedy === null ? ok(text) : warning(text, remedy);
  }
}
