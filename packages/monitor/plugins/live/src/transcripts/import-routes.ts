import { ROUTES, type TranscriptSelection } from '@aepkit/api';
import { type AddRoute, invalidParameter } from '@aepkit/api/server';
import { RouteError } from '@aepkit/utils/http';

import type { HookValues } from '../hooks/settings.js';
import type { Imports } from './import-job.js';
import type { ImportQuery } from './imported-files.js';
import { IMPORTABLE } from './new-files.js';

/** Adds `GET /api/transcripts`, and `/api/import` to start, watch and stop an import. */
export function importRoutes(api: AddRoute, imports: Imports, settings: () => HookValues): void {
  api(ROUTES['GET /api/transcripts'], async (selection) => {
    const agents = await imports.find(toImportQuery(selection));
    const { capture, 'keep-importing': keepsUp } = settings();
    return { agents, capture: selection.capture ?? capture, keepsUp };
  });

  api(ROUTES['GET /api/import'], () => ({ import: imports.progress() ?? null }));

  api(ROUTES['POST /api/import'], ({ body }) => {
    const progress = imports.start(toImportQuery(body));
    if (progress !== undefined) return { import: progress };
    throw new RouteError(
      409,
      'import-running',
      'an import is running. Wait for its end, or stop it with DELETE',
    );
  });

  api(ROUTES['DELETE /api/import'], async () => {
    await imports.stop();
    return { import: imports.progress() ?? null };
  });
}

/** The contract cannot list the agents, because each adapter says whether it reads transcripts. */
function toImportQuery({ from, since, project, capture }: TranscriptSelection): ImportQuery {
  if (from?.length === 0 || from?.some((agent) => !IMPORTABLE.includes(agent)) === true) {
    throw invalidParameter(`from must be a list of agents: ${IMPORTABLE.join(', ')}`);
  }
  return { from: from && [...new Set(from)], since, project, capture };
}
