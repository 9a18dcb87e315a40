import { isLinear } from '@aepkit/testkit/steps';
import { expect, it } from 'vitest';

import { isProjectNamed, nameTool, readPermission } from '../../../src/activity/index.js';

it.each<[string, string, (run: string) => unknown]>([
  ['a tool name', 'a__', (run) => nameTool(`mcp__${run}\n`)],
  ['a request', ' — ', (run) => readPermission(`Permission requested: ${run}\r`)],
])('%s full of %j takes linear work', (_, piece, scan) => {
  expect(isLinear(piece, scan)).toBe(true);
});

it('names a project by a bounded number of its folders', () => {
  const project = '/a'.repeat(1000);
  expect(isProjectNamed(project, 'a/a')).toBe(true);
  expect(isProjectNamed(project, project.slice(1))).toBe(false);
});
