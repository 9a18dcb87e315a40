// The only module in this folder that's part of the initial bundle.
import type { Session } from '@aepkit/model/api';

import { sessions } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { isPaired } from '../data/source.js';
import { lazy } from '../ui/lazy.js';

const RELOAD_MS = 10_000;

const InterruptedBanner = lazy(async () => (await import('./interrupted.js')).InterruptedBanner);
const RowButton = lazy(async () => (await import('./session-actions.js')).RowButton);

/** Shows a banner if a reboot or a crash has interrupted any sessions. */
export function Interrupted() {
  const refresh = { revision: sessions.value, throttleMs: RELOAD_MS };
  const { data } = useLoad('GET /api/interrupted', isPaired() ? {} : undefined, refresh);
  return data?.sessionIds.length ? <InterruptedBanner sessionIds={data.sessionIds} /> : null;
}

/** Offers "Continue in…" on the row of a session at its usage limit. */
export function RowHandoffButton({ session }: { session: Session }) {
  return session.outcome === 'limited' ? <RowButton session={session} /> : null;
}
