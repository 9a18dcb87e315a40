import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { cleanEnv } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { bin } from '../support.js';

describe('aep agents', () => {
  it('connect succeeds even if its output is closed', async () => {
    needs('sh');
    await using home = await tempDir();
    const line = '{ "$0" "$1" agents connect gemini-cli; echo $? > "$HOME/code"; } 2>&1 | :';
    await once(
      spawn('sh', ['-c', line, process.execPath, bin], { env: cleanEnv(home.path) }),
      'close',
    );
    expect([await readFile(home.file('code'), 'utf8'), await readdir(home.path)]).toEqual([
      '0\n',
      ['.gemini', '.local', 'code'],
    ]);
  });
});
