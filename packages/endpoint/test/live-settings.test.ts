import '@aepkit/testkit/home-guard';

import { writeFile } from 'node:fs/promises';

import { string } from '@aepkit/config';
import { definePlugin } from '@aepkit/plugin';
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { startPlugins } from '../src/testing.js';

it('a change to the settings file while the endpoint starts is applied', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  await using folder = await tempDir();
  const config = folder.file('config.toml');
  await writeFile(config, 'greeting = "hello"');
  const reloaded = Promise.withResolvers<unknown>();
  const plugin = definePlugin({
    name: 'greeter',
    settings: { greeting: string({ live: true, help: 'What to say.' }) },
    setup: () => ({
      start: () => writeFile(config, 'greeting = "good morning"'),
      reload: ({ greeting }) => reloaded.resolve(greeting),
    }),
  });

  await using _endpoint = await startPlugins([plugin], { sources: { config } });
  vi.advanceTimersByTime(1000);
  expect(await reloaded.promise).toBe('good morning');
});
