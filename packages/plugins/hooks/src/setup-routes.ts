import { AGENTS, describeLimits } from '@aepkit/agents';
import {
  describeProblem,
  type HookChange,
  hookStatus,
  installHooks,
  textDiff,
  uninstallHooks,
} from '@aepkit/agents/hooks';
import { type AgentSetup, type HookState, ROUTES, type TranscriptSelection } from '@aepkit/api';
import { type AddRoute, invalidParameter } from '@aepkit/api/server';
import type { Host } from '@aepkit/plugin';
import { defined } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

import { choose, readChoices } from './choices.js';
import type { HookValues } from './settings.js';
import { IMPORTABLE, type ImportQuery, type Imports } from './transcripts/import-job.js';

/** What the routes of this file need. */
export interface SetupParts {
  readonly host: Pick<Host, 'sources' | 'reloadSettings'>;
  readonly api: AddRoute;
  readonly data: string;
  /** Returns the settings in force. */
  readonly settings: () => HookValues;
  /** File with the whole hook command. Without it, agents cannot be connected. */
  readonly hookCommand: string | undefined;
}

/**
 * Adds the routes under `/api/setup`: which agents are connected, and the settings that people
 * choose. Only the owner may use them.
 */
export function setupRoutes(parts: SetupParts): void {
  const { host, api, settings } = parts;

  api(ROUTES['GET /api/setup'], async () => {
    const agents = await Promise.all([...AGENTS.keys()].map(readAgentSetup));
    return { agents, settings: readChoices(settings(), host.sources) };
  });

  api(ROUTES['PUT /api/setup/settings'], async ({ body }) => {
    await choose(defined({ capture: body.capture, autostart: body.autostart }), host.sources);
    await host.reloadSettings();
    return { settings: readChoices(settings(), host.sources) };
  });

  for (const action of ['connect', 'disconnect'] as const) {
    api(ROUTES[`GET /api/setup/agents/{agent}/${action}`], async ({ agent }) => {
      const preview = await changeHooks(parts, { agent, action, dryRun: true });
      return { file: preview.file, diff: textDiff(preview) };
    });

    api(ROUTES[`POST /api/setup/agents/{agent}/${action}`], async ({ agent }) => {
      const { backup } = await changeHooks(parts, { agent, action, dryRun: false });
      return { agent: await readAgentSetup(agent), backup };
    });
  }
}

interface HookRequest {
  /** Name of the agent. A request never names a file. */
  readonly agent: string;
  readonly action: 'connect' | 'disconnect';
  /** Only says how the settings of the agent would change. */
  readonly dryRun: boolean;
}

async function changeHooks(
  { data, hookCommand }: SetupParts,
  { agent, action, dryRun }: HookRequest,
): Promise<HookChange> {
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
  const { holdS } = await hookStatus(agent);
  return await installHooks(agent, { program: hookCommand, data, holdS, dryRun });
}

async function readAgentSetup(agent: string): Promise<AgentSetup> {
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

/** Returns the state of the hook calls of an agent. */
type FindHookState = (agent: string) => HookState | undefined;

/**
 * Adds `GET /api/agents`.
 *
 * @param readHookStates undefined if the collector accepts no hook calls
 */
export function agentsRoute(api: AddRoute, readHookStates?: () => Promise<FindHookState>): void {
  api(ROUTES['GET /api/agents'], async () => {
    const findHookState = await readHookStates?.();

    const agents = Array.from(AGENTS, async ([agent, load]) => {
      const { hookSettings, adapter, coverage } = await load();
      return {
        agent,
        title: hookSettings.title,
        limits: describeLimits(coverage),
        // `afterwards`: the agent shows its own prompt only after the hook has ended. So it waits
        // for aepkit only if its hooks were installed with `--hold`.
        needsHold: adapter.questions.PermissionRequest === 'afterwards',
        hooks: findHookState?.(agent),
      };
    });
    return { agents: await Promise.all(agents) };
  });
}

/** Adds `GET /api/transcripts`, and `/api/import` to start, watch and stop an import. */
export function transcriptRoutes({ api, settings }: SetupParts, imports: Imports): void {
  api(ROUTES['GET /api/transcripts'], async (selection) => {
    const agents = await imports.find(toImportQuery(selection));
    return { agents, capture: settings().capture };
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
function toImportQuery({ from = IMPORTABLE, since, project }: TranscriptSelection): ImportQuery {
  if (from.length === 0 || !from.every((agent) => IMPORTABLE.includes(agent))) {
    throw invalidParameter(`from must be a list of agents: ${IMPORTABLE.join(', ')}`);
  }
  return { from: [...new Set(from)], since, project };
}
