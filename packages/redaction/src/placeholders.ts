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
  const placeholder = PLACEHOLDER.exec(value + after)?.[0] ?? '';
  return placeholder.length >= value.length || PUNCTUATION.test(value);
}
