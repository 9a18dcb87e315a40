import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { startCollector } from '../src/index.js';
import { asOwner, readReplay } from './support.js';

it('a collector with invalid capture settings does not start', async () => {
  await using dir = await tempDir();
  await expect(
    startCollector({ port: 0, data: dir.path, 'capture-category': ['tool=all'] }),
  ).rejects.toMatchObject({ name: 'EndpointError', code: 'config-unreadable' });
});

it('capture settings report a variable with a secret that is not set', async () => {
  await using dir = await tempDir();
  const warned: object[] = [];
  const log = {
    info: () => undefined,
    debug: () => undefined,
    error: () => undefined,
    warn: (info: object) => void warned.push(info),
  };
  const collector = await startCollector(
    { port: 0, data: dir.path, spool: 'off', 'redact-env': ['AEPKIT_NOT_SET', 'PATH'] },
    { log },
  );
  await collector.close();
  expect(warned).toEqual([{ variable: 'AEPKIT_NOT_SET' }]);
});

it("hook calls lose the user's own secrets, also after either kind of setting is reloaded", async () => {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const settings = {
    port: 0,
    data: dir.path,
    spool: 'off',
    capture: 'redacted' as const,
    'redact-prefix': ['acme_'],
  };
  const collector = await startCollector(settings);
  onTestFinished(() => collector.close());
  const headers = await asOwner(collector);

  async function storedPrompt(session: string): Promise<string | undefined> {
    const prompt = 'use acme_4f9a8b7c6d5e4f3a2b1c or shop_4f9a8b7c6d5e4f3a2b1c';
    await fetch(`${collector.url}/hooks/claude-code`, {
      method: 'POST',
      headers: { ...headers, 'content-type': 'application/json' },
      body: JSON.stringify({ hook_event_name: 'UserPromptSubmit', session_id: session, prompt }),
    });
    const { data } = await readReplay(collector.url, { from: 'all' }, headers);
    return /use \S+ or [^"]+/.exec(data.filter((line) => line.includes(session)).join())?.[0];
  }
  async function change(changes: object): Promise<void> {
    Object.assign(settings, changes);
    await collector.reload();
  }

  expect(await storedPrompt('first')).toBe('use [REDACTED:secret] or shop_4f9a8b7c6d5e4f3a2b1c');
  await change({ 'redact-prefix': ['acme_', 'shop_'] });
  expect(await storedPrompt('second')).toBe('use [REDACTED:secret] or [REDACTED:secret]');
  await change({ 'capture-category': ['tool=metadata'] });
  expect(await storedPrompt('third')).toBe('use [REDACTED:secret] or [REDACTED:secret]');
});
