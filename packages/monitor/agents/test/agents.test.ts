import '@aepkit/testkit/home-guard';

import { readFileSync } from 'node:fs';

import { expect, it } from 'vitest';

import { AGENTS } from '../src/index.js';
import { eventsOf } from './example.js';

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');

it('AGENTS lists each adapter under the name that it gives its Events', async () => {
  for (const [name, load] of AGENTS) expect((await load()).adapter.agent).toBe(name);
});

it('the README shows programs that run here', async () => {
  const readme = read('../README.md');
  expect(readme).toContain(
    read('./example.ts').replace("'../src/index.js'", "'@aepkit/agents'").trim(),
  );
  expect(readme).toContain(
    read('./connect.ts').replace("'../src/hooks.js'", "'@aepkit/agents/hooks'").trim(),
  );
  expect(readme.replaceAll(/^ +/gm, '')).toContain(
    read('./new-agent.ts').split('\n\n').at(-1)?.trim().replaceAll(/^ +/gm, ''),
  );
  const [event] = await eventsOf('codex', { session_id: 's', hook_event_name: 'SessionStart' });
  expect(JSON.parse(event ?? '')).toMatchObject({ agent: 'codex', type: 'session.started' });
  await expect(eventsOf('constructor', {})).rejects.toThrow(
    'known are claude-code, codex, gemini-cli',
  );
});
