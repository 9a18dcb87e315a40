import { writeFile } from 'node:fs/promises';

import { followJsonl } from '@aepkit/binding-jsonl/follow';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { LogCursor, type LogPositions } from '../../src/logs/log-cursor.js';

it('the position in a log is saved only after its line was shown, whatever the name of the log', async () => {
  await using dir = await tempDir();
  await writeFile(dir.file('log'), 'a\nb\n');
  let saved: LogPositions = {};
  const cursor = new LogCursor(
    {},
    {
      load: async () => saved,
      async save(positions) {
        saved = JSON.parse(JSON.stringify(positions));
      },
    },
  );
  const savedOffset = async () => {
    await cursor.save();
    return new LogCursor(saved, undefined).positions.get('__proto__')?.offset ?? 0;
  };

  for await (const item of cursor.track(
    '__proto__',
    followJsonl(dir.file('log'), { live: false }),
  )) {
    if (item.type === 'invalid') expect(await savedOffset()).toBeLessThan(item.end);
  }
  expect(await savedOffset()).toBe(4);
});
