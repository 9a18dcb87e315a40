// Compiles the payload schemas with the standalone mode of ajv. The build runs this script after
// tsc, so users need neither ajv nor `eval`.
import { writeFileSync } from 'node:fs';

import { isRfc3339 } from '@aepkit/envelope/internal';
import { _, Ajv } from 'ajv';
import names from 'ajv/dist/compile/names.js';
import standaloneCode from 'ajv/dist/standalone/index.js';

/** Keywords that say nothing about validity. Without them, the generated code is smaller. */
const ANNOTATIONS = /^(?:\$\w+|title|description|x-aep-capture)$/;
/** Keywords whose errors src/validate-payload.ts can turn into issues. */
const KEYWORDS = /^(?:type|enum|minimum|maximum|format|required|properties|items|if|then)$/;

/**
 * Leaves the loop over a list after `this.maxErrors` errors. Otherwise ajv would collect an error
 * for each element of a hostile payload.
 */
const LIMIT_ERRORS = {
  keyword: 'limitErrors',
  code: ({ gen }) => gen.if(_`${names.default.errors} >= this.maxErrors`, () => gen.break()),
};

/** Returns a schema as ajv gets it. */
function prepare(schema) {
  const entries = Object.entries(schema).filter(([keyword]) => !ANNOTATIONS.test(keyword));
  for (const [keyword] of entries) {
    if (!KEYWORDS.test(keyword)) throw new Error(`add an issue for the keyword ${keyword}`);
  }

  const prepared = Object.fromEntries(entries);
  if (schema.items !== undefined) prepared.items = { ...prepare(schema.items), limitErrors: true };
  if (schema.properties !== undefined) {
    const members = Object.entries(schema.properties);
    prepared.properties = Object.fromEntries(members.map(([name, each]) => [name, prepare(each)]));
  }
  return prepared;
}

/** Returns the source of the module that src/payload-checks.d.ts declares. */
export function checksSource(schemas) {
  const ajv = new Ajv({
    code: { source: true, esm: true, lines: true, formats: _`formats` },
    formats: { 'date-time': isRfc3339 },
    keywords: [LIMIT_ERRORS],
    allErrors: true,
    allowUnionTypes: true,
    messages: false,
    ownProperties: true,
    passContext: true,
    // 1e999 is a JSON number, although it is parsed as Infinity.
    strictNumbers: false,
  });

  const exports = {};
  const rows = [];
  for (const [type, schema] of Object.entries(schemas)) {
    if (schema.properties === undefined) continue;
    const name = type.replaceAll('.', '_');
    ajv.addSchema(prepare(schema), type);
    exports[name] = type;
    rows.push(`  ['${type}', ${name}],`);
  }

  const lines = [
    '// Made by scripts/checks.mjs from the payload table. Do not edit.',
    "import { isRfc3339 } from '@aepkit/envelope/internal';",
    "const formats = { 'date-time': isRfc3339 };",
    standaloneCode(ajv, exports),
    'export const payloadChecks = new Map([',
    ...rows,
    ']);',
  ];
  return `${lines.join('\n')}\n`;
}

if (process.argv[1] === import.meta.filename) {
  const { payloadSchemas } = await import('../dist/table/payloads.js');
  const target = new URL('../dist/generated/payload-checks.js', import.meta.url);
  writeFileSync(target, checksSource(payloadSchemas));
}
