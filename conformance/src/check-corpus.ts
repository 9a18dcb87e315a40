import { isObject } from '@aepkit/utils';

import { type Area, AREAS, STREAM_FINDINGS } from './case.js';
import type { CorpusFile } from './load-corpus.js';

type Item = Readonly<Record<string, unknown>>;
type Validator = (value: unknown) => boolean;

const isString: Validator = (value) => typeof value === 'string';
const isStringArray: Validator = (value) => Array.isArray(value) && value.every(isString);
const isDefined: Validator = (value) => value !== undefined;
const oneOf =
  (...words: readonly unknown[]): Validator =>
  (value) =>
    words.includes(value);
const isPosition: Validator = (value) =>
  isObject(value) && Number.isSafeInteger(value.epoch) && Number.isSafeInteger(value.seq);
const isCaptureLevel = oneOf('none', 'metadata', 'redacted', 'full');
const isVerdict = oneOf('accept', 'reject');
const isFindingList: Validator = (value) =>
  Array.isArray(value) && value.every(oneOf(...STREAM_FINDINGS));

interface Shape {
  /** Exactly one of these fields must be present. */
  readonly input?: Readonly<Record<string, Validator>>;
  readonly required: Readonly<Record<string, Validator>>;
  readonly optional?: Readonly<Record<string, Validator>>;
}

const EVENT_INPUT = { event: isDefined, text: isString };

const SHAPES: Readonly<Record<Area, Shape>> = {
  envelope: { input: { ...EVENT_INPUT, base64: isString }, required: { verdict: isVerdict } },
  payload: { input: EVENT_INPUT, required: { verdict: isVerdict } },
  emission: { input: EVENT_INPUT, required: { verdict: isVerdict } },
  extensions: { required: { text: isString, verdict: isVerdict } },
  'attr-match': {
    input: EVENT_INPUT,
    required: { filter: isString, verdict: oneOf('match', 'no-match', 'reject') },
  },
  capture: {
    input: EVENT_INPUT,
    required: { ceiling: isCaptureLevel, expected: isString },
    optional: { verbatim: oneOf(true) },
  },
  redaction: {
    required: {
      text: isString,
      expected: (value) =>
        isObject(value) && isStringArray(value.lacks) && isStringArray(value.contains),
    },
    optional: { settings: isObject },
  },
  stream: { required: { events: Array.isArray, expected: isFindingList } },
  digest: {
    required: {
      text: isString,
      expected: (value) => typeof value === 'string' && /^[0-9a-f]{32}$/.test(value),
    },
  },
  order: { required: { a: isPosition, b: isPosition, expected: oneOf('a', 'b', 'same') } },
  'sse-id': {
    input: EVENT_INPUT,
    required: { expected: (value) => value === null || isString(value) },
  },
  'last-event-id': {
    required: {
      text: isString,
      expected: (value) =>
        value === null || (isPosition(value) && isObject(value) && isString(value.session)),
    },
  },
};

const COMMON_FIELDS: readonly string[] = ['id', 'clauses', 'title', 'reason'];
const ID = /^[a-z-]+\/[a-z0-9]+(?:-[a-z0-9]+)*$/;

/**
 * Validates a corpus: field types, unique ids, and clauses that exist and match the title. Returns
 * one message per problem.
 */
export function checkCorpus(
  files: readonly CorpusFile[],
  clauses: ReadonlySet<string>,
): readonly string[] {
  const problems: string[] = [];
  const seen = new Set<string>();
  for (const { area, path, cases } of files) {
    for (const [index, item] of cases.entries()) {
      const label = isObject(item) && typeof item.id === 'string' ? item.id : `${path}[${index}]`;
      if (seen.has(label)) problems.push(`${label}: duplicate id`);
      seen.add(label);
      for (const problem of checkCase(item, area, clauses)) problems.push(`${label}: ${problem}`);
    }
  }

  const emptyAreas = AREAS.filter(
    (area) => !files.some((file) => file.area === area && file.cases.length > 0),
  );
  return [...problems, ...emptyAreas.map((area) => `${area}: has no case`)];
}

function checkCase(item: unknown, area: Area, clauses: ReadonlySet<string>): string[] {
  if (!isObject(item)) return ['must be an object'];
  return [...checkCommonFields(item, area, clauses), ...checkShape(item, SHAPES[area])];
}

function* checkCommonFields(
  item: Item,
  area: Area,
  clauses: ReadonlySet<string>,
): Generator<string> {
  const { id, title, reason, clauses: clauseIds } = item;
  if (typeof id !== 'string' || !ID.test(id) || !id.startsWith(`${area}/`)) {
    yield `id must be ${area}/ and lower-case words`;
  }
  if (typeof reason !== 'string' || reason === '') yield 'has no reason';
  if (!Array.isArray(clauseIds) || !clauseIds.every(isString)) {
    yield 'clauses must be a list of ids';
    return;
  }
  for (const clause of clauseIds as readonly string[]) {
    if (!clauses.has(clause)) yield `${clause} is not a known clause`;
  }

  const suffix = clauseIds.length === 0 ? '' : ` [${clauseIds.join(', ')}]`;
  if (
    typeof title !== 'string' ||
    !title.endsWith(suffix) ||
    /\[[A-Z]-/.test(title.slice(0, title.length - suffix.length))
  ) {
    yield 'the title must end with the clauses of the case';
  }
}

function* checkShape(item: Item, shape: Shape): Generator<string> {
  const { input = {}, required, optional = {} } = shape;
  const inputs = Object.keys(input).filter((name) => name in item);
  if (Object.keys(input).length > 0 && inputs.length !== 1) {
    yield `must have exactly one of ${Object.keys(input).join(', ')}`;
  }

  const validators: Readonly<Record<string, Validator>> = { ...input, ...required, ...optional };
  for (const name of Object.keys(required)) if (!(name in item)) yield `${name} is missing`;
  for (const [name, value] of Object.entries(item)) {
    if (COMMON_FIELDS.includes(name)) continue;
    const check = validators[name];
    if (check === undefined) yield `${name} is not a field for this kind of case`;
    else if (!check(value)) yield `${name} has an invalid value`;
  }
}
