import type { JsonValue } from '@aepkit/envelope';

import { memberAt, numberAt, stringAt } from './payload.js';

/** Claude Code and Codex report it in the first lines of the output, Gemini CLI in the last ones. */
const EXIT_CODE = /^(?:Exit code:?|Process exited with code) (\d{1,3})$/im;

/** Returns the exit code of a command that failed, if the agent states it. */
export function exitCodeOf(result: JsonValue | undefined, error: string | null): number | null {
  const text = error ?? stringAt(result) ?? stringAt(result, 'llmContent') ?? '';
  const code = EXIT_CODE.exec(text)?.[1];
  return code === undefined ? null : Number(code);
}

/** Returns how many lines a tool has added to files and removed from them. Null unless its input or its result says so. */
export function changedLines(value: JsonValue | undefined): { readonly linesAdded: number | null; readonly linesRemoved: number | null } {
  const lines = patchIn(value);
  if (lines.length > 0) {
    const count = (sign: string): number => lines.filter((line) => typeof line === 'string' && line.startsWith(sign)).length;
    return { linesAdded: count('+'), linesRemoved: count('-') };
  }
  const counts = memberAt(value, 'returnDisplay', 'diffStat');
  return { linesAdded: numberAt(counts, 'model_added_lines'), linesRemoved: numberAt(counts, 'model_removed_lines') };
}

/** Codex has a patch in the input of a call, and Claude Code in the result. */
function patchIn(value: JsonValue | undefined): readonly unknown[] {
  const command = memberAt(value, 'command');
  if (typeof command === 'string' && command.startsWith('*** Begin Patch')) return command.split('\n');
  const hunks = memberAt(value, 'structuredPatch');
  return Array.isArray(hunks) ? (hunks as readonly JsonValue[]).flatMap<unknown>((hunk) => memberAt(hunk, 'lines') ?? []) : [];
}
