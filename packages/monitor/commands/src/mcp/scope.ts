// What agents may search. This file doesn't load the MCP SDK.
//
// The scope is kept in the data folder rather than in a flag, variable or setting, because a
// project can bring its own MCP settings and an agent can edit those.
import { join } from 'node:path';

import { ignoreErrors, ownString } from '@aepkit/utils';
import { makeFolder, readRegularTextFile, replaceFile } from '@aepkit/utils/files';

/** Whether an agent can search only its own project's sessions, or all of them. */
export type Scope = 'project' | 'all';

const FILE = 'mcp.json';

/** Returns a data folder's scope, which is `project` unless the file clearly says `all`. */
export function readScope(data: string): Scope {
  const saved = ignoreErrors<unknown>(() => JSON.parse(readRegularTextFile(join(data, FILE))));
  return ownString(saved, 'scope') === 'all' ? 'all' : 'project';
}

/** Saves the scope. It also applies to servers that are already running. */
export async function saveScope(data: string, scope: Scope): Promise<void> {
  makeFolder(data);
  await replaceFile(join(data, FILE), JSON.stringify({ scope }));
}
