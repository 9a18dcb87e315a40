// Warnings about data that the monitor has lost or held back, such as an emptied history.
import type { Output } from '@aepkit/model/api/client';
import { computed, effect, signal, untracked } from '@preact/signals';

import { connection, minute } from './live.js';
import { api, isPaired } from './source.js';

export const notices = signal<Output<'GET /api/notices'>['notices']>([]);

/** Loads the notices on every connection, and then once a minute. */
export function followNotices(): void {
  const due = computed(() => connection.value.live && minute.value);
  effect(() => {
    if (due.value !== false && untracked(isPaired)) void loadNotices();
  });
}

/** Shows a notice of the page's own, until the notices are next loaded. */
export function showNotice(notice: { id: string; text: string; remedy: string }): void {
  const others = notices.value.filter(({ id }) => id !== notice.id);
  notices.value = [...others, { ...notice, at: Date.now() }];
}

export function dismissNotice(id: string): void {
  void api.call('DELETE /api/notices/{id}', { id }).then(loadNotices, loadNotices);
}

export async function loadNotices(): Promise<void> {
  const response = await api.call('GET /api/notices').catch(() => undefined);
  notices.value = response?.notices ?? [];
}
