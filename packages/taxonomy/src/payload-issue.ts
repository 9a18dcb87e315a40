import { checkLimit } from '@aepkit/utils';

/**
 * Code of a {@link PayloadIssue}.
 *
 * From {@link validatePayload}, all errors:
 * - `missing-member`: a required member is missing.
 * - `wrong-type`: a member has the wrong JSON type.
 * - `unknown-value`: a string is not one of the allowed values.
 * - `out-of-range`: a number is too small or too large.
 * - `invalid-format`: a string does not have the required format.
 *
 * From {@link checkEmission}:
 * - `unregistered-type`: AEP 0.1 does not have this core type.
 * - `reserved-type` (warning): the name is reserved for a later version.
 * - `above-capture`: a member needs a higher `capture` than the Event declares.
 * - `data-at-none`: the Event has `data`, but its `capture` is `none`.
 * - `missing-data` (warning): `data` is missing, although its schema has required members.
 * - `missing-step`: a `run.step.*` Event has no `step`.
 * - `low-severity` (warning): an attention request is below `notice`, so it may be dropped if a
 *   consumer is slow.
 * - `misplaced-member`: a member is not allowed here. A warning if it only has no effect.
 * - `missing-fields`: a form has no fields.
 * - `duplicate-id` (warning): a list contains the same id twice.
 * - `nested-answer`: an answer to a form is `null`, an object or a nested list.
 * - `invalid-currency`: the currency is not three capital letters.
 * - `missing-member` (warning): a guardrail category has no name.
 * - `missing-source` (warning): a citation has no source.
 * - `several-offsets`: a citation has more than one kind of offset.
 * - `empty-token` (warning): a name is the empty string.
 *
 * From both: `more`: there are more issues than `maxIssues`. It is always an error, because the
 * omitted issues may be errors.
 */
export type PayloadIssueCode =
  | 'missing-member'
  | 'wrong-type'
  | 'unknown-value'
  | 'out-of-range'
  | 'invalid-format'
  | 'unregistered-type'
  | 'reserved-type'
  | 'above-capture'
  | 'data-at-none'
  | 'missing-data'
  | 'missing-step'
  | 'low-severity'
  | 'misplaced-member'
  | 'missing-fields'
  | 'duplicate-id'
  | 'nested-answer'
  | 'invalid-currency'
  | 'missing-source'
  | 'several-offsets'
  | 'empty-token'
  | 'more';

/** A problem found in a payload. */
export interface PayloadIssue {
  readonly code: PayloadIssueCode;
  /** `error` if the specification requires the rule, `warning` if it recommends it. */
  readonly severity: 'error' | 'warning';
  /**
   * Location in the Event: `$.data.tool.name`, `$.data.fields[0].choices`,
   * `$.data["gen_ai.usage.input_tokens"]`.
   */
  readonly path: string;
  /**
   * A human-readable explanation that starts with the path. It includes member names, but never
   * values.
   */
  readonly message: string;
}

export interface IssueOptions {
  /**
   * Maximum number of issues to report, or `Infinity`. If there are more, a final issue with the
   * code `more` is added.
   *
   * @defaultValue 100
   */
  readonly maxIssues?: number;
}

/** A bounded list of issues, so that a hostile payload can't exhaust memory. */
export interface IssueList {
  readonly issues: PayloadIssue[];
  readonly max: number;
}

export function createIssueList(options: IssueOptions | undefined): IssueList {
  return { issues: [], max: checkLimit('maxIssues', options?.maxIssues ?? 100) };
}

/** Adds an issue. The first one above the limit becomes `more`, and later ones are dropped. */
export function report(
  list: IssueList,
  code: PayloadIssueCode,
  path: string,
  detail: string,
  severity: 'error' | 'warning' = 'error',
): void {
  const { issues, max } = list;
  if (issues.length < max) issues.push({ code, severity, path, message: `${path}: ${detail}` });
  else if (issues.length === max) {
    issues.push({
      code: 'more',
      severity: 'error',
      path: '$',
      message: '$: there are more issues',
    });
  }
}
