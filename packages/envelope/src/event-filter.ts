import type { Capture, Severity } from './levels.js';

type OneOrMore<T> = T | readonly T[];

/**
 * An `attr-match` filter (AEP-0003 §6). Every member must match. A list matches any of its values.
 * `{}` matches every Event.
 */
export interface EventFilter {
  /** Types such as `tool.denied`, or patterns such as `tool.*`. */
  readonly type?: OneOrMore<string>;
  readonly agent?: OneOrMore<string>;
  readonly source?: OneOrMore<string>;
  readonly session?: OneOrMore<string>;
  readonly run?: OneOrMore<string>;
  readonly step?: OneOrMore<string>;
  readonly id?: OneOrMore<string>;
  readonly subject?: OneOrMore<string>;
  readonly cause?: OneOrMore<string>;
  readonly epoch?: OneOrMore<number>;
  /** Levels, or inclusive bounds such as `{ gte: 'warning' }`. */
  readonly severity?: OneOrMore<Severity> | { readonly gte?: Severity; readonly lte?: Severity };
  readonly capture?: OneOrMore<Capture>;
}
