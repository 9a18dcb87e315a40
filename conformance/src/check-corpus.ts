import { isObject } from '@aepkit/utils';

import { type Area, AREAS, STREAM_FINDINGS } from './case.js';
import type { CorpusFile } from './load-corpus.js';

type Item = Readonly<Record<string, unknown>>;
type Check = (value: unknown) => boolean;

const text: Check = (value) => typeof value === 'string';
const texts: Check = (value) => Array.isArray(value) && value.every(text);
const anything: Check = (value) => value !== undefined;
const oneOf =
  (...words: readonly unknown[]): Check =>
  (value) =>
    words.includes(value);
const position: Check = (value) =>
  isObject(value) && Number.isSafeInteger(value.epoch) && Number.isSafeInteger(value.seq);
const levels = oneOf('none', 'metadata', 'redacted', 'full');
const verdict = oneOf('accept', 'reject');
const findings: Check = (value) => Array.isArray(value) && value.every(oneOf(...STREAM_FINDINGS));

interface Shape {
  /** Exactly one of these fields must be present. */
  readonly input?: Readonly<Record<string, Check>>;
  readonly required: Readonly<Record<string, Check>>;
  readonly optional?: Readonly<Record<string, Check>>;
}

const event = { event: anything, text };

const SHAPES: Readonly<Record<Area, Shape>> = {
  envelope: { input: { ...event, base64: text }, required: { verdict } },
  payload: { input: event, required: { verdict } },
  emission: { input: event, required: { verdict } },
  extensions: { required: { text, verdict } },
  'attr-match': {
    input: event,
    required: { filter: text, verdict: oneOf('match', 'no-match', 'reject') },
  },
  capture: {
    input: event,
    required: { ceiling: levels, expected: text },
    optional: { verbatim: oneOf(true) },
  },
  redaction: {
    required: {
      text,
      expected: (value) => isObject(value) && texts(value.lacks) && texts(value.contains),
    },
    optional: { settings: isObject },
  },
  stream: { required: { events: Array.isArray, expected: findings } },
  digest: {
    required: {
      text,
      expected: (value) => typeof value === 'string' && /^[0-9a-f]{32}$/.test(value),
    },
  },
  order: { required: { a: position, b: position, expected: oneOf('a', 'b', 'same') } },
  'sse-id': { input: event, required: { expected: (value) => value === null || text(value) } },
  'last-event-id': {
    required: {
      text,
      expected: (value) =>
        value === null || (position(value) && isObject(value) && text(value.session)),
    },
  },
};

const COMMON: readonly string[] = ['id', 'clauses', 'title', 'reason'];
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
      const where = isObject(item) && typeof item.id === 'string' ? item.id : `${path}[${index}]`;
      if (seen.has(where)) problems.push(`${where}: duplicate id`);
      seen.add(where);
      for (const problem of checkCase(item, area, clauses)) problems.push(`${where}: ${problem}`);
    }
  }

  const empty = AREAS.filter(
    (area) => !files.some((file) => file.area === area && file.cases.length > 0),
  );
  return [...problems, ...empty.map((area) => `${area}: has no case`)];
}

function checkCase(item: unknown, area: Area, clauses: ReadonlySet<string>): string[] {
  if (!isObject(item)) return ['must be an object'];
  return [...checkNames(item, area, clauses), ...checkShape(item, SHAPES[area])];
}

function* checkNames(item: Item, area: Area, clauses: ReadonlySet<string>): Generator<string> {
  const { id, title, reason, clauses: named } = item;
  if (typeof id !== 'string' || !ID.test(id) || !id.startsWith(`${area}/`)) {
    yield `id must be ${area}/ and lower-case words`;
  }
  if (typeof reason !== 'string' || reason === '') yield 'has no reason';
  if (!Array.isArray(named) || !named.every(text)) {
    yield 'clauses must be a list of ids';
    return;
  }
  for (const clause of named as readonly string[]) {
    if (!clauses.has(clause)) yield `${clause} is not a known clause`;
  }

  const suffix = named.length === 0 ? '' : ` [${named.join(', ')}]`;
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

  const known: Readonly<Record<string, Check>> = { ...input, ...required, ...optional };
  for (const name of Object.keys(required)) if (!(name in item)) yield `${name} is missing`;
  for (const [name, value] of Object.entries(item)) {
    if (COMMON.includes(name)) continue;
    const check = known[name];
    if (check === undefined) yield `${name} is not a field for this kind of case`;
    else if (!check(value)) yield `${name} has an invalid value`;
  }
}
