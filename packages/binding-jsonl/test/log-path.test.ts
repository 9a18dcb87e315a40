import { join, sep } from 'node:path';

import { describe, expect, it } from 'vitest';

import { AGENT_LOG_NAME, encodeName, LOG_EXTENSION, logPath } from '../src/file-names.js';

describe('logPath', () => {
  it('logPath returns a folder per agent and a file per session [B-015]', () => {
    expect(logPath('/r', { agent: 'claude', session: 's1' })).toBe(join('/r/claude/s1.jsonl'));
  });

  it('logPath uses a file name for Events without a session that no session can have', () => {
    expect(logPath('/r', { agent: 'claude' })).toBe(join('/r/claude/%agent.jsonl'));
    expect(encodeName('%agent') + LOG_EXTENSION).not.toBe(AGENT_LOG_NAME);
    expect(logPath('/r', { agent: 'claude', session: '%agent' })).toBe(
      join('/r/claude/%25agent.jsonl'),
    );
  });

  it('logPath stays below the root for any agent and session [B-207]', () => {
    const hostile = [
      '../../../../outside/pwned',
      '..',
      '.',
      '/etc',
      'a/b',
      'CON',
      'x\u0000y',
      'a'.repeat(5_000),
      '\\\\host\\share',
      'c:',
    ];
    const paths = hostile.flatMap((agent) =>
      hostile.map((session) => logPath('/r', { agent, session }).replaceAll(sep, '/')),
    );
    expect(new Set(paths).size).toBe(hostile.length ** 2);
    for (const path of paths) expect(path).toMatch(/^\/r\/[^/\0\\]+\/[^/\0\\]+\.jsonl$/);
    for (const path of paths) {
      for (const part of path.split('/').slice(2)) expect(part.length).toBeLessThanOrEqual(200);
    }
  });
});
