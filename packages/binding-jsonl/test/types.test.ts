import { buildSession, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { followJsonl, JsonlWriter } from '../src/index.js';
import { ids } from './support.js';

interface Step {
  readonly name: string;
  readonly error?: string | undefined;
  readonly steps?: readonly Step[];
}

const step: Step = { name: 'lint', error: undefined };

it('append takes one Event or a list, in any form, and options can be undefined', async () => {
  await using dir = await tempDir();
  await using writer = new JsonlWriter({ path: dir.file('a.jsonl'), fsync: undefined });
  const wire = buildSession(2)[0]!;
  const { event, json } = wire;
  await writer.append({ ...event, run: undefined, data: step });
  await writer.append([wire, event, json, { ...event, data: step }]);
  await writer.append([step].map((data) => ({ ...event, data })));
  // @ts-expect-error -- a Date has no JSON form
  await expect(writer.append([wire, { ...event, data: { at: new Date() } }])).rejects.toThrow();

  const follower = followJsonl(writer.path, { from: undefined, signal: undefined, live: false });
  expect(ids(await Array.fromAsync(follower))).toHaveLength(6);
});
