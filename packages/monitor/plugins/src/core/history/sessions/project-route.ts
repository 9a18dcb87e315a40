import { ROUTES } from '@aepkit/model/api';
import { type AddRoute, mayReadContent } from '@aepkit/model/api/server';

import { buildProjectNames, type CatalogReader } from './catalog.js';
import type { GetColors } from './project-colors.js';

export function projectRoute(api: AddRoute, history: CatalogReader, getColors: GetColors): void {
  api(ROUTES['GET /api/projects'], async (_parameters, caller) => {
    if (!mayReadContent(caller)) return { projects: [] };
    const entries = (await history.catalog.entries()).toSorted((a, b) => b.lastAt - a.lastAt);
    const colors = await getColors();
    const names = buildProjectNames(entries);
    const groups = Map.groupBy(entries, ({ project }) => project);

    const projects = Array.from(names, ([path, name]) => {
      const sessions = groups.get(path) ?? [];
      const checkouts = new Set(sessions.flatMap(({ worktree }) => worktree ?? []));
      return {
        path,
        name,
        color: colors.get(path) ?? 0,
        worktrees: [...checkouts].filter((checkout) => checkout !== path),
        sessions: sessions.length,
        lastAt: sessions[0]?.lastAt ?? 0,
      };
    });
    return { projects };
  });
}
