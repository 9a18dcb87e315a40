import { tryParseJson } from '@aepkit/utils';

import type { Cell, ResponseTokens, Sources } from './kit/index.js';

/** Resolves paths against the project folder, or returns none if there's no project. */
export function inProject(project: string | undefined, ...paths: readonly string[]): string[] {
  return project === undefined ? [] : paths.map((path) => `${project}/${path}`);
}

export function cellText(cells: readonly Cell[]): string {
  return cells.map(({ char }) => char).join('');
}

/** Converts counts whose `input` excludes cached tokens, since ours includes them. */
export function withCachedInput(tokens: ResponseTokens): ResponseTokens {
  const { input, cacheRead = 0, cacheWrite = 0 } = tokens;
  return { ...tokens, input: input + cacheRead + cacheWrite };
}

/**
 * Returns the session's latest entry in the agent's append-only `session_index.jsonl`.
 *
 * @param idField the field that holds the session id, which must come first on each line
 */
export function readIndexEntry(sources: Sources, idField: string): unknown {
  const index = sources.readFile('session_index.jsonl') ?? '';
  const start = index.lastIndexOf(`{"${idField}":"${sources.session}"`);
  const end = index.indexOf('\n', start);
  return start < 0 || end < 0 ? undefined : tryParseJson(index.slice(start, end));
}

/** Returns whether part of a terminal's title is this name, possibly cut short with an ellipsis. */
export function spellsName(text: string, name: string): boolean {
  const start = /^(.+)(?:…|\.{3})$/.exec(text)?.[1];
  return text === name || (start !== undefined && name.startsWith(start));
}
