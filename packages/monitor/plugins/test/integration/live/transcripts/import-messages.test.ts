import { cpSync } from 'node:fs';

import type { ConversationItem, ImportProgress } from '@aepkit/model/api';
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { type Live, startLive } from '../../../live/support.js';
import { findRecordings } from '../../../live/transcripts/transcript-support.js';

const MESSAGE = 'I run the tests.';

async function runImport(live: Live, projects: string): Promise<void> {
  // A new copy counts as a changed file.
  cpSync(findRecordings('claude-code'), projects, { recursive: true });
  await live.call('POST /api/import', { body: { from: ['claude-code'] } });
  const read = () => live.call<{ import?: ImportProgress }>('GET /api/import');
  await expect
    .poll(async () => (await read()).body.import?.state, { timeout: 30_000 })
    .toBe('done');
}

async function readConversation(live: Live): Promise<string[]> {
  const list = await live.call<{ sessions: { sessionId: number }[] }>(
    'GET /api/sessions?prefix=a000',
  );
  const route = `GET /api/sessions/${list.body.sessions[0]?.sessionId}/conversation`;
  const { items } = (await live.call<{ items: ConversationItem[] }>(route)).body;
  return items.map((item) => ('text' in item ? `${item.text}` : item.kind));
}

it('a session that was imported without messages gains them from the next import, once', async () => {
  await using home = await tempDir();
  vi.stubEnv('CLAUDE_CONFIG_DIR', home.path);
  onTestFinished(() => void vi.unstubAllEnvs());
  const projects = home.file('projects');

  await using first = await startLive({ capture: 'redacted' });
  await runImport(first, projects);
  const whole = await readConversation(first);
  expect(whole).toContain(MESSAGE);

  await using second = await startLive({ capture: 'redacted' });
  const events = (await first.stored()).filter(({ session }) => session?.startsWith('a000'));
  await second.emit(events.filter(({ type }) => !type.endsWith('.replied')));
  expect(await readConversation(second)).not.toContain(MESSAGE);

  await runImport(second, projects);
  await runImport(second, projects);
  expect(await readConversation(second)).toEqual(whole);
  const found = await second.call(`GET /api/search?text=${encodeURIComponent(`"${MESSAGE}"`)}`);
  expect(found.body).toMatchObject({ total: { hits: 1 } });
}, 60_000);
