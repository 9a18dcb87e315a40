// Keeps an agent's text from hiding or faking what a person is asked to allow.

/** A letter or mark of the scripts that spell with joiners, from Arabic and Persian to Sinhala. */
const JOINING_LETTER = String.raw`(?=[\p{L}\p{M}])[\u0620-\u0dff]`;
const JOINER = String.raw`[\u200c\u200d]`;
/** The joiners of ordinary spelling: beside such a letter, or inside an emoji. */
const SPELLING = [
  `(?<=${JOINING_LETTER})${JOINER}`,
  `${JOINER}${JOINING_LETTER}`,
  String.raw`(?<=\P{ASCII})\u200d\p{Extended_Pictographic}`,
].join('|');
const CONTROL = String.raw`(?![\n\t]|${SPELLING})[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]`;
/** Combining marks beyond the fourth, since a stack of them covers the lines above. */
const STACKED_MARK = String.raw`\p{M}(?<=\p{M}{5})`;
const HIDING = new RegExp(`${CONTROL}|${STACKED_MARK}`, 'gu');

/**
 * Escapes control and format characters as codes such as `\u202e`, since they could hide what a
 * command does. Newlines, tabs and the joiners of ordinary spelling are kept.
 */
export function visibleText(text: string): string {
  return text.replace(
    HIDING,
    (character) => `\\u${(character.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`,
  );
}

/** Returns a tool's display name: `aepkit: search history` for `mcp__aepkit__search_history`. */
export function nameTool(tool: string): string {
  const [, server, name] = /^mcp__(.+?)__(.+)/s.exec(tool) ?? [];
  return visibleText(name === undefined ? tool : `${server ?? ''}: ${name.replaceAll('_', ' ')}`);
}
