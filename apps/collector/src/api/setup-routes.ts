import { AGENTS, describeLimits } from '@aepkit/agents';
import {
  describeProblem,
  type HookChange,
  hookStatus,
  installHooks,
  textDiff,
  uninstallHooks,
} from '@aepkit/agents/hooks';
import type { SettingChanges } from '@aepkit/config';
import {
  AGENT_SETUP,
  boolean,
  CHOSEN,
  IMPORT_PROGRESS,
  KNOWN_AGENT,
  type KnownAgent,
  list,
  number,
  object,
  oneOf,
  optional,
  orNull,
  SETUP,
  string,
  TRANSCRIPTS,
} from '@aepkit/console/schemas';
import { RouteError } from '@aepkit/endpoint';

import { IMPORTABLE, type ImportQuery, type Imports } from '../transcripts/import-job.js';
import type { CollectorContext } from './api.js';
import { choices, inPath, invalidParameter, text, whole } from './parameters.js';

/**
 * Adds the routes under `/api/setup`: which agents are connected, and the settings that people
 * choose. Only the owner may use them.
 */
export function setupRoutes({ api, settings, hookCommand }: CollectorContext): undefined {
  /** Changes the settings of an agent, or only says how. Requests name an agent, never a file. */
  const change = async (
    agent: string,
    action: 'connect' | 'disconnect',
    { dryRun }: { dryRun: boolean },
  ): Promise<HookChange> => {
    if (!AGENTS.has(agent)) {
      throw new RouteError(404, 'unknown-agent', `the agents are ${[...AGENTS.keys()].join(', ')}`);
    }
    if (action === 'disconnect') return await uninstallHooks(agent, { dryRun });
    if (hookCommand === undefined) {
      throw new RouteError(
        409,
        'no-hook-command',
        'this collector has no hook command to install. Run: aep hooks install',
      );
    }
    return await installHooks(agent, {
      program: hookCommand,
      data: settings.current().data,
      holdS: (await hookStatus(agent)).holdS,
      dryRun,
    });
  };

  api(
    'GET /api/setup',
    {
      summary: 'agents with their hooks and problems, and the settings that set-up asks for',
      scope: 'owner',
      answer: SETUP,
    },
    async () => {
      const agents = await Promise.all([...AGENTS.keys()].map(stateOf));
      return { agents, settings: settings.choices() };
    },
  );

  const choosing = {
    summary:
      'writes settings into the settings file, such as `{"capture":"redacted"}`. They are in force immediately',
    scope: 'owner',
    body: object({ capture: optional(string), autostart: optional(boolean) }),
    answer: object({ settings: CHOSEN }),
  } as const;
  api('PUT /api/setup/settings', choosing, async ({ body }) => {
    // `choose` checks the keys and the values.
    await settings.choose(body as SettingChanges);
    return { settings: settings.choices() };
  });

  const parameters = { agent: inPath(text('name of the agent')) };
  const previewing = {
    summary: 'shows how `POST` changes the file',
    scope: 'owner',
    parameters,
    answer: object({ file: string, diff: string }),
  } as const;
  for (const [action, summary] of [
    ['connect', 'adds hooks to the settings of an agent'],
    ['disconnect', 'removes the hooks from the settings of an agent'],
  ] as const) {
    api(`GET /api/setup/agents/{agent}/${action}`, previewing, async ({ agent }) => {
      const preview = await change(agent, action, { dryRun: true });
      return { file: preview.file, diff: textDiff(preview) };
    });

    api(
      `POST /api/setup/agents/{agent}/${action}`,
      {
        summary,
        scope: 'owner',
        parameters,
        answer: object({ agent: AGENT_SETUP, backup: optional(string) }),
      },
      async ({ agent }) => {
        const { backup } = await change(agent, action, { dryRun: false });
        return { agent: await stateOf(agent), backup };
      },
    );
  }
}

async function stateOf(agent: string) {
  const { title, file, found, hooks, outdated, problems, notes } = await hookStatus(agent);
  return {
    agent,
    title,
    file,
    found,
    connected: hooks.length > 0,
    outdated,
    problems: problems.map(describeProblem),
    notes,
  };
}

/** Returns the state of the hook calls of an agent. `docs/api.md` explains the members. */
type HookStateOf = (agent: string) => KnownAgent['hooks'];

/**
 * Adds `GET /api/agents`.
 *
 * @param hookStates undefined if the collector accepts no hook calls
 */
export function agentsRoute(
  { api }: CollectorContext,
  hookStates?: () => Promise<HookStateOf>,
): undefined {
  const summary =
    'the agents that aepkit knows: their names for people, what aepkit cannot see of them, and the state of their hook calls';
  api(
    'GET /api/agents',
    { summary, scope: 'observe', answer: object({ agents: list(KNOWN_AGENT) }) },
    async () => {
      const hooksOf = await hookStates?.();
      const agents = await Promise.all(
        [...AGENTS].map(async ([agent, load]) => {
          const { hookSettings, adapter, coverage } = await load();
          // `afterwards`: the agent shows its own prompt only after the hook has ended. So it waits
          // for aepkit only if its hooks were installed with `--hold`.
          const needsHold = adapter.questions.PermissionRequest === 'afterwards';
          return {
            agent,
            title: hookSettings.title,
            limits: describeLimits(coverage),
            needsHold,
            hooks: hooksOf?.(agent),
          };
        }),
      );
      return { agents };
    },
  );
}

/** Adds `GET /api/transcripts`, and `/api/import` to start, watch and stop an import. */
export function transcriptRoutes({ api, settings }: CollectorContext, imports: Imports): void {
  const past = {
    summary:
      'past sessions that can be imported, by agent: number, size and age of their files, and how many are new. `capture` says what an import stores',
    scope: 'owner',
    parameters: {
      from: choices('names of agents', IMPORTABLE),
      since: whole('files that were written since then'),
      project: text('folder of the sessions, or one above it'),
    },
    answer: TRANSCRIPTS,
  } as const;
  api('GET /api/transcripts', past, async (query) => ({
    agents: await imports.find(checkQuery(query)),
    capture: settings.current().capture,
  }));

  const answer = object({ import: orNull(IMPORT_PROGRESS) });
  api(
    'GET /api/import',
    { summary: 'progress of the latest import', scope: 'owner', answer },
    () => ({ import: imports.progress() ?? null }),
  );

  const body = object({
    from: optional(list(oneOf(...IMPORTABLE))),
    since: optional(number),
    project: optional(string),
  });
  api(
    'POST /api/import',
    {
      summary: 'imports past sessions: all, or those that the body names',
      scope: 'owner',
      body,
      answer,
      status: 202,
    },
    ({ body }) => {
      const progress = imports.start(checkQuery(body));
      if (progress === undefined) {
        throw new RouteError(
          409,
          'import-running',
          'an import is running. Wait for its end, or stop it with DELETE',
        );
      }
      return { import: progress };
    },
  );

  api('DELETE /api/import', { summary: 'stops the import', scope: 'owner', answer }, async () => {
    await imports.stop();
    return { import: imports.progress() ?? null };
  });
}

function checkQuery({
  from = IMPORTABLE,
  since,
  project,
}: Readonly<Record<string, unknown>>): ImportQuery {
  if (
    !Array.isArray(from) ||
    from.length === 0 ||
    !from.every((agent) => IMPORTABLE.includes(agent as string))
  ) {
    throw invalidParameter(`from must be a list of agents: ${IMPORTABLE.join(', ')}`);
  }
  if (since !== undefined && !(Number.isSafeInteger(since) && (since as number) >= 0)) {
    throw invalidParameter('since must be milliseconds since 1970');
  }
  if (project !== undefined && (typeof project !== 'string' || project === '')) {
    throw invalidParameter('project must be a folder');
  }
  return { from: [...new Set(from as string[])], since: since as number | undefined, project };
}
