import { tempDir } from '@aepkit/testkit';
import { writeFiles } from '@aepkit/testkit/commands';
import { expect, it } from 'vitest';

import { aepIn, DATA } from '../support.js';

it('aep mcp scope starts at project, and changes only when a scope is named', async () => {
  await using home = await tempDir();
  await writeFiles(home, { [`${DATA}/history.sqlite`]: '' });
  const scopes = [];
  for (const args of [[], ['all'], [], ['project'], []]) {
    scopes.push((await aepIn(home.path).run(['mcp', 'scope', ...args])).stdout.split(':')[0]);
  }
  expect(scopes).toEqual(['project', 'all', 'all', 'project', 'project']);
});
