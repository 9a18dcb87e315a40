import { defined } from '@aepkit/utils';

/**
 * Capture level that a payload member can require. `none` is missing, because there is no payload
 * at `none`.
 */
export type GatedLevel = 'metadata' | 'redacted' | 'full';

/**
 * The kinds of members that are replaced rather than removed below `redacted`, which the
 * specification marks `[metadata*]` (AEP-0002 §5.3). A `prompt` is generated from the agent, kind
 * and subject, a `label` becomes its `id`, and a form's `values` lose their free text.
 */
export type Degraded = 'prompt' | 'label' | 'values';

/**
 * A node in a payload schema: the subset of JSON Schema 2020-12 that payloads use, plus
 * `x-aep-capture`, the lowest capture level at which the member may appear (AEP-0002 §5.1). Without
 * that keyword, a member is allowed at `metadata`.
 */
export interface PayloadSchema {
  readonly $schema?: 'https://json-schema.org/draft/2020-12/schema';
  readonly $id?: string;
  /**
   * Marks a member that exists at `metadata`, but only has its real text at `redacted` or above
   * (AEP-0002 §5.3).
   */
  readonly $comment?: `[metadata*] ${Degraded}`;
  readonly title?: string;
  readonly description?: string;
  readonly type?:
    | 'object'
    | 'array'
    | 'string'
    | 'number'
    | 'integer'
    | 'boolean'
    | readonly ('object' | 'string')[];
  readonly properties?: Readonly<Record<string, PayloadSchema>>;
  readonly required?: readonly string[];
  readonly items?: PayloadSchema;
  readonly enum?: readonly string[];
  readonly const?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly format?: 'date-time';
  readonly if?: PayloadSchema;
  readonly then?: PayloadSchema;
  readonly 'x-aep-capture'?: GatedLevel;
}

// Building blocks of the payload table. Every member states its capture level, as AEP-0002 §5.1
// requires. The parameter `note` becomes the `description`. Numbers, booleans and fixed strings
// contain no free text, so they are at `metadata`.

type Members = Readonly<Record<string, PayloadSchema>>;

const node = (schema: PayloadSchema, level: GatedLevel, note?: string): PayloadSchema => ({
  ...schema,
  ...defined({ description: note }),
  'x-aep-capture': level,
});

/** String at `metadata`: a token, an id or a name. */
export const token = (note?: string): PayloadSchema => node({ type: 'string' }, 'metadata', note);

/** Free text, which needs `redacted` or above. */
export const text = (note?: string): PayloadSchema => node({ type: 'string' }, 'redacted', note);

/** Original text, at `full` only. */
export const verbatim = (note?: string): PayloadSchema => node({ type: 'string' }, 'full', note);

export const count = (note?: string): PayloadSchema =>
  node({ type: 'integer', minimum: 0 }, 'metadata', note);

export const integer = (note?: string): PayloadSchema =>
  node({ type: 'integer' }, 'metadata', note);

export const number = (
  note?: string,
  bounds: { minimum?: number; maximum?: number } = {},
): PayloadSchema => node({ type: 'number', ...bounds }, 'metadata', note);

export const flag = (note?: string): PayloadSchema => node({ type: 'boolean' }, 'metadata', note);

export const oneOf = (values: readonly string[], note?: string): PayloadSchema =>
  node({ enum: values }, 'metadata', note);

/** An object with listed members. The object itself is at `metadata`. */
export const object = (
  members: Members,
  required: readonly string[] = [],
  note?: string,
): PayloadSchema => node(payload(members, required), 'metadata', note);

/** An object that several types use. Its title is the name of its TypeScript type. */
export const named = (
  title: string,
  required: readonly string[],
  members: Members,
): PayloadSchema => ({ title, ...object(members, required) });

/** An object with unknown members, at one level. */
export const openObject = (level: GatedLevel, note?: string): PayloadSchema =>
  node({ type: 'object' }, level, note);

/** An object or string with unknown content, at one level. */
export const objectOrText = (level: GatedLevel, note?: string): PayloadSchema =>
  node({ type: ['object', 'string'] }, level, note);

/** A list. Its elements have no level of their own, but their members do. */
export const list = (
  { 'x-aep-capture': _, ...items }: PayloadSchema,
  note?: string,
  level: GatedLevel = 'metadata',
): PayloadSchema => node({ type: 'array', items }, level, note);

/** A member whose text is replaced below `redacted` (AEP-0002 §5.3). */
export const degraded = (schema: PayloadSchema, kind: Degraded): PayloadSchema => ({
  $comment: `[metadata*] ${kind}`,
  ...schema,
});

/** Copies a node with a different description. */
export const withDescription = (schema: PayloadSchema, note: string): PayloadSchema => ({
  ...schema,
  description: note,
});

/** The schema of the whole `data`. */
export function payload(members: Members = {}, required: readonly string[] = []): PayloadSchema {
  return {
    type: 'object',
    ...(Object.keys(members).length === 0 ? {} : { properties: members }),
    ...(required.length === 0 ? {} : { required }),
  };
}
