// Identifiers are made of words, and generated secrets aren't. But people also build passwords from
// words, so a value's shape is never enough on its own.

const MIN_WORD_SHARE = 0.7;
const WORD = /[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g;
const CREDENTIAL_WORD =
  /^(?:key|token|secret|pass(?:w(?:or)?d|phrase|code)?|pwd?|auth(?:orization)?|cred(?:ential)?)s?$/i;

/** Whether a value reads like `TestCart_Retry403KeepsItems` or `parse_v2_header`. */
export function isWordyIdentifier(value: string): boolean {
  // A number at the end is how people strengthen a password.
  if (!/^[A-Za-z_$][\w$./]{12,126}[A-Za-z]$/.test(value)) return false;
  const parts = value.match(WORD) ?? [];
  const words = parts.filter((part) => /^(?=.*[aeiouy])(?=.*[g-z]).[a-z]{2,11}$/.test(part));
  const numbers = value.match(/\d+/g) ?? [];
  return (
    parts.length >= 3 &&
    numbers.length <= 1 &&
    words.join('').length >= value.length * MIN_WORD_SHARE
  );
}

/** Whether an identifier is named after a credential, as `disk_key` and `user.authToken` are. */
export function namesCredential(identifier: string): boolean {
  return identifier.match(WORD)?.some((word) => CREDENTIAL_WORD.test(word)) ?? false;
}
