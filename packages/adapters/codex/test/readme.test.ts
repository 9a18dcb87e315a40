import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import { parseEvent } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import * as api from '../src/index.js';
import { onHook } from './example.js';

const path = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const read = (name: string): string => readFileSync(path(name), 'utf8');

describe('README', () => {
  it('README starts with the program that runs here', () => {
    expect(read('../README.md')).toContain(
      read('./example.ts').replace("'../src/index.js'", "'@aepkit/adapter-codex'").trim(),
    );
    const [event] = onHook(
      '{"session_id":"s","hook_event_name":"SessionStart","source":"startup"}',
    );
    expect(parseEvent(event ?? '').event.type).toBe('session.started');
  });

  it('README names every mapped hook and each deviation [T-187]', () => {
    for (const name of api.adapter.hooks) expect(read('../README.md')).toContain(`\`${name}\``);
    expect(read('../README.md')).toContain('## Deviations');
  });
});
