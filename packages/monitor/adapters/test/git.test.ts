import { expect, it } from 'vitest';

import { transcript as codex } from '../src/codex/transcript.js';
import { transcript as copilot } from '../src/copilot-cli/transcript.js';
import type { TranscriptFormat } from '../src/kit/index.js';
import { transcript as qwen } from '../src/qwen-code/transcript.js';

const at = (second: number): string => `2026-10-01T10:00:0${second}.000Z`;

/** Returns the data of the Events about Git that some lines give. */
function readGit(format: TranscriptFormat, lines: readonly object[]): unknown[] {
  const reader = format.createReader();
  return [...lines.flatMap((line) => reader.read(JSON.stringify(line)) ?? []), ...reader.end()]
    .flatMap(({ events = [] }) => events)
    .filter(({ type = '' }) => /\.session\.(?:project|branch)$/.test(type))
    .map(({ data }) => data);
}

it('a transcript of Codex gives its remote, without the password', () => {
  const git = { branch: 'tax', repository_url: 'https://kim:hunter2@git.example/acme/shop.git' };
  const lines = [
    { type: 'session_meta', payload: { id: 's1', cwd: '/shop', git } },
    { type: 'event_msg', payload: { type: 'user_message', message: 'Add the tax' } },
  ].map((line) => ({ timestamp: at(1), ...line }));
  expect(readGit(codex, lines)).toEqual([{ remote: 'git.example/acme/shop' }, { branch: 'tax' }]);
});

it('a transcript of Copilot CLI gives its repository and branch', () => {
  const context = { cwd: '/shop', branch: 'tax', repository: 'acme/shop' };
  const data = { sessionId: 's1', startTime: at(1), context };
  expect(readGit(copilot, [{ type: 'session.start', id: 'a', timestamp: at(1), data }])).toEqual([
    { remote: 'acme/shop' },
    { branch: 'tax' },
  ]);
});

it('a transcript of Qwen Code gives each switch of the branch', () => {
  const lines = ['main', 'main', '', 'tax'].map((gitBranch, index) => ({
    type: 'user',
    sessionId: 's1',
    uuid: `u${index}`,
    timestamp: at(index),
    gitBranch,
    message: { parts: [{ text: 'Add the tax' }] },
  }));
  expect(readGit(qwen, lines)).toEqual([{ branch: 'main' }, { branch: 'tax' }]);
});
