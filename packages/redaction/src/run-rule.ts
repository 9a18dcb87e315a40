import { rateMatch } from './confidence.js';
import type { Edit } from './edit.js';
import { REDACTED_MASK } from './masks.js';
import { isPlaceholder } from './placeholders.js';
import { readValue } from './readers/value.js';
import type { Context, Rule } from './rule.js';
import { MAX_SECRET_CHARS } from './secret-memory.js';
import { lineBefore, matchEnd, type Span, textBefore } from './text.js';
import { MATCH_WORK, type Spend } from './work.js';

/**
 * A rejected value up to this long is searched again for nested matches. Longer ones are skipped to
 * keep the work linear.
 */
const MAX_REREAD_CHARS = 256;
/** Number of characters that a rule sees on each side of a value. */
const CONTEXT_CHARS = 400;
/** Maximum length of {@link Context.lead}. */
const LEAD_CHARS = 120;
const OPENING_QUOTE = /["'`“‘«]/;
const QUOTED = /"[^"\n]*"|'[^'\n]*'/g;
const COMMAND_SEPARATOR = /(?<!\\)\r?\n|[;|]|&&/;

type Secret = Omit<Edit, 'text'>;

interface RuleInput {
  readonly text: string;
  /** Returns the first match of the rule's pattern at or after an offset. */
  readonly nextMatch: (from: number) => RegExpExecArray | null;
  readonly spend: Spend | undefined;
}

/** Returns the secrets that one rule finds in a text. */
export function runRule(rule: Rule, { text, nextMatch, spend }: RuleInput): Secret[] {
  const secrets: Secret[] = [];
  const addIfSecret = (match: RegExpExecArray, span: Span): boolean => {
    spend?.(MATCH_WORK);
    const secret = confirm(rule, match, span);
    if (secret !== undefined) secrets.push(secret);
    return secret !== undefined;
  };

  let from = 0;
  for (let match = nextMatch(from); match !== null; match = nextMatch(from)) {
    spend?.(MATCH_WORK);
    from = match.index + match[0].length;
    const isInCommand = rule.command?.test(commandBefore(text, match.index)) ?? true;
    if (!isInCommand) continue;

    if (rule.read !== undefined) {
      const block = rule.read(text, from, match[0]);
      for (const span of block.secrets) addIfSecret(match, span);
      from = Math.max(from, block.end);
      continue;
    }
    for (const span of candidatesOf(rule, match)) {
      const isSecret = addIfSecret(match, span);
      if (isSecret || span.end - span.start > MAX_REREAD_CHARS) from = Math.max(from, span.end);
    }
  }
  return secrets;
}

/** Returns what may be secret: the match itself, or the value after it. */
function candidatesOf(rule: Rule, { 0: match, input: text, index }: RegExpExecArray): Span[] {
  const end = index + match.length;
  if (rule.match !== undefined) return [{ start: index, end }];
  const pattern = 'value' in rule ? rule.value : undefined;
  if (pattern === undefined) return readValue(text, end);
  const valueEnd = matchEnd(pattern, text, end);
  return valueEnd === undefined ? [] : [{ start: end, end: valueEnd }];
}

function confirm(rule: Rule, match: RegExpExecArray, { start, end }: Span): Secret | undefined {
  const value = match.input.slice(start, end);
  const context = contextOf(match, { start, end });
  if (!isAccepted(rule, value, context)) return undefined;
  return { start, end, confidence: confidenceOf(rule, value, context) };
}

function isAccepted(rule: Rule, value: string, context: Context): boolean {
  // Redaction must be idempotent, and a value that starts with a mask is already redacted.
  if (value === '' || value.startsWith(REDACTED_MASK)) return false;
  // A `match` rule recognizes the secret itself rather than its context.
  const sparesPlaceholders = rule.match === undefined && rule.isRequired !== true;
  if (sparesPlaceholders && isPlaceholder(value, context.after)) return false;
  if (rule.accepts === undefined) return true;

  // A mask further inside means that `accepts` rejected the whole value on the first run. Don't let
  // it reconsider now that the value has changed.
  return !value.includes(REDACTED_MASK) && rule.accepts(value, context);
}

function confidenceOf(rule: Rule, value: string, context: Context): Secret['confidence'] {
  // In `postgres://django:django@db`, the user name has already given the password away.
  const repeatsUserName = context.lead.endsWith(`/${value}:`);
  if (rule.isCertain === true && !repeatsUserName) return 'certain';
  const isRated = rule.match === undefined && value.length <= MAX_SECRET_CHARS;
  return isRated ? rateMatch(value, context) : undefined;
}

function contextOf({ 0: match, input: text, index }: RegExpExecArray, span: Span): Context {
  return {
    match,
    before: textBefore(text, index, CONTEXT_CHARS),
    after: text.slice(span.end, span.end + CONTEXT_CHARS),
    lead: lineBefore(text, span.start, LEAD_CHARS),
    isQuoted: OPENING_QUOTE.test(text.charAt(span.start - 1)),
  };
}

/** Returns the current shell command up to an offset. */
function commandBefore(text: string, offset: number): string {
  // A separator in quotes, as in `mysql -e "select 1;" -p…`, doesn't end the command.
  const before = textBefore(text, offset, CONTEXT_CHARS).replace(QUOTED, (quoted) =>
    quoted.replace(/[;|&]/g, ' '),
  );
  return before.split(COMMAND_SEPARATOR).at(-1) ?? before;
}
