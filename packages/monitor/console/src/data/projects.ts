import type { Project } from '@aepkit/model/api';
import { coalesced, delay, systemTimers } from '@aepkit/utils';
import { computed, signal } from '@preact/signals';

import { onChange } from './live.js';
import { api, isPaired } from './source.js';

const RELOAD_MS = 3000;

/** All projects, the most recently active first. A view-only browser sees none. */
export const projects = signal<readonly Project[]>([]);

const byPath = computed(() => new Map(projects.value.map((each) => [each.path, each])));

export function followProjects(): void {
  onChange(
    coalesced(async () => {
      if (!isPaired()) return;
      const response = await api.call('GET /api/projects').catch(() => undefined);
      if (response !== undefined) projects.value = response.projects;
      await delay(systemTimers, RELOAD_MS);
    }),
  );
}

export function findProject(path: string): Project | undefined {
  return byPath.value.get(path);
}
