// A hook call's effect on files, read before the capture level is applied. It's never stored.
import { type FileDiff, findCommandLine, findFileDiffs, findToolAction } from '@aepkit/activity';
import type { HookEvent } from '@aepkit/adapter-kit';
import type { JsonValue } from '@aepkit/envelope';
import { own } from '@aepkit/utils';

export interface FileWork {
  /** What a completed call has edited. Paths may be relative to the working folder. */
  readonly edits: readonly Pick<FileDiff, 'path' | 'change'>[];
  /** A command line that mentions `git` or `rm`. Once it has run, `end` is its Event's data. */
  readonly command: { readonly input: JsonValue; readonly end: JsonValue | undefined } | undefined;
}

/** @param events from `AdapterDefinition.describe` */
export function findFileWork(events: readonly HookEvent[]): FileWork | undefined {
  const { type, tool, data } = events.find((event) => event.type?.startsWith('tool.')) ?? {};
  if (tool === undefined || (type !== 'tool.requested' && type !== 'tool.completed')) {
    return undefined;
  }
  const { name, input } = tool;
  const end = type === 'tool.completed' ? ({ ...data } as JsonValue) : undefined;
  const diffs = end ? findFileDiffs(name, input, own(end, 'result')) : [];
  const edits = diffs.map(({ path, change }) => ({ path, change }));
  const line = findToolAction(name) === 'command' ? findCommandLine(input) : undefined;
  const command = /\b(?:git|rm)\b/.test(line ?? '') ? { input, end } : undefined;
  return edits.length > 0 || command ? { edits, command } : undefined;
}
