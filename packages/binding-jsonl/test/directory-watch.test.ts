import { writeFileSync } from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { nodeWatch } from '../src/watcher.js';

describe('nodeWatch', () => {
  it('nodeWatch reports the name of a changed file', async () => {
    await using dir = await tempDir();
    const name = await new Promise((resolve, reject) => {
      const stop = nodeWatch(
        dir.path,
        (changed) => {
          stop();
          resolve(changed);
        },
        reject,
      );
      writeFileSync(dir.file('a'), 'x');
    });
    expect(name).toBe('a');
  });

  it('nodeWatch reports a folder that it cannot watch', async () => {
    await using dir = await tempDir();
    const errors: unknown[] = [];
    const stop = nodeWatch(dir.file('none'), () => undefined, (error) => errors.push(error));
    stop();
    expect(errors).toMatchObject([{ code: 'ENOENT' }]);
  });
});
