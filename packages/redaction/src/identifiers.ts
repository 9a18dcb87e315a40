// Identifiers are made of words, and generated secrets aren't. But people also build passwords from
// words, so a value's shape is never enough on its own.

/** How much of an identifier must consist of plausible words. */
const MIN_WORD_SHARE = 0.7;
const MIN_PARTS = 3;
/** It must end in a letter, because a number at the end is how people strengthen a password. */
const LONG_IDENTIFIER = /^[A-Za-z_$][\w$./]{12,126}[A-Za-z]$/;
/** 3 to 12 letters. The lowercase ones include a vowel, and one that isn't a hex digit. */
const PLAUSIBLE_WORD = /^(?=.*[aeiouy])(?=.*[g-z]).[a-z]{2,11}$/;
/** One part of a name in camel case, snake case or upper case. */
const WORD = /[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g;
const CREDENTIAL_WORD =
  /^(?:key|token|secret|pass(?:w(?:or)?d|phrase|code)?|pwd?|auth(?:orization)?|cred(?:ential)?)s?$/i;

/** Whether a value reads like `TestCart_Retry403KeepsItems` or `parse_v2_header`. */
export function isWordyIdentifier(value: string): boolean {
  if (!LONG_IDENTIFIER.test(value)) return false;
  const parts = value.match(WORD) ?? [];
  const words = parts.filter((part) => PLAUSIBLE_WORD.test(part));
  const numbers = value.match(/\d+/g) ?? [];
  return (
    parts.length >= MIN_PARTS &&
    numbers.length <= 1 &&
    words.join('').length >= value.length * MIN_WORD_SHARE
  );
}

/** Whether an identifier is named after a credential, as `disk_key` and `user.authToken` are. */
export function namesCredential(identifier: string): boolean {
  return identifier.match(WORD)?.some((word) => CREDENTIAL_WORD.test(word)) ?? false;
}
