import '@aepkit/testkit/home-guard';

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { describe, expect, inject, it } from 'vitest';

import { command } from '../src/command.js';
import { download } from '../src/pnpm.js';
import { commonJsConfig, OLDEST_TYPESCRIPT, TSC, typeScriptConfigs } from '../src/typescript.js';

/** The AI SDK's own declarations only compile with `skipLibCheck`. Indented lines are details. */
const AI_SDK_ERROR = /^node_modules\/\.pnpm\/(?:ai@|@ai-sdk\+).*\n(?: .*\n)*/gm;
/** Its MCP client lags behind it, so each has its own copy of the types for a tool. */
const MCP_CLIENT_ERROR =
  /^projects\/ai-sdk\/examples\/files\.mjs.* to type 'ToolSet'\.\n(?: .*\n)*/m;

const lab = inject('lab');
const configs = typeScriptConfigs(inject('packages'), lab);

describe('declarations, entries and README programs', () => {
  it.each(Object.entries(configs))(
    'entries and README programs compile with %s',
    async (name, { files }) => {
      expect(files.length).toBeGreaterThan(0);
      const { stdout, stderr } = await command(
        process.execPath,
        // Each further thread would work out the same types again.
        [TSC, '-p', name, '--singleThreaded', '--pretty', 'false'],
        { cwd: lab },
      );
      expect((stdout + stderr).replace(AI_SDK_ERROR, '').replace(MCP_CLIENT_ERROR, '')).toBe('');
    },
  );
});

it('entries compile with the oldest TypeScript and "module": "commonjs"', async () => {
  await download(join(lab, 'oldest'), { typescript: OLDEST_TYPESCRIPT });
  const name = 'tsconfig.commonjs.json';
  writeFileSync(join(lab, name), JSON.stringify(commonJsConfig(inject('packages'))));
  const args = ['oldest/node_modules/typescript/bin/tsc', '-p', name, '--pretty', 'false'];
  const { code, stdout, stderr } = await command(process.execPath, args, { cwd: lab });
  expect(code, 'the compiler was killed').not.toBeNull();
  expect((stdout + stderr).replace(AI_SDK_ERROR, '')).toBe('');
});
