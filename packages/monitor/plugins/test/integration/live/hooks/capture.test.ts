import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { fakeService } from '@aepkit/endpoint/testing';
import { createId } from '@aepkit/envelope';
import { tempDir, watchLogger } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { PROGRAM } from '../../../../src/live/index.js';
import { type Live, startLive } from '../../../live/support.js';

/** Returns the Event that a new session stores for a prompt. */
async function storePrompt(live: Live, prompt: string, headers: Record<string, string> = {}) {
  const call = { session_id: createId(), hook_event_name: 'UserPromptSubmit', prompt };
  await live.post('claude-code', call, { headers });
  return live.events.find(({ session }) => session === call.session_id);
}

const commandSettings = ({ data }: Live): string => join(data, 'hook', 'settings.json');
const readCommandSettings = async (live: Live): Promise<unknown> =>
  JSON.parse(await readFile(commandSettings(live), 'utf8'));

it.for([{ 'capture-category': ['tool=all'] }, { hold: ['soon'] }])(
  'a monitor with %j does not start',
  async (settings) => {
    await expect(startLive(settings)).rejects.toMatchObject({ code: 'config-unreadable' });
  },
);

it('a variable in redact-env that is not set is reported', async () => {
  const { logger, messages } = watchLogger();
  await using _ = await startLive({ 'redact-env': ['AEPKIT_NOT_SET', 'PATH'] }, { logger });
  expect(JSON.stringify(messages)).toMatch(/item 1 of redact-env/);
  expect(messages).toHaveLength(1);
});

it('a hook call can lower its capture level, but never raise it', async () => {
  await using live = await startLive({ capture: 'full' });
  const prompt = 'AKIAIOSFODNN7EXAMPLE and words';
  expect(await storePrompt(live, prompt)).toMatchObject({ capture: 'full', data: { prompt } });
  const levels = { redacted: 'redacted', metadata: 'metadata', none: 'none', nonsense: 'none' };
  for (const [asked, capture] of Object.entries(levels)) {
    const event = await storePrompt(live, prompt, { 'aep-capture': asked });
    expect([event?.capture, JSON.stringify(event).includes('AKIA')]).toEqual([capture, false]);
  }
  await live.configure({ capture: 'metadata' });
  expect((await storePrompt(live, prompt, { 'aep-capture': 'full' }))?.capture).toBe('metadata');
});

it("hook calls lose the user's own secrets, also after either kind of setting is reloaded", async () => {
  await using live = await startLive({ capture: 'redacted', 'redact-prefix': ['acme_'] });
  const prompt = 'use acme_4f9a8b7c6d5e4f3a2b1c or shop_4f9a8b7c6d5e4f3a2b1c';
  const stored = async () => (await storePrompt(live, prompt))?.data?.prompt;

  expect(await stored()).toBe('use [REDACTED:secret] or shop_4f9a8b7c6d5e4f3a2b1c');
  await live.configure({ 'redact-prefix': ['acme_', 'shop_'] });
  expect(await stored()).toBe('use [REDACTED:secret] or [REDACTED:secret]');
  await live.configure({ 'capture-category': ['tool=metadata'] });
  expect(await stored()).toBe('use [REDACTED:secret] or [REDACTED:secret]');
});

it('hook calls lose the matches of redact-pattern, and hook commands learn the patterns', async () => {
  const patterns = ['EMP-[0-9]{4,6}', 'blue horse'];
  await using live = await startLive({ capture: 'redacted', 'redact-pattern': patterns });
  const event = await storePrompt(live, 'ask EMP-12345');
  expect(event?.data?.prompt).toBe('ask [REDACTED:secret]');
  expect(await readCommandSettings(live)).toMatchObject({
    env: { AEP_REDACT_PATTERN: patterns.join('\n') },
  });
});

it('hook commands learn the capture level, and how to start aepkit only with autostart', async () => {
  const program = fakeService(PROGRAM, { startCommand: () => Promise.resolve(['aep'] as const) });
  await using live = await startLive({ capture: 'metadata' }, { before: [program] });
  expect(await readCommandSettings(live)).toEqual({
    env: expect.objectContaining({ AEP_CAPTURE: 'metadata' }),
  });
  await live.configure({ capture: 'none', autostart: true });
  expect(await readCommandSettings(live)).toMatchObject({
    env: { AEP_CAPTURE: 'none' },
    start: ['aep'],
  });
  await live.configure({ autostart: false });
  expect(await readCommandSettings(live)).not.toHaveProperty('start');
});

it('the old capture level stays in force if hook commands cannot be told the new one', async () => {
  await using live = await startLive();
  await rm(commandSettings(live));
  await mkdir(commandSettings(live));
  await expect(live.configure({ capture: 'full' })).rejects.toThrow();
  expect((await storePrompt(live, 'Say hello'))?.capture).toBe('metadata');
});

it("a new line in redact-file applies even if the hook commands' settings cannot be written", async () => {
  await using dir = await tempDir();
  await writeFile(dir.file('secrets'), '');
  await using live = await startLive({ capture: 'redacted', 'redact-file': dir.file('secrets') });
  await rm(commandSettings(live));
  await mkdir(commandSettings(live));
  await writeFile(dir.file('secrets'), 'blue-horse\n');
  await live.configure({});
  expect((await storePrompt(live, 'a blue-horse'))?.data?.prompt).toBe('a [REDACTED:secret]');
});
