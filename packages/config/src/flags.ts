// The rules for a flag's values, which `aep` and the servers' own commands share.

/**
 * Flags that only tune a program or its output, so a wrapper's value may be overridden by appending
 * another. Any other flag may select data or guard it.
 */
const LAST_ONE_WINS =
  /^(?:host|port|log-level|buffer|sessions|min-free-mb|max-.+|.+-(?:ms|bytes)|timeout|wait|format|sort|by|limit|lines|count)$/;
/** Free text. Anywhere else, an empty value is a script's unset variable. */
const MAY_BE_EMPTY = /^(?:text|reason|topic|word)$/;

/**
 * Describes why a flag can't be used as it was given, without quoting a value.
 *
 * @param values what followed each of its occurrences
 * @param isList whether its values add up
 */
export function findFlagProblem(
  name: string,
  values: readonly unknown[],
  { isList }: { readonly isList: boolean },
): string | undefined {
  const isEmpty = values.some((value) => typeof value === 'string' && value.trim() === '');
  if (isEmpty && !MAY_BE_EMPTY.test(name)) {
    return `--${name} must not be empty. Give it a value, or leave it out`;
  }
  if (isList || LAST_ONE_WINS.test(name) || new Set(values).size <= 1) return undefined;
  return `--${name} takes one value, but was given several. Keep the one that you mean`;
}

/**
 * After `--redact-env $PASSPHRASE`, a parser would quote the later words as unexpected. Describes
 * that mistake without them.
 */
export function findSplitSecret(args: readonly string[]): string | undefined {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  for (const [at, arg] of args.slice(0, end).entries()) {
    const [, flag, sign] = /^(--redact-[a-z]+)(=|$)/.exec(arg) ?? [];
    const steps = sign === '=' ? [1] : [1, 2];
    if (flag !== undefined && steps.every((step) => /^[^-]/.test(args[at + step] ?? ''))) {
      return `${flag} is followed by several words, but takes one value`;
    }
  }
  return undefined;
}
