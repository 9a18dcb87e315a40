// What can be started from here. Everything that starts it loads on demand: see ../launch.
import type { LaunchObstacle, LaunchOptions, Session } from '@aepkit/api';
import { coalesced, delay, systemTimers } from '@aepkit/utils';
import { computed, signal } from '@preact/signals';

import { onChange } from './live.js';
import { api, asErrorResponse, isPaired } from './source.js';

const RELOAD_MS = 10_000;
/** A dialog explains how to remove these. With any other obstacle, there's no button at all. */
const REMOVABLE: readonly LaunchObstacle['code'][] = ['starting-off', 'no-tmux', 'too-many'];

export type LaunchDialog =
  | { readonly kind: 'new' | 'reopen' }
  | { readonly kind: 'resume' | 'end'; readonly session: Session }
  | { readonly kind: 'continue'; readonly session: Session; readonly agent?: string };

/** Undefined for a view-only browser, and if the source starts no agents. */
export const launchOptions = signal<LaunchOptions>();
/** The open dialog. Undefined until the first one opens, and null after it. */
export const launchDialog = signal<LaunchDialog | null>();

/** The agents that this browser may offer to start. */
export const startableAgents = computed(() => {
  const options = launchOptions.value;
  if (options === undefined || !isOffered(options.obstacle)) return [];
  return options.agents.filter(({ obstacle }) => isOffered(obstacle)).map(({ agent }) => agent);
});

export function isOffered(obstacle: LaunchObstacle | null): boolean {
  return obstacle === null || REMOVABLE.includes(obstacle.code);
}

export function showLaunchDialog(dialog: LaunchDialog | null): void {
  launchDialog.value = dialog;
}

export function newSession(): void {
  if (startableAgents.peek().length > 0) showLaunchDialog({ kind: 'new' });
}

/** Never rejects. While the collector is unreachable, the previous options stay. */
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
      await delay(systemTimers, RELOAD_MS);
    }),
  );
}
