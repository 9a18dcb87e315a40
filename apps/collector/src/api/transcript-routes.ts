import { IMPORT_PROGRESS, list, number, object, oneOf, optional, orNull, string, TRANSCRIPTS } from '@aepkit/console/schemas';
import { RouteError } from '@aepkit/endpoint';

import type { LiveSettings } from '../live-settings.js';
import { IMPORTABLE, type ImportQuery, type Imports } from '../transcripts/import-job.js';
import type { ApiPlugin } from './api.js';
import { choices, jsonBody, text, whole } from './parameters.js';

/** Adds `GET /api/transcripts`, and `/api/import` to start, watch and stop an import. */
export function transcriptRoutes(imports: Imports, settings: Pick<LiveSettings, 'current'>): ApiPlugin {
  return ({ api }) => {
    const past = {
      summary: 'past sessions that can be imported, by agent: number, size and age of their files, and how many are new. `capture` says what an import stores', scope: 'owner',
      parameters: { from: choices('names of agents', IMPORTABLE), since: whole('files that were written since then'), project: text('folder of the sessions, or one above it') },
      answer: TRANSCRIPTS,
    } as const;
    api('GET /api/transcripts', past, async (query) => ({ agents: await imports.find(checkQuery(query)), capture: settings.current().capture }));

    const answer = object({ import: orNull(IMPORT_PROGRESS) });
    api('GET /api/import', { summary: 'progress of the latest import', scope: 'owner', answer }, () => ({ import: imports.progress() ?? null }));

    const body = object({ from: optional(list(oneOf(...IMPORTABLE))), since: optional(number), project: optional(string) });
    api('POST /api/import', { summary: 'imports past sessions: all, or those that the body names', scope: 'owner', body, answer, status: 202 }, async (_parameters, _caller, c) => {
      const progress = imports.start(checkQuery(await jsonBody(c)));
      if (progress === undefined) throw new RouteError(409, 'import-running', 'an import is running. Wait for its end, or stop it with DELETE');
      return { import: progress };
    });

    api('DELETE /api/import', { summary: 'stops the import', scope: 'owner', answer }, async () => {
      await imports.stop();
      return { import: imports.progress() ?? null };
    });
  };
}

function checkQuery({ from = IMPORTABLE, since, project }: Readonly<Record<string, unknown>>): ImportQuery {
  const refuse = (detail: string): RouteError => new RouteError(400, 'invalid-parameter', detail);
  if (!Array.isArray(from) || from.length === 0 || !from.every((agent) => IMPORTABLE.includes(agent as string))) throw refuse(`from must be a list of agents: ${IMPORTABLE.join(', ')}`);
  if (since !== undefined && !(Number.isSafeInteger(since) && (since as number) >= 0)) throw refuse('since must be milliseconds since 1970');
  if (project !== undefined && (typeof project !== 'string' || project === '')) throw refuse('project must be a folder');
  return { from: [...new Set(from as string[])], since: since as number | undefined, project };
}
