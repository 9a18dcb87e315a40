import { tempDir } from '@aepkit/testkit';
import { watchFlushes } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { saveScope } from '../../src/mcp/scope.js';

it("a power failure doesn't widen a scope that was just narrowed", async () => {
  await using data = await tempDir();
  const survivors = await watchFlushes(data.path);
  await saveScope(data.path, 'all');
  await saveScope(data.path, 'project');
  expect(survivors()).toEqual({ 'mcp.json': '{"scope":"project"}' });
});
