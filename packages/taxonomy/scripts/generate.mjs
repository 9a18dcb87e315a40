// Writes src/generated from the compiled src/table/payloads.ts. Use `pnpm run generate`, which
// compiles first. A test fails if a generated file is out of date.
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import { gatesSource } from './gates.mjs';
import { membersSource } from './members.mjs';
import { payloadsSource } from './payloads.mjs';

const HEAD = '// Made by scripts/generate.mjs from the payload table. Do not edit.\n';

/** Returns the generated files: name to text. */
export function generate(schemas, registry) {
  return {
    'payloads.ts': HEAD + payloadsSource(schemas, registry),
    'gates.ts': HEAD + gatesSource(schemas),
    'members.ts': HEAD + membersSource(schemas),
  };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { payloadSchemas } = await import('../dist/table/payloads.js');
  const { registry } = await import('../dist/registry.js');
  for (const [name, text] of Object.entries(generate(payloadSchemas, registry))) {
    writeFileSync(new URL(`../src/generated/${name}`, import.meta.url), text);
  }
}
