// Recognizes what docs, templates and scripts put in place of a secret. `isPlaceholder` applies to
// every rule that finds a value by its context, unless the specification requires that rule. The
// other checks are opt-in, because what's safe to skip depends on the context: `$ecret` is a
// variable in a shell command, but could be a real password in a URL.

const { raw } = String;
const SECRET_WORD = '(?:pass(?:w(?:or)?d|phrase|code)?|pwd?|token|secret|key)';
const WORDS = '(?:[a-z]{1,16}[-_ ]){0,5}';

/**
 * Matched against the value and what follows it, since an unquoted value loses its closing bracket.
 */
const PLACEHOLDER = new RegExp(
  `^(?:${[
    // Masks and ellipses.
    raw`[*•]{3,}|x{3,}(?:-x+){0,8}|\.{3}|…`,
    // `<api key>`, `{{ vault.key }}`, `${KEY}` and `{password}`.
    raw`<[a-z][a-z_ -]{0,64}>|\$?\{\{ ?[a-z_.]{1,64} ?\}\}|[$#]?\{[a-z_][a-z_.]{0,64}\}`,
    // `%KEY%`, `%(key)s` and `%s:%s`.
    raw`%[a-z_]{0,64}${SECRET_WORD}%|%\(\w{1,64}\)s|(?:%s[:/@]{0,3}){1,8}`,
    // `$db_password`, `YOUR_API_KEY` and `paste-key-here`.
    raw`\$(?:[a-z]{1,16}_){0,4}${SECRET_WORD}|your[-_ ]${WORDS}${SECRET_WORD}(?:[-_ ]here)?`,
    raw`${WORDS}${SECRET_WORD}(?:[-_ ]goes)?[-_ ]here`,
  ].join('|')})`,
  'i',
);
/** A bracket, a separator or the start of a comment. */
const PUNCTUATION = /^[ -/:-@[-`{-~]{1,2}$/;

/** Whether a value only stands in for a secret. `after` is the text that follows it. */
export function isPlaceholder(value: string, after = ''): boolean {
  const placeholderChars = PLACEHOLDER.exec(value + after)?.[0].length ?? 0;
  return placeholderChars >= value.length || PUNCTUATION.test(value);
}

const COMMON_WORD = [
  'is|are|was|and|or|to|for|with|without|if|from|in|on|at|the|an?|must|has|have|can|should|will',
  'may|not|when|as|by|of|that|which|instead|takes?|requires?|needs?|sets?|here',
].join('|');
const FLAG_WORD = [
  'flags?|options?|arguments?|param(?:eter)?s?|values?|required|support',
  'string|file|path|env|stdin|missing|field',
].join('|');
const METAVARIABLE =
  '(?:[A-Z]+_)*(?:TOKEN|KEY|NAME|VALUE|PASSWORD|PASS|SECRET|STRING|TEXT|ID|PATH|FILE|URL)';

/** Words that follow a flag in prose, and the metavariables used in help text. */
export const PROSE: Readonly<RegExp> = new RegExp(
  raw`^(?:${COMMON_WORD}|${FLAG_WORD}|${METAVARIABLE})[\])>,.;]?$`,
);

/** The start of a variable, a placeholder such as `<key>` or `***`, or a flag. */
const NOT_A_VALUE = /^(?:\$[\w{(]|%\w+%$|<|\{\{|\*{3}|\.{3}|…|-)/;

/** Whether an argument is a literal value rather than a variable, a flag or prose. */
export function isLiteral(value: string): boolean {
  return !NOT_A_VALUE.test(value) && !PROSE.test(value);
}

/** Whether a value is a shell variable or a command substitution. */
export function isShellVariable(value: string): boolean {
  return /^\$(?:\w+|\{[^}]*\}?|\(.*)$/.test(value);
}

/** Whether a value is a shell or template variable with no default, which could be a secret. */
export function isBareVariable(value: string): boolean {
  return /^\$(?:[A-Z][A-Z_]*|\{[A-Za-z_][\w.]*\}?|\{\{)$/.test(value);
}

const PASSWORD_VARIABLE = /^\$(?:[A-Z][A-Z0-9_]*|\w*(?:pass(?:w(?:or)?d)?|pwd?|token|secret))$/;
/** `$(command)`, `${name}`, `#{name}`, `{name}` or `%NAME%`. */
const SUBSTITUTION = /^(?:\$\(.*|[$#]?\{.*\}|%\w+%)$/;
const PASSWORD_NAME = /^[A-Z_]*(?:PASS(?:WORD)?|TOKEN|SECRET|KEY)$/;

/** Whether a URL's password is a variable or a name such as `DB_PASSWORD`. */
export function isUrlPlaceholder(value: string): boolean {
  return PASSWORD_VARIABLE.test(value) || SUBSTITUTION.test(value) || PASSWORD_NAME.test(value);
}

/** Whether a value starts like a path, URL or variable. Use it where a secret is unlikely. */
export function mayBeReference(value: string): boolean {
  return /^(?:[~./\\$<{%]|[A-Za-z]:[\\/]|[a-z][a-z0-9+.-]*:\/\/)/.test(value);
}

/** Whether a value is clearly a path or variable. Use it where a secret is likely. */
export function isReference(value: string): boolean {
  return /^(?:[~.]{0,2}\/|\$\{|\{\{|[A-Z_]*\$[A-Z_]+$)/.test(value);
}
