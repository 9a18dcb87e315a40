import { join } from 'node:path';

import { describe, expect, inject, it } from 'vitest';

import { command } from '../src/command.js';
import { typeScriptConfigs } from '../src/typescript.js';
import { ROOT } from '../src/workspace.js';

const lab = inject('lab');
const configs = typeScriptConfigs(inject('packages'), lab);

describe('declarations, entries and README programs', () => {
  it.each(Object.entries(configs))(
    'entries and README programs compile with %s',
    async (name, { files }) => {
      expect(files.length).toBeGreaterThan(0);
      const { stdout, stderr } = await command(
        process.execPath,
        [join(ROOT, 'node_modules/typescript/bin/tsc'), '-p', name, '--pretty', 'false'],
        { cwd: lab },
      );
      expect(stdout + stderr).toBe('');
    },
  );
});
