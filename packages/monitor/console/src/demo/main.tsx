// The demo's entry point, which runs the real page against an in-memory source.
import type { Output } from '@aepkit/model/api/client';
import { options } from 'preact';

import { startPage } from '../app/start.js';
import type { Source } from '../data/source.js';
import { toLocation } from '../lib/route.js';
import { extraBanner } from '../shell/banners.js';
import { LinkButton } from '../ui/button.js';
import * as icons from '../ui/icons.js';
import { Banner } from '../ui/states.js';

// Rewrite links to hash URLs, so that they also work when opened in a new tab.
const previousHook = options.vnode?.bind(options);
options.vnode = (vnode) => {
  const props = vnode.props as { href?: string; target?: string };
  if (vnode.type === 'a' && props.href !== undefined && props.target === undefined) {
    props.href = toLocation(props.href);
  }
  previousHook?.(vnode);
};

extraBanner.value = (
  <Banner
    icon={icons.play}
    isActive
    action={
      <LinkButton variant="ghost" href="../" target="_self">
        Exit demo
      </LinkButton>
    }
  >
    <b>This is a demo.</b> The sessions are made up, and nothing is saved.
  </Banner>
);

// Not awaited, so that the shell renders while the database loads.
const loading = import('./server.js').then(({ startServer }) => startServer());
// Each tab has its own sessions, so tabs must not share a stream.
const name = `aepkit demo ${Math.random()}`;
const source: Source = {
  async call(route, ...rest) {
    const response = await source.send(route, ...rest);
    return (await response.json()) as Output<typeof route>;
  },
  async send(route, ...[input, init]) {
    const handle = await loading;
    return handle(route, input, init?.signal);
  },
  isPaired: () => true,
  name: () => name,
  isOutdated: () => Promise.resolve(false),
};
void startPage(source, loading);
