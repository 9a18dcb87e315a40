// Compares parseEvent and validateEvent with common libraries, for Events of 650 bytes.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { inTurns, openBench, size } from '@aepkit/bench-kit';
import { eventSchema, parseEvent, validateEvent } from '@aepkit/envelope';
import { Ajv2020 } from 'ajv/dist/2020.js';
import standaloneCode from 'ajv/dist/standalone/index.js';
import { Type } from 'typebox';
import { Compile } from 'typebox/compile';
import { z } from 'zod';

import { eventText } from './lib/events.mjs';

const EVENTS = size(1000, 20);
const ROUNDS = size(60, 2);
const TYPE =
  /^(?:(?:agent|session|run|progress|tool|delegation|attention|resource|error|state|assessment|message|control)(?:\.[a-z0-9_]+)+|x\.[a-z0-9_-]+(?:\.[a-z0-9_]+){2,})$/;
const DATE_TIME = /^\d{4}-\d{2}-\d{2}[Tt]\d{2}:\d{2}:\d{2}(?:\.\d+)?(?:[Zz]|[+-]\d{2}:\d{2})$/;
const URI = /^[A-Za-z][A-Za-z0-9+.-]*:[^\s]*$/;
const SEVERITIES = ['debug', 'info', 'notice', 'warning', 'error', 'critical'];
const CAPTURES = ['none', 'metadata', 'redacted', 'full'];

const { compare, done } = openBench('validate');
// Neighbors differ, because our check would skip a source that it has just seen.
const texts = Array.from({ length: EVENTS }, (_, seq) =>
  eventText(seq, {
    session: `0f4c9d2e-5b1a-4c55-9d0e-3f7f6a1b2c3${seq % 8}`,
    type: seq % 2 === 0 ? 'tool.completed' : 'tool.requested',
  }),
);
const values = texts.map((text) => JSON.parse(text));

async function ajvStandalone() {
  const ajv = new Ajv2020({
    // Don't count code points for `minLength`, and don't warn about that.
    unicode: false,
    logger: false,
    code: { source: true, esm: true },
    // The schema also has a pattern for `time`.
    validateFormats: false,
  });
  // Like our validator, test the pattern only on the names of extensions.
  const { properties, propertyNames } = eventSchema;
  const isCore = { enum: Object.keys(properties) };
  const schema = { ...eventSchema, propertyNames: { if: isCore, else: propertyNames } };
  const validate = ajv.compile(structuredClone(schema));
  const folder = mkdtempSync(join(import.meta.dirname, 'node_modules', '.ajv-'));
  try {
    const file = join(folder, 'validate.mjs');
    writeFileSync(
      file,
      standaloneCode(ajv, validate).replaceAll(
        /require\("(ajv\/[^"]+)"\)/g,
        '(await import("$1.js")).default',
      ),
    );
    return (await import(pathToFileURL(file).href)).default;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

// The other two describe the envelope as most people would: formats, enumerations, and any object
// for `data`. They check less: neither required attributes per type nor the names of extensions.
const zodSchema = z.object({
  aep: z.literal('0.1'),
  id: z.string().min(1),
  type: z.string().regex(TYPE),
  subject: z.string().min(1).optional(),
  time: z.string().regex(DATE_TIME),
  source: z.string().regex(URI),
  agent: z.string().min(1),
  session: z.string().min(1).optional(),
  run: z.string().min(1).optional(),
  step: z.string().min(1).optional(),
  seq: z.int().min(0).optional(),
  epoch: z.int().min(0).optional(),
  cause: z.string().min(1).optional(),
  traceparent: z.string().optional(),
  severity: z.enum(SEVERITIES).optional(),
  capture: z.enum(CAPTURES).optional(),
  data: z.object({}).optional(),
});
const zodEvent = z.compile(zodSchema, { strict: true });
const text = () => Type.String({ minLength: 1 });
const count = () => Type.Optional(Type.Integer({ minimum: 0 }));
const oneOf = (names) => Type.Optional(Type.Enum(names));
const typebox = Compile(
  Type.Object({
    aep: Type.Literal('0.1'),
    id: text(),
    type: Type.String({ pattern: TYPE.source }),
    subject: Type.Optional(text()),
    time: Type.String({ pattern: DATE_TIME.source }),
    source: Type.String({ pattern: URI.source }),
    agent: text(),
    session: Type.Optional(text()),
    run: Type.Optional(text()),
    step: Type.Optional(text()),
    seq: count(),
    epoch: count(),
    cause: Type.Optional(text()),
    traceparent: Type.Optional(Type.String()),
    severity: oneOf(SEVERITIES),
    capture: oneOf(CAPTURES),
    data: Type.Optional(Type.Object({})),
  }),
);
const ajv = await ajvStandalone();

/** Returns the time per Event of each check, in nanoseconds. */
async function measure(inputs, checks) {
  const sides = Object.entries(checks).map(([name, check]) => () => {
    for (const input of inputs) if (!check(input)) throw new Error(`${name} rejects an Event`);
  });
  await inTurns(ROUNDS, EVENTS, sides);
  const times = await inTurns(ROUNDS, EVENTS, sides);
  return Object.fromEntries(Object.keys(checks).map((name, index) => [name, times[index].cpu]));
}

const { whole, ...peers } = await measure(values, {
  whole: (value) => validateEvent(value) === undefined,
  Ajv: (value) => ajv(value),
  TypeBox: (value) => typebox.Check(value),
  Zod: (value) => z.validate(zodEvent, value),
});
compare('Validate an Event', { unit: 'ns', ours: whole, peers });

// Compact JSON takes our parser's fast path. Python's `json.dumps` adds spaces by default.
const spaced = texts.map((json) => json.replaceAll('":', '": ').replaceAll(',"', ', "'));
for (const [format, inputs] of Object.entries({ compact: texts, 'with spaces': spaced })) {
  const { ours, ...parsers } = await measure(inputs, {
    ours: (json) => parseEvent(json),
    TypeBox: (json) => typebox.Check(JSON.parse(json)),
    Ajv: (json) => ajv(JSON.parse(json)),
  });
  compare(`Parse and validate, ${format}`, { unit: 'ns', ours, peers: parsers });
}
done();
