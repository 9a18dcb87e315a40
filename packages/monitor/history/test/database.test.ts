import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { type Database, openWriter, withDatabase } from '../src/database.js';

it("every connection that writes flushes a Mac's drive too", async () => {
  await using dir = await tempDir();
  const path = dir.file('history.db');
  const readSetting = (db: Database) => db.value('PRAGMA fullfsync');
  using full = openWriter({ path, synchronous: 'FULL' });
  // Either of the others can checkpoint the commits of the first.
  using normal = openWriter({ path });
  const settings = [readSetting(full), readSetting(normal), withDatabase(path, readSetting)];
  expect(settings).toEqual([1, 1, 1]);
});
