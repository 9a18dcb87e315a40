// What a hook call says about files, before its capture level removes that. None of it is stored.
import { findCommandLine, findFileDiffs, findToolAction } from '@aepkit/activity';
import type { HookEvent } from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';
import { own } from '@aepkit/utils';

/** Paths may be relative to the working folder. */
export type FileWork = Readonly<
  | { type: 'will-edit' | 'edited'; paths: readonly string[] }
  | { type: 'will-run-git'; input: JsonValue }
>;

/** Takes the Events of `AdapterDefinition.describe`. */
export function findFileWork(events: readonly HookEvent[]): FileWork | undefined {
  const { type, tool, data } = events.find((event) => event.type?.startsWith('tool.')) ?? {};
  if (tool === undefined || (type !== 'tool.requested' && type !== 'tool.completed')) {
    return undefined;
  }
  const { name, input } = tool;
  const diffs = findFileDiffs(name, input, own(data, 'result'));
  const paths = diffs.map(({ path }) => path);
  if (paths.length > 0) return { type: type === 'tool.requested' ? 'will-edit' : 'edited', paths };

  const isCommand = type === 'tool.requested' && findToolAction(name) === 'command';
  const runsGit = isCommand && /\bgit\b/.test(findCommandLine(input) ?? '');
  return runsGit ? { type: 'will-run-git', input } : undefined;
}
