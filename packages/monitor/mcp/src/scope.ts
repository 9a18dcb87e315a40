// Entry `@aepkit/mcp/scope`: what agents may search. It loads no SDK.
//
// The choice is a file in the data folder. A flag, a variable or a setting would not do: a project
// can bring its own MCP settings, and an agent can write those.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { ignoreErrors, ownString } from '@aepkit/utils';
import { makeFolder, replaceFile } from '@aepkit/utils/files';

export { ALL_PROJECTS, type Selection, selectProject } from './project.js';

/** `project`: only the sessions in the project of the agent. `all`: those of all projects. */
export type Scope = 'project' | 'all';

const FILE = 'mcp.json';

/** Returns the scope of a data folder. It is `project` unless the file clearly says `all`. */
export async function readScope(data: string): Promise<Scope> {
  const text = await readFile(join(data, FILE), 'utf8').catch(() => '');
  return ignoreErrors(() => ownString(JSON.parse(text), 'scope')) === 'all' ? 'all' : 'project';
}

/** Sets the scope, also for servers that run. Rejects with the error of the file system. */
export async function saveScope(data: string, scope: Scope): Promise<void> {
  makeFolder(data);
  await replaceFile(join(data, FILE), JSON.stringify({ scope }));
}
