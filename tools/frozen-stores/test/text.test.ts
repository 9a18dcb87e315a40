// People write these files themselves, so they're frozen as text rather than by the script.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { parseTokenFile } from '@aepkit/access';
import { COLLECTOR } from '@aepkit/collector/internal';
import { loadConfiguration } from '@aepkit/endpoint/internal';
import { MONITOR } from '@aepkit/monitor-plugins/monitor';
import { RELAY } from '@aepkit/relay/internal';
import { tempDir } from '@aepkit/testkit';
import { parse } from 'smol-toml';
import { expect, it } from 'vitest';

import { findFrozen } from './support.ts';

const SERVERS = [
  ['collector', COLLECTOR],
  ['relay', RELAY],
  ['monitor', MONITOR],
] as const;

const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');

it.each(findFrozen('tokens'))('reads the token file of %s', (_, folder) => {
  expect(parseTokenFile(read(folder, 'tokens'))).toEqual(JSON.parse(read(folder, 'expected.json')));
});

it.each(findFrozen('settings'))('reads the settings files of %s', async (_, folder) => {
  await using dir = await tempDir();
  expect.assertions(readdirSync(folder).length);
  for (const [name, server] of SERVERS) {
    for (const file of readdirSync(folder).filter((each) => each.startsWith(name))) {
      const text = read(folder, file);
      writeFileSync(dir.file(file), text, { mode: 0o600 });
      const { values } = await loadConfiguration({
        ...server,
        sources: { config: dir.file(file) },
      });
      expect(values, file).toMatchObject(parse(text));
    }
  }
});
