import { homedir } from 'node:os';

import { expect, it } from 'vitest';

import { aepIn } from './support.js';

const aep = aepIn(homedir());
const NAMED_FILE = 'needs --config or AEP_CONFIG to read a settings file';

async function explain(word: string): Promise<string> {
  return (await aep.call(['help', word])).stdout;
}

it.each([
  ['store-mb', 'collector'],
  ['AEP_STORE_DAYS', 'collector'],
  ['sessions', 'relay'],
])("aep help %s doesn't recommend the monitor's file for a %s", async (word, server) => {
  const text = await explain(word);
  expect(text).toContain(`Setting of the ${server}:`);
  expect(text).toContain(`A ${server} ${NAMED_FILE}`);
  expect(text).not.toContain('config.toml');
});

it("aep help names only the monitor's file for one of its own settings", async () => {
  const text = await explain('keep-days');
  expect(text).toMatch(/Setting of the monitor:[^]*settings file is .*config\.toml/);
  expect(text).not.toContain(NAMED_FILE);
});

it('aep help explains a shared setting once, with its names, its range and both files', async () => {
  const text = await explain('port');
  expect(text.match(/Setting of .*/g)).toEqual(['Setting of the relay, collector and monitor:']);
  expect(text).toMatch(/port = 8787 +--port <n> +AEP_PORT\n.*0 to 65535/);
  expect(text).toMatch(new RegExp(`A relay or collector ${NAMED_FILE}.*\\n.*config\\.toml`));
});
