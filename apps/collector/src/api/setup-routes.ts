import { AGENTS } from '@aepkit/agents';
import { type HookChange, hookStatus, installHooks, textDiff, uninstallHooks } from '@aepkit/agents/hooks';
import type { SettingChanges } from '@aepkit/config';
import { AGENT_SETUP, boolean, CHOSEN, object, optional, SETUP, string } from '@aepkit/console/schemas';
import { RouteError } from '@aepkit/endpoint';

import { CHOICES, type LiveSettings } from '../live-settings.js';
import type { ApiPlugin } from './api.js';
import { inPath, jsonBody, text } from './parameters.js';

/**
 * Adds the routes under `/api/setup`: which agents are connected, and the settings that people choose. Only the owner may use them.
 *
 * @param hookCommand file with the whole hook command. Without it, agents cannot be connected
 */
export function setupRoutes(settings: LiveSettings, hookCommand: string | undefined): ApiPlugin {
  /** Changes the settings of an agent, or only says how. Requests name an agent, never a file. */
  const change = async (agent: string, isConnecting: boolean, dryRun: boolean): Promise<HookChange> => {
    if (!AGENTS.has(agent)) throw new RouteError(404, 'unknown-agent', `the agents are ${[...AGENTS.keys()].join(', ')}`);
    if (!isConnecting) return await uninstallHooks(agent, { dryRun });
    if (hookCommand === undefined) throw new RouteError(409, 'no-hook-command', 'this collector has no hook command to install');
    return await installHooks(agent, { program: hookCommand, data: settings.current().data, dryRun });
  };

  return ({ api }) => {
    api('GET /api/setup', { summary: 'agents with their hooks and problems, and the settings that set-up asks for', scope: 'owner', answer: SETUP }, async () => {
      const agents = await Promise.all([...AGENTS.keys()].map(stateOf));
      return { agents, settings: settings.choices() };
    });

    const choosing = {
      summary: 'writes settings into the settings file, such as `{"capture":"redacted"}`. They are in force immediately', scope: 'owner',
      body: object({ capture: optional(string), autostart: optional(boolean) }), answer: object({ settings: CHOSEN }),
    } as const;
    api('PUT /api/setup/settings', choosing, async (_parameters, _caller, c) => {
      const body = await jsonBody(c);
      const unknown = Object.keys(body).find((key) => !CHOICES.some((choice) => choice === key));
      if (unknown !== undefined) throw new RouteError(400, 'invalid-setting', `set-up changes only ${CHOICES.join(' and ')}`);
      await settings.choose(body as SettingChanges);
      return { settings: settings.choices() };
    });

    const parameters = { agent: inPath(text('name of the agent')) };
    for (const [name, does] of [['connect', 'adds hooks to the settings of an agent'], ['disconnect', 'removes the hooks from the settings of an agent']] as const) {
      const isConnecting = name === 'connect';
      api(`GET /api/setup/agents/{agent}/${name}`, { summary: `shows how \`POST\` changes the file`, scope: 'owner', parameters, answer: object({ file: string, diff: string }) }, async ({ agent }) => {
        const preview = await change(agent, isConnecting, true);
        return { file: preview.file, diff: textDiff(preview) };
      });

      api(`POST /api/setup/agents/{agent}/${name}`, { summary: does, scope: 'owner', parameters, answer: object({ agent: AGENT_SETUP, backup: optional(string) }) }, async ({ agent }) => {
        const { backup } = await change(agent, isConnecting, false);
        return { agent: await stateOf(agent), backup };
      });
    }
  };
}

async function stateOf(agent: string) {
  const { title, file, found, hooks, outdated, problems, notes } = await hookStatus(agent);
  return { agent, title, file, found, connected: hooks.length > 0, outdated, problems, notes };
}
