import { calcPrice } from '@pydantic/genai-prices';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { loadPrices } from '../src/prices.js';

const estimateCost = await loadPrices();
const TIME = Date.UTC(2026, 9, 20);
const MODELS = [
  ['claude-sonnet-4-5-20250929', 'anthropic'],
  ['claude-opus-4-5', 'anthropic'],
  ['claude-3-5-haiku-latest', 'anthropic'],
  ['gpt-5.1-codex', 'openai'],
  ['codex-mini-latest', 'openai'],
  ['gemini-2.5-pro', 'google'],
  ['gemini-2.5-flash', 'google'],
  ['us.anthropic.claude-sonnet-4-5-20250929-v1:0', 'aws'],
] as const;

it('costs as much as the price list says for one request, with caches and long requests', () => {
  const count = fc.nat(300_000);
  fc.assert(
    fc.property(
      fc.constantFrom(...MODELS),
      count,
      count,
      count,
      count,
      fc.boolean(),
      ([model, providerId], fresh, read, write, output, isLong) => {
        const tokens = {
          input_tokens: fresh + read + write,
          cache_read_tokens: read,
          cache_write_tokens: write,
          output_tokens: output,
        };
        const hour = isLong && providerId === 'anthropic' ? write : 0;
        const expected = calcPrice({ ...tokens, cache_write_1h_tokens: hour }, model, {
          providerId,
          timestamp: new Date(TIME),
        });
        const usage = {
          model,
          time: TIME,
          requests: 1,
          inputTokens: fresh + read + write,
          outputTokens: output,
          cacheReadTokens: read,
          cacheWriteTokens: write,
          cacheWrite1hTokens: hour,
        };
        expect(estimateCost(usage)).toBeCloseTo(expected?.total_price ?? NaN, 9);
      },
    ),
  );
});

it('does not take many short requests for a long one', () => {
  const usage = { model: 'claude-sonnet-4-5', time: TIME, inputTokens: 1_000_000, outputTokens: 0 };
  expect(estimateCost({ ...usage, requests: 10 })).toBe(3);
  expect(estimateCost(usage)).toBe(3);
  expect(estimateCost({ ...usage, requests: 2 })).toBe(6);
});

it.each(['00:29', '00:30', '16:29', '16:30'])(
  'a model that is cheaper at night has its list price at %s UTC',
  (clock) => {
    const timestamp = new Date(`2025-06-01T${clock}Z`);
    const expected = calcPrice({ input_tokens: 1_000_000 }, 'deepseek-chat', { timestamp });
    expect(
      estimateCost({
        model: 'deepseek-chat',
        time: timestamp.getTime(),
        inputTokens: 1_000_000,
        outputTokens: 0,
      }),
    ).toBeCloseTo(expected?.total_price ?? NaN, 9);
  },
);

it.each([null, '', 'mock-model', '<synthetic>', '__proto__', 'x'.repeat(1000)])(
  'has no price for the model %j',
  (model) => {
    expect(estimateCost({ model, time: TIME, inputTokens: 5, outputTokens: 5 })).toBeUndefined();
  },
);

it('never returns a negative cost, whatever an agent reports', () => {
  expect(
    estimateCost({
      model: 'gpt-5',
      time: TIME,
      inputTokens: 0,
      cacheReadTokens: 1000,
      outputTokens: 0,
    }),
  ).toBeGreaterThan(0);
});
