// Puts generated secrets anywhere in a payload, except in the names and ids that its schema lists.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { createRedactor } from '@aepkit/redaction';
import { type PayloadSchema, payloadSchemas } from '@aepkit/taxonomy';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { type Emitter, EmitterError } from '../src/index.js';
import { collect, emitAny } from './support.js';

const LISTED = 'blue-walrus-on-stilts';
const redactor = createRedactor({ secretValues: [LISTED] });

/** A secret, and how it appears in a text and in a JSON value. */
interface Planted {
  readonly secret: string;
  readonly text: string;
  readonly value: JsonValue;
}

const standalone = (secret: string): Planted => ({ secret, text: secret, value: secret });
const named = fc
  .tuple(
    fc.constantFrom('password', 'DB_PASSWORD', 'api_key', 'client_secret'),
    fc.stringMatching(/^[a-z]{4}\d{3}[A-Z]{2}[a-z\d]{3,9}$/),
  )
  .map(([name, secret]) => ({ secret, text: `${name}=${secret}`, value: { [name]: secret } }));

/** The three kinds that redaction promises to remove: listed, of a known shape, and named. */
const planted: fc.Arbitrary<Planted> = fc.oneof(
  fc.constant(standalone(LISTED)),
  fc.stringMatching(/^AKIA[A-Z2-7]{16}$/).map(standalone),
  named,
);

const textWith = ({ text }: Planted): fc.Arbitrary<string> =>
  fc.constantFrom(text, `Sign in with ${text} today`, `✓\n${text}\n`);

/** An object with the secret in a string, a list or a name, at any depth. */
function objectWith(secret: Planted): fc.Arbitrary<JsonObject> {
  const text = textWith(secret);
  return fc.letrec<{ object: JsonObject; value: JsonValue }>((tie) => ({
    object: fc.oneof(
      text.map((name) => ({ [name]: 1 })),
      tie('value').map((extra) => ({ size: 1, extra })),
    ),
    value: fc.oneof(
      { maxDepth: 3 },
      text,
      fc.constant(secret.value),
      tie('value').map((item) => [0, item]),
      tie('object'),
    ),
  })).object;
}

/** A valid value, with the secret in its content and in members that the schema doesn't list. */
function valueFor(schema: PayloadSchema, secret: Planted): fc.Arbitrary<JsonValue> {
  const isContent = (schema['x-aep-capture'] ?? 'metadata') !== 'metadata' || '$comment' in schema;
  if (schema.enum !== undefined) return fc.constant(schema.enum[0]!);
  if (schema.items !== undefined) return valueFor(schema.items, secret).map((item) => [item]);
  if (schema.format === 'date-time') return fc.constant('2030-01-02T03:04:05Z');
  if (schema.type === 'string') return isContent ? textWith(secret) : fc.constant('USD');
  if (schema.type === 'boolean') return fc.constant(true);
  if (schema.type === 'number' || schema.type === 'integer') return fc.constant(1);

  const members = Object.entries(schema.properties ?? {}).map(
    ([name, member]) => [name, valueFor(member, secret)] as const,
  );
  const listed = fc.record(Object.fromEntries(members), {
    requiredKeys: [...(schema.required ?? [])],
  });
  return fc
    .tuple(listed, fc.option(objectWith(secret)))
    .map(([known, unknown]) => ({ ...known, ...unknown }));
}

/** Only those who aren't a session's owner send these. */
const FOREIGN_TYPES = /^(?:attention\.routed|control\.(?!accepted|rejected))/;
/** A delta's schema doesn't describe its operations, but the emitter checks them. */
const OPERATION: PayloadSchema = {
  properties: { op: { enum: ['add'] }, path: { enum: ['/a'] }, value: { type: 'object' } },
  required: ['op', 'path', 'value'],
};
const EXTRA_SCHEMAS: Record<string, PayloadSchema> = {
  'state.delta': { properties: { delta: { items: OPERATION } }, required: ['delta'] },
  'x.shop.message.sent': {},
};
const SCHEMAS = Object.entries({ ...payloadSchemas, ...EXTRA_SCHEMAS }).filter(
  ([type]) => !FOREIGN_TYPES.test(type),
);

async function emit(emitter: Emitter, type: string, emission: object): Promise<void> {
  if (type.startsWith('agent.')) {
    emitter.emitAgent(type as 'agent.idle', emission);
    return;
  }
  const session = await emitter.session();
  session.emit('state.snapshot', { data: { state: {} } });
  const subject = session.emit('attention.requested', { data: { kind: 'input', prompt: 'Go?' } });
  emitAny(session, type, { ...emission, subject, run: 'r', step: 's', cause: 'c' });
}

it.each(SCHEMAS)('no secret in %s leaves an emitter below full [E-096]', async (type, schema) => {
  const scenario = planted.chain((secret) =>
    fc.record({
      secret: fc.constant(secret.secret),
      data: valueFor(schema, secret),
      ceiling: fc.constantFrom(undefined, 'metadata' as const, 'redacted' as const),
      capture: fc.constantFrom(undefined, 'metadata', 'redacted', 'full'),
    }),
  );
  const property = fc.asyncProperty(scenario, async ({ secret, ceiling, ...emission }) => {
    const { emitter, events } = collect({ ceiling, redactor, onIssue: () => undefined });
    try {
      await emit(emitter, type, emission);
    } catch (error) {
      // Some rules go beyond the schema. The test fails if too many payloads are skipped.
      fc.pre(!(error instanceof EmitterError));
      throw error;
    }
    const sent = await events();
    expect(sent.at(-1)?.type).toBe(type);
    expect(JSON.stringify(sent)).not.toContain(secret);
  });
  await fc.assert(property, { numRuns: type.startsWith('x.') ? 300 : 25 });
});
