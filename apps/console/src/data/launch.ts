// Tracks which agents this browser can start. The dialogs themselves are lazy-loaded from
// ../launch.
import type { LaunchObstacle, LaunchOptions, Session } from '@aepkit/api';
import { coalesced, delay, systemTimers } from '@aepkit/utils';
import { computed, signal } from '@preact/signals';

import { onChange } from './live.js';
import { api, asErrorResponse, isPaired } from './source.js';

const RELOAD_INTERVAL_MS = 10_000;
/**
 * Obstacles that the user can fix, so a dialog explains how. Any other obstacle hides the button.
 */
const FIXABLE_CODES: readonly LaunchObstacle['code'][] = ['starting-off', 'no-tmux', 'too-many'];

export type LaunchDialog =
  | { readonly kind: 'new' | 'reopen' }
  | { readonly kind: 'resume' | 'end'; readonly session: Session }
  | { readonly kind: 'continue'; readonly session: Session; readonly agent?: string };

/** Undefined in a view-only browser, or if the source can't start agents. */
export const launchOptions = signal<LaunchOptions>();
/** The open dialog. It's undefined until one is first opened, and null once that closes. */
export const launchDialog = signal<LaunchDialog | null>();

export const startableAgents = computed(() => {
  const options = launchOptions.value;
  if (options === undefined || !isOffered(options.obstacle)) return [];
  return options.agents.filter(({ obstacle }) => isOffered(obstacle)).map(({ agent }) => agent);
});

export function isOffered(obstacle: LaunchObstacle | null): boolean {
  return obstacle === null || FIXABLE_CODES.includes(obstacle.code);
}

export function showLaunchDialog(dialog: LaunchDialog | null): void {
  launchDialog.value = dialog;
}

export function newSession(): void {
  if (startableAgents.peek().length > 0) showLaunchDialog({ kind: 'new' });
}

/** Never rejects, and keeps the previous options while the collector is unreachable. */
export async function loadLaunchOptions(): Promise<void> {
  if (!isPaired()) return;
  launchOptions.value = await api
    .call('GET /api/launch-options')
    .catch((error: unknown) => (asErrorResponse(error) ? undefined : launchOptions.peek()));
}

export function followLaunchOptions(): void {
  onChange(
    coalesced(async () => {
      await loadLaunchOptions();
      await delay(systemTimers, RELOAD_INTERVAL_MS);
    }),
  );
}
