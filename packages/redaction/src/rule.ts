import type { Span } from './text.js';

/** How to find one kind of secret or personal data, with examples that double as tests. */
export type Rule = RuleBase & (MatchRule | PrefixRule | BlockRule);

interface RuleBase {
  /** What the rule finds, in a few words. */
  readonly finds: string;
  /**
   * Examples that must be redacted. `⟦…⟧` marks the secret. To avoid tripping secret scanners,
   * `{a20}` stands for 20 letters and digits, `{u20}` for uppercase ones, and `{x20}` for hex
   * digits.
   */
  readonly secret: readonly string[];
  /** Lookalikes that must be left unchanged. */
  readonly harmless: readonly string[];
  /** A prefilter: the rule only runs on strings that match this pattern. */
  readonly needs?: RegExp;
  /**
   * A match counts only if this pattern occurs earlier in the same shell command, such as `curl`
   * before its flags.
   */
  readonly command?: RegExp;
  /** AEP-0003 §9.4 requires the rule, so it redacts even placeholders such as `<password>`. */
  readonly isRequired?: boolean;
  /** Its matches are remembered even if they look like words or identifiers. */
  readonly isCertain?: boolean;
  /** Confirms a candidate. Without it, anything but a placeholder counts as a secret. */
  readonly accepts?: (value: string, context: Context) => boolean;
}

interface MatchRule {
  /** A pattern for the secret itself. It must be global, except in `TOKENS`. */
  readonly match: RegExp;
  readonly before?: undefined;
  readonly read?: undefined;
}

interface PrefixRule {
  /**
   * A global or sticky pattern for the text before the secret. If sticky, it's only tried where
   * `needs` matches.
   */
  readonly before: RegExp;
  /** A sticky pattern for the secret. Without it, the value is read with `readValue`. */
  readonly value?: RegExp;
  readonly match?: undefined;
  readonly read?: undefined;
}

interface BlockRule {
  /** A global or sticky pattern for the start of the block. */
  readonly before: RegExp;
  /** Finds the block's secrets. `match` is the text that `before` matched, ending at `offset`. */
  readonly read: (text: string, offset: number, match: string) => Block;
  readonly match?: undefined;
}

/** The secrets found in a larger structure, such as a table. */
export interface Block {
  readonly secrets: readonly Span[];
  /** Where reading stopped. The search resumes there, which keeps the work linear. */
  readonly end: number;
}

/** The text around a value. */
export interface Context {
  /** The text that `match` or `before` matched. */
  readonly match: string;
  /** Up to 400 characters before `match`. */
  readonly before: string;
  /** Up to 400 characters after the value. */
  readonly after: string;
  /** Up to 120 characters that precede the value on its line. */
  readonly lead: string;
  /** Whether a quotation mark comes directly before the value. */
  readonly isQuoted: boolean;
}
