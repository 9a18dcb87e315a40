// Validates input with ajv, and turns its errors into readable messages.
import type { Ajv, ErrorObject, ValidateFunction } from 'ajv';

import { COMMAS, EXPECTED, type JsonSchema, VISIBILITY } from '../schema.js';

/** Returns an error message, or undefined if the value is valid. */
export type Validator = (value: unknown) => Promise<string | undefined>;

let sharedAjv: Promise<Ajv> | undefined;

/** Loads ajv and compiles the schema lazily, to keep startup fast. */
export function createValidator(schema: JsonSchema): Validator {
  let validate: ValidateFunction | undefined;
  return async (value) => {
    sharedAjv ??= loadAjv();
    validate ??= (await sharedAjv).compile(schema);
    if (validate(value)) return undefined;

    // A union's own error comes last, after those of its branches.
    const error = validate.errors?.at(-1);
    return error === undefined ? 'the input is not valid' : describeError(error);
  };
}

async function loadAjv(): Promise<Ajv> {
  const { Ajv } = await import('ajv');
  return new Ajv({
    keywords: [VISIBILITY, EXPECTED, COMMAS],
    // Includes the failing schema in each error.
    verbose: true,
    // Inherited properties such as `constructor` aren't input.
    ownProperties: true,
    // Compiling the meta-schema would take longer than all of our schemas combined.
    meta: false,
    validateSchema: false,
    logger: false,
  });
}

function describeError(error: ErrorObject): string {
  const schema = error.parentSchema as JsonSchema;
  const path = error.instancePath.split('/').slice(1);

  if (error.keyword === 'required') {
    const name = error.params.missingProperty as string;
    const expected = describeValues(schema.properties?.[name] ?? {}) ?? 'given';
    return `${formatPath([...path, name])} must be ${expected}`;
  }
  if (error.keyword === 'additionalProperties') {
    const names = Object.keys(schema.properties ?? {}).join(', ');
    return `${formatPath(path)} can have only these properties: ${names}`;
  }

  const isDescribed = schema[EXPECTED] !== undefined || DESCRIBED_KEYWORDS.has(error.keyword);
  const expected = isDescribed ? describeValues(schema) : undefined;
  const problem = expected === undefined ? error.message : `must be ${expected}`;
  return `${formatPath(path)} ${problem ?? 'is not valid'}`;
}

/** Keywords that {@link describeValues} covers. For the others, ajv has the better message. */
const DESCRIBED_KEYWORDS = new Set(['type', 'enum', 'anyOf', 'minimum', 'maximum', 'maxItems']);

/** Returns a name such as `limit` or `each item of sessionIds`. */
function formatPath(path: readonly string[]): string {
  if (path.length === 0) return 'the body';
  const isItem = /^\d+$/.test(path.at(-1) ?? '');
  return isItem ? `each item of ${formatPath(path.slice(0, -1))}` : path.join('.');
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  string: 'a string',
  boolean: 'true or false',
  object: 'a JSON object',
  null: 'null',
};

/** Completes the sentence "… must be", or returns undefined if the schema can't be described. */
function describeValues(schema: JsonSchema): string | undefined {
  if (schema[EXPECTED] !== undefined) return schema[EXPECTED];
  if (schema.const !== undefined) return JSON.stringify(schema.const);
  if (schema.enum !== undefined) return `one of ${schema.enum.join(', ')}`;
  if (schema.anyOf !== undefined) {
    const branches = schema.anyOf.map(describeValues);
    return branches.includes(undefined) ? undefined : branches.join(' or ');
  }

  switch (schema.type) {
    case 'integer':
      return `a whole number${describeRange(schema)}`;
    case 'number':
      return `a number${describeRange(schema)}`;
    case 'array':
      return schema.maxItems === undefined ? 'a list' : `a list of up to ${schema.maxItems} items`;
    default:
      return TYPE_NAMES[schema.type ?? ''];
  }
}

function describeRange({ minimum, maximum }: JsonSchema): string {
  if (minimum !== undefined && maximum !== undefined) return ` from ${minimum} to ${maximum}`;
  if (minimum !== undefined) return ` of at least ${minimum}`;
  return maximum === undefined ? '' : ` of at most ${maximum}`;
}
