/** A range in a string. `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** Runs a sticky or global pattern from an offset. */
export function matchAt(pattern: RegExp, text: string, offset: number): RegExpExecArray | null {
  pattern.lastIndex = offset;
  return pattern.exec(text);
}

/** Like {@link matchAt}, but returns only the offset at which the match ends. */
export function matchEnd(pattern: RegExp, text: string, offset: number): number | undefined {
  pattern.lastIndex = offset;
  return pattern.test(text) ? pattern.lastIndex : undefined;
}

/** Returns the source of a group that matches any of the patterns. Their flags are ignored. */
export function anyOf(...patterns: readonly RegExp[]): string {
  return `(?:${patterns.map(({ source }) => source).join('|')})`;
}

/** Returns up to `maxChars` characters before an offset. */
export function textBefore(text: string, offset: number, maxChars: number): string {
  return text.slice(Math.max(0, offset - maxChars), offset);
}

/** Like {@link textBefore}, but stops at the start of the line. */
export function lineBefore(text: string, offset: number, maxChars: number): string {
  const before = textBefore(text, offset, maxChars);
  return before.slice(before.lastIndexOf('\n') + 1);
}

/** Returns the offset at which the line around `offset` starts. */
export function lineStart(text: string, offset: number): number {
  return offset === 0 ? 0 : text.lastIndexOf('\n', offset - 1) + 1;
}

/** Returns the offset of the next line break, or the end of the text. */
export function lineEnd(text: string, offset: number): number {
  const end = text.indexOf('\n', offset);
  if (end < 0) return text.length;
  return text[end - 1] === '\r' ? end - 1 : end;
}

/** Shrinks a span to exclude surrounding whitespace and quotes. */
export function trimSpan(text: string, { start, end }: Span): Span {
  const source = text.slice(start, end);
  const value = source.trim();
  const from = start + source.length - source.trimStart().length;
  const quotes = /^(["']).*\1$/.test(value) ? 1 : 0;
  return { start: from + quotes, end: from + value.length - quotes };
}

/** Returns a text as it's spelled inside a JSON string. */
export function toJsonSource(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}

/** Copies a string that will be kept, since a slice keeps the whole original in memory. */
export function detach(text: string): string {
  return ` ${text}`.slice(1);
}
