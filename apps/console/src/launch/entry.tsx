// The only module in this folder that's part of the initial bundle.
import type { Session } from '@aepkit/api';

import { launchDialog, launchOptions, newSession, startableAgents } from '../data/launch.js';
import { offlineReason } from '../data/live.js';
import { isPhone } from '../lib/hooks.js';
import { Button } from '../ui/button.js';
import * as icons from '../ui/icons.js';
import { lazy } from '../ui/lazy.js';

const Host = lazy(async () => (await import('./host.js')).Host);
const RowButton = lazy(async () => (await import('./session-actions.js')).RowButton);

/** Loads the launch dialogs and banners once they're needed. */
export function Launcher() {
  const hasInterrupted = startableAgents.value.length > 0 && launchOptions.value?.interrupted[0];
  return launchDialog.value !== undefined || hasInterrupted ? <Host /> : null;
}

/** Collapses to an icon in a phone's header. */
export function NewSessionButton({ isInHeader = false }: { isInHeader?: boolean }) {
  if (startableAgents.value.length === 0) return null;
  const props = { icon: icons.plus, disabledReason: offlineReason(), onClick: newSession };
  if (isInHeader && isPhone.value) return <Button {...props} variant="ghost" label="New session" />;
  return <Button {...props}>New session</Button>;
}

/** Offers "Continue in…" or Resume on the row of a session that was cut short. */
export function RowLaunchButton({ session }: { session: Session }) {
  const { state, outcome } = session;
  if (startableAgents.value.length === 0) return null;
  const isGone = state === 'ended' && (outcome === 'crashed' || outcome === 'interrupted');
  return isGone || outcome === 'limited' ? <RowButton session={session} /> : null;
}
