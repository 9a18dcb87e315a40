// What the collector has lost or held back, such as a history that was found empty.
import type { Output } from '@aepkit/api/client';
import { computed, effect, signal, untracked } from '@preact/signals';

import { api } from './api.js';
import { hasBrowserKey } from './browser-key.js';
import { connection, minute } from './live.js';

const notices = signal<Output<'GET /api/notices'>['notices']>([]);

async function load(): Promise<void> {
  notices.value = (await api.call('GET /api/notices').catch(() => undefined))?.notices ?? [];
}

/** Loads the notices at each connection, and then once a minute. */
export function followNotices(): void {
  const due = computed(() => connection.value.live && minute.value);
  effect(() => {
    if (due.value !== false && untracked(hasBrowserKey)) void load();
  });
}

export function OwnerNotices() {
  const dismiss = (id: string) => api.call('DELETE /api/notices/{id}', { id }).then(load, load);
  return (
    <>
      {notices.value.map(({ id, text, remedy }) => (
        <p key={id} class="notice" role="alert">
          {text} {remedy}{' '}
          <button class="text-btn" onClick={() => void dismiss(id)}>
            Dismiss
          </button>
        </p>
      ))}
    </>
  );
}
