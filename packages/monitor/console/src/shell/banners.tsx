// The banners above every view: connection status, pairing, notices and updates.
import { signal } from '@preact/signals';
import type { VNode } from 'preact';

import { aep } from '../data/aep-command.js';
import { pairingError } from '../data/browser-key.js';
import { connection, hasLoaded, isOutdated, listError } from '../data/live.js';
import { dismissNotice, notices } from '../data/notices.js';
import { isPaired } from '../data/source.js';
import { retryNow } from '../data/stream.js';
import { formatTime, sentence } from '../lib/format.js';
import * as icons from '../ui/icons.js';
import { Banner, BannerAction } from '../ui/states.js';
import { TryDemo } from './try-demo.js';

/** A slot for a banner from a lazy-loaded module. */
export const extraBanner = signal<VNode>();

export function Banners() {
  return (
    <>
      <Offline />
      <ViewOnly />
      {notices.value.map(({ id, text, remedy }) => (
        <Banner
          key={id}
          icon={icons.warning}
          role="alert"
          action={<BannerAction label="Dismiss" onClick={() => dismissNotice(id)} />}
        >
          {text} {remedy}
        </Banner>
      ))}
      {extraBanner.value}
      {isOutdated.value && (
        <Banner
          icon={icons.refresh}
          action={<BannerAction label="Reload" onClick={() => location.reload()} />}
        >
          aepkit was updated.
        </Banner>
      )}
    </>
  );
}

function Offline() {
  const { live, since, hasFailed } = connection.value;
  const error = listError.value;
  if (error === undefined && (live || !hasFailed)) return null;
  return (
    <Banner icon={icons.unplug} action={<BannerAction label="Retry" onClick={retryNow} />}>
      <b>Reconnecting…</b> {error && `${sentence(error.message)}. `}
      {hasLoaded.value && `Last updated ${formatTime(since, Date.now())}`}
    </Banner>
  );
}

function ViewOnly() {
  if (isPaired()) return null;
  if (pairingError.value !== undefined) {
    return (
      <Banner icon={icons.warning} role="alert" action={<TryDemo variant="ghost" />}>
        {pairingError.value}
      </Banner>
    );
  }
  if (!hasLoaded.value) return null;
  return (
    <Banner icon={icons.eye} action={<TryDemo variant="ghost" />}>
      This browser is view-only. To read all text and answer agents, run{' '}
      <code>{aep.value} open</code>. For a second monitor, use the link or command that it printed.
    </Banner>
  );
}
