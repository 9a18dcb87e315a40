import { definePlugin, defineService } from '@aepkit/plugin';

import { CHAIN_MEMBER, chainToJson, LocalChain } from './chain.js';
import { Link, type LinkState } from './link.js';
import { loadUpstreams } from './load-upstreams.js';
import { clearRefusals, RefusalNotice } from './refusal-notice.js';
import { loadSelection } from './selection.js';
import { settings } from './settings.js';

export type { LinkState } from './link.js';

/** Returns the state of the link to each upstream, by URL. */
export const UPSTREAMS = defineService<() => ReadonlyMap<string, LinkState>>(
  '@aepkit/endpoint/upstreams',
);

/**
 * Reads Events from the endpoints in the `upstream` setting.
 *
 * A link reconnects within 15 seconds, and saves its cursor in the store, behind the Events that it
 * covers. A chain can have up to 1,000 endpoints. The filter and capture level are enforced here
 * too, in case an upstream ignores them.
 *
 * Consumers get a gap if an upstream without a store restarts, and at most every 30 seconds while
 * Events are being rejected. With a database, a replay by position doesn't mark such losses. A link
 * that resumes by position only notices losses in the sessions of its last 100,000 Events.
 */
export const upstreamPlugin = definePlugin({
  name: 'upstream',
  settings,
  provides: [UPSTREAMS],
  async check(values) {
    loadSelection(values);
    await loadUpstreams(values);
  },
  async setup(host, values) {
    const { hub, logger, ignored, notices, store } = host;
    const upstreams = await loadUpstreams(values);
    const selection = loadSelection(values);
    const chain = new LocalChain(host.id);
    let links: readonly Link[] = [];
    await clearRefusals(notices);

    host.announce(CHAIN_MEMBER, () => chainToJson(chain));
    host.provide(UPSTREAMS, () => new Map(links.map((link) => [link.url, link.state])));
    host.metric({
      name: 'aep_upstreams',
      help: 'Links to upstreams.',
      label: 'state',
      read: () => countByState(links),
    });

    return {
      ready() {
        const asOwner = values['upstream-as-owner'];
        const shared = { asOwner, selection, chain, hub, logger, ignored, events: store.events };
        links = upstreams.map((upstream, index) => {
          const refusal = new RefusalNotice(notices, upstream.url, index);
          return new Link({ ...shared, upstream, refusal });
        });
      },
      describe() {
        if (links.length === 0) return undefined;
        const { filter, capture } = selection;
        const limits = [filter && `only ${filter}`, capture && `at most ${capture}`].filter(
          Boolean,
        );
        const urls = links.map(({ url }) => url).join(', ');
        return `reading from ${urls}${limits.length > 0 ? ` (${limits.join(', ')})` : ''}`;
      },
      async stop() {
        await Promise.all(links.map((link) => link.close()));
        await clearRefusals(notices);
      },
    };
  },
});

function countByState(links: readonly Link[]): Record<LinkState, number> {
  const counts = { connecting: 0, open: 0, rejected: 0 };
  for (const { state } of links) counts[state] += 1;
  return counts;
}
