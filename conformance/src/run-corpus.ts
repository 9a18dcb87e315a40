import type { CorpusCase, EnvelopeCase, EventInput, RedactionCase } from './case.js';
import type { Implementation } from './implementation.js';
import { loadCorpus } from './load-corpus.js';
import { sameJson } from './same-json.js';

/**
 * A case's outcome. Besides `passed` and `failed`:
 *
 * - `expected-failure`: it failed, and is listed in `expectedFailures`.
 * - `unexpected-pass`: it's listed but passed, so the list is stale.
 * - `skipped`: the implementation has no function for its area.
 */
export type Outcome = 'passed' | 'failed' | 'expected-failure' | 'unexpected-pass' | 'skipped';

export interface CaseResult {
  readonly id: string;
  readonly area: CorpusCase['area'];
  readonly title: string;
  readonly outcome: Outcome;
  readonly expected: unknown;
  /** What the implementation returned or threw. */
  readonly actual: unknown;
}

export interface RunOptions {
  readonly implementation: Implementation;
  /** @defaultValue the bundled corpus */
  readonly cases?: readonly CorpusCase[];
  /** Maps the ids of cases that are known to fail to the reason. */
  readonly expectedFailures?: Readonly<Record<string, string>>;
}

/**
 * Runs the cases against an implementation. An exception from it fails that case.
 *
 * @throws Error if `expectedFailures` lists an unknown id
 */
export async function runCorpus(options: RunOptions): Promise<readonly CaseResult[]> {
  const { implementation, cases = loadCorpus(), expectedFailures = {} } = options;
  const unmatchedIds = new Set(Object.keys(expectedFailures));
  const results: CaseResult[] = [];
  for (const item of cases) {
    results.push(await runCase(implementation, item, unmatchedIds.delete(item.case.id)));
  }
  if (unmatchedIds.size > 0) {
    throw new Error(
      `expected failures that are not in the corpus: ${[...unmatchedIds].join(', ')}`,
    );
  }
  return results;
}

/**
 * Returns whether a result needs attention: an unlisted failure, or a listed failure that passes.
 */
export function isUnexpected(result: CaseResult): boolean {
  return result.outcome === 'failed' || result.outcome === 'unexpected-pass';
}

async function runCase(
  implementation: Implementation,
  item: CorpusCase,
  isExpectedToFail: boolean,
): Promise<CaseResult> {
  const { id, title } = item.case;
  const expected = 'verdict' in item.case ? item.case.verdict : item.case.expected;
  const result = (outcome: Outcome, actual?: unknown): CaseResult => ({
    id,
    area: item.area,
    title,
    outcome,
    expected,
    actual,
  });
  if (implementation[FUNCTIONS[item.area]] === undefined) return result('skipped');

  let actual: unknown;
  let isCorrect: boolean;
  try {
    actual = await invoke(implementation, item);
    isCorrect = matchesExpected(item, actual);
  } catch (error) {
    actual = error;
    isCorrect = false;
  }

  if (isExpectedToFail) return result(isCorrect ? 'unexpected-pass' : 'expected-failure', actual);
  return result(isCorrect ? 'passed' : 'failed', actual);
}

const FUNCTIONS: Readonly<Record<CorpusCase['area'], keyof Implementation>> = {
  envelope: 'envelope',
  payload: 'payload',
  emission: 'emission',
  extensions: 'extensions',
  'attr-match': 'attrMatch',
  capture: 'capture',
  redaction: 'redaction',
  stream: 'stream',
  digest: 'digest',
  order: 'order',
  'sse-id': 'sseId',
  'last-event-id': 'lastEventId',
};

function invoke(implementation: Implementation, item: CorpusCase): unknown {
  switch (item.area) {
    case 'envelope':
      return implementation.envelope?.(toBytes(item.case));
    case 'payload':
      return implementation.payload?.(toJsonText(item.case));
    case 'emission':
      return implementation.emission?.(toJsonText(item.case));
    case 'extensions':
      return implementation.extensions?.(item.case.text);
    case 'attr-match':
      return implementation.attrMatch?.(item.case.filter, toJsonText(item.case));
    case 'capture':
      return implementation.capture?.(toJsonText(item.case), item.case.ceiling);
    case 'redaction':
      return implementation.redaction?.(item.case.text, item.case.settings ?? {});
    case 'stream':
      return implementation.stream?.(item.case.events.map((event) => JSON.stringify(event)));
    case 'digest':
      return implementation.digest?.(item.case.text);
    case 'order':
      return implementation.order?.(item.case.a, item.case.b);
    case 'sse-id':
      return implementation.sseId?.(toJsonText(item.case));
    case 'last-event-id':
      return implementation.lastEventId?.(item.case.text);
  }
}

function matchesExpected(item: CorpusCase, actual: unknown): boolean {
  switch (item.area) {
    case 'capture':
      if (typeof actual !== 'string') return false;
      return item.case.verbatim === true
        ? actual === item.case.expected
        : sameJson(actual, item.case.expected);
    case 'redaction':
      return typeof actual === 'string' && isRedacted(actual, item.case);
    case 'stream': {
      const findings = new Set(actual as Iterable<string>);
      return (
        findings.size === item.case.expected.length &&
        item.case.expected.every((finding) => findings.has(finding))
      );
    }
    case 'last-event-id': {
      const { expected } = item.case;
      if (expected === null || actual === null) return actual === expected;
      const { session, epoch, seq } = actual as typeof expected;
      return session === expected.session && epoch === expected.epoch && seq === expected.seq;
    }
    case 'digest':
    case 'order':
    case 'sse-id':
      return actual === item.case.expected;
    default:
      return actual === item.case.verdict;
  }
}

function isRedacted(text: string, { expected }: RedactionCase): boolean {
  const isInText = (part: string): boolean => text.includes(part);
  return expected.contains.every(isInText) && !expected.lacks.some(isInText);
}

function toJsonText(input: EventInput): string {
  return 'text' in input ? input.text : JSON.stringify(input.event);
}

function toBytes(input: EnvelopeCase): Uint8Array {
  if ('base64' in input) return Buffer.from(input.base64, 'base64');
  return new TextEncoder().encode(toJsonText(input));
}
