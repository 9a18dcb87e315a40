import { spawnSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

import { buildWire, launch, tempDir } from '@aepkit/testkit';
import { skipUnless } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { readSource } from '../../src/pages.mjs';
import { listSchemaFiles } from '../../src/schemas.mjs';

const PYTHON = process.env.AEPKIT_PYTHON ?? 'python3';
const [, PROGRAM] = /^```python\n([^]*?)^```$/m.exec(readSource('docs/reference/http.md'));

it("the Python example checks envelopes and payloads against the site's schemas", async () => {
  skipUnless(
    spawnSync(PYTHON, ['-c', 'import jsonschema']).status === 0,
    'needs jsonschema. Install it, and set AEPKIT_PYTHON to its Python',
  );
  await using site = await tempDir();
  for (const [file, schema] of Object.entries(listSchemaFiles())) {
    await mkdir(dirname(site.file(file)), { recursive: true });
    await writeFile(site.file(file), JSON.stringify(schema));
  }
  const validate = (input) => launch(PYTHON, { args: ['-c', PROGRAM], cwd: site.path, input }).exit;

  const valid = readSource('docs/examples/events.jsonl');
  expect(await validate(valid)).toMatchObject({ code: 0, stderr: '' });
  for (const invalid of ['{}', buildWire({ type: 'tool.requested', data: { tool: 7 } }).json]) {
    expect((await validate(invalid)).stderr).toContain('ValidationError');
  }
});
