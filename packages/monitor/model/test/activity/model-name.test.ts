import { expect, it } from 'vitest';

import { nameModel } from '../../src/activity/index.js';

it.each([
  ['claude-sonnet-4-5-20250929', 'Sonnet 4.5'],
  ['us.anthropic.claude-sonnet-4-5-20250929-v1:0', 'Sonnet 4.5'],
  ['anthropic/claude-opus-4.8-fast', 'Opus 4.8 Fast'],
  ['claude-opus-5-5[1m]', 'Opus 5.5'],
  ['claude-3-5-haiku-latest', 'Haiku 3.5'],
  ['gpt-5.1-codex-mini', 'GPT-5.1 Codex Mini'],
  ['gpt-4o', 'GPT-4o'],
  ['gemini-2.5-flash', 'Gemini 2.5 Flash'],
  ['kimi-k2.5', 'Kimi K2.5'],
  ['gpt-oss-120b', 'gpt-oss-120b'],
  ['ollama/qwen3:8b', 'ollama/qwen3:8b'],
])('the model %s is called %s', (id, name) => {
  expect(nameModel(id)).toBe(name);
});
