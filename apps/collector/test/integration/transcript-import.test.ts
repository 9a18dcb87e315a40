import { mkdirSync, writeFileSync } from 'node:fs';

import { proveOwner } from '@aepkit/access/owner-token';
import type { ImportProgress } from '@aepkit/api';
import { ownerTokenFile } from '@aepkit/storage/data-folder';
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { startCollector } from '../../src/index.js';
import { launchCollector } from '../support.js';

vi.setConfig({ testTimeout: 60_000 });
const PATIENT = { timeout: 40_000, interval: 2 };

/** Returns a prompt and its reply of 10 input tokens, as lines of a Claude Code transcript. */
function createTurn(id: number): string {
  const common = { sessionId: 's', cwd: '/code/blog', timestamp: '2026-10-02T10:00:00Z' };
  const reply = {
    id: String(id),
    content: [{ type: 'text', text: 'Done.' }],
    stop_reason: 'end_turn',
    usage: { input_tokens: 10 },
  };
  const lines = [
    { ...common, type: 'user', uuid: `p${id}`, message: { content: 'Hello' } },
    { ...common, type: 'assistant', uuid: `a${id}`, requestId: `a${id}`, message: reply },
  ];
  return lines.map((line) => `${JSON.stringify(line)}\n`).join('');
}

it('an import continues by itself after kill -9 of the collector, and stores nothing twice', async () => {
  await using dir = await tempDir();
  vi.stubEnv('CLAUDE_CONFIG_DIR', dir.path);
  onTestFinished(() => void vi.unstubAllEnvs());
  const turns = Array.from({ length: 300 }, (_, id) => createTurn(id));
  mkdirSync(dir.file('projects', 'blog'), { recursive: true });
  writeFileSync(dir.file('projects', 'blog', 's.jsonl'), turns.join(''));
  const data = dir.file('data');
  const ask = async (path: string, init?: RequestInit) => {
    const { url = '', token = '' } = (await proveOwner(ownerTokenFile(data))) ?? {};
    const response = await fetch(new URL(`api/${path}`, url), {
      ...init,
      headers: { authorization: `Bearer ${token}` },
    });
    return (await response.json()) as { readonly import: ImportProgress };
  };
  const start = { method: 'POST', body: '{"from":["claude-code"]}' };
  const killed = await launchCollector({ data });
  await ask('import', start);
  await expect.poll(async () => (await ask('import')).import.events, PATIENT).toBeGreaterThan(0);
  await killed.process.stop('SIGKILL');
  const collector = await startCollector({ port: 0, data });
  const whole = { sessions: [{ turns: 300, inputTokens: 3000 }] };
  await expect.poll(() => ask('sessions'), { ...PATIENT, interval: 50 }).toMatchObject(whole);
  await collector.close();
});
