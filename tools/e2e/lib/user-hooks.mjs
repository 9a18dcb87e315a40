import { join } from 'node:path';

import { readJson, writeJson } from './files.mjs';

/** Adds a hook of the user, beside those of aepkit. Claude Code and Codex share the format. */
export function addHook(agent, home, event, command) {
  if (agent.addHook) return agent.addHook(home, event, command);
  const file = join(home, agent.hooksFile);
  const settings = readJson(file);
  settings.hooks[event] ??= [];
  settings.hooks[event].push({ hooks: [{ type: 'command', command, timeout: 60 }] });
  writeJson(file, settings);
}
