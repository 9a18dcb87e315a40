import {
  count,
  degraded,
  flag,
  integer,
  list,
  named,
  number,
  object,
  oneOf,
  openObject,
  type PayloadSchema,
  text,
  token,
  verbatim,
  withDescription,
} from './nodes.js';

// Payload objects shared by several types (AEP-0002 §5.2). nodes.ts explains the building blocks.

export const toolRef: PayloadSchema = named('ToolRef', ['name'], {
  name: token('Name of the tool.'),
  call_id: token('Correlates the Events for one call.'),
});

export const errorInfo: PayloadSchema = named('ErrorInfo', [], {
  type: token('The error class.'),
  message: text(),
});

const cost: PayloadSchema = named('Cost', ['currency'], {
  currency: token('ISO 4217 alpha-3 code of every amount.'),
  total: number('The total. The parts need not add up to it.', { minimum: 0 }),
  prompt: number(undefined, { minimum: 0 }),
  completion: number(undefined, { minimum: 0 }),
  cache: number(undefined, { minimum: 0 }),
  reasoning: number(undefined, { minimum: 0 }),
});

/** Token usage: two keys directly in `data`, never a nested object (AEP-0002 §5.2). */
export const usage: Readonly<Record<string, PayloadSchema>> = {
  'gen_ai.usage.input_tokens': count(),
  'gen_ai.usage.output_tokens': count(),
};

export const usageAndCost: Readonly<Record<string, PayloadSchema>> = {
  ...usage,
  cost: withDescription(cost, 'As reported by the emitter. Endpoints never compute or add it.'),
};

/** A document that a retrieval found. */
export const document: PayloadSchema = named('SourceDocument', [], {
  id: token(),
  score: number('As reported by the emitter; unbounded, may be negative.'),
  content_redacted: text('The text after the redaction pipeline.'),
  content: verbatim('The original text.'),
  metadata: openObject('metadata', 'Structure such as a source token or a rank; never content.'),
});

const span = { start: integer(), end: integer() };

/** A source that an answer cites. */
export const citation: PayloadSchema = named('Citation', [], {
  source: object({ id: token(), uri: text(), title: text() }, [], 'The cited source. Recommended.'),
  cited_text_redacted: text(),
  cited_text: verbatim(),
  offset: object(
    {
      char: object(span),
      page: object({ page: integer(), ...span }),
      block: object({ block: integer(), ...span }),
    },
    [],
    'At most one of the three.',
  ),
  document_index: count('Index into an ordered set of sources.'),
});

/** Result of a content check. */
export const guardrail: PayloadSchema = named('Guardrail', [], {
  stage: oneOf(['input', 'output']),
  verdict: oneOf(['allowed', 'flagged', 'blocked', 'modified']),
  categories: list(
    object({ name: token('A name from the vendor’s own taxonomy.'), score: number('Unbounded.') }),
  ),
  detector: object({ name: token(), version: token() }),
  explanation: text('May quote the offending content.'),
});

const label = degraded(token('Replaced by the `id` below `redacted`.'), 'label');

const choice = named('Choice', ['id', 'label'], { id: token(), label });

export const options: PayloadSchema = list(choice, 'The answers on offer.');

const fieldSpec: PayloadSchema = {
  ...named('FieldSpec', ['id', 'type', 'label'], {
    id: token('Key of the answer in `answer.values`.'),
    type: oneOf(['string', 'number', 'boolean', 'select']),
    label,
    required: flag('Defaults to false.'),
    multi: flag('`select` only: allows several choices. Defaults to false.'),
    other: flag('`select` only: free text may replace a choice. Defaults to false.'),
    choices: list(choice, 'Required for a `select`.'),
    min: number('`number` only.'),
    max: number('`number` only.'),
  }),
  if: { properties: { type: { const: 'select' } }, required: ['type'] },
  then: { required: ['choices'] },
};

export const fields: PayloadSchema = list(fieldSpec, 'The fields to fill in, if `kind` is `form`.');

export const answer: PayloadSchema = named('Answer', [], {
  option: token('The id of the chosen option.'),
  text: text(),
  values: degraded(
    openObject(
      'metadata',
      'Form answers by field id. Below `redacted`, only numbers, booleans and choices.',
    ),
    'values',
  ),
});
