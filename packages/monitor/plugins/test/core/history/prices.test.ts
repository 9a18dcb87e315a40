import '@aepkit/testkit/home-guard';

import { calcPrice } from '@pydantic/genai-prices';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { PRICE_SETTINGS } from '../../../src/core/history/own-prices.js';
import { createPrices } from '../../../src/core/history/prices.js';

const listPrices = await createPrices()();
const estimateCost = (usage: Parameters<typeof listPrices>[0]) => listPrices(usage)?.usd;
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

/** 100,000 tokens of input. Ten times their cost is the price of a million. */
const REQUEST = { time: Date.UTC(2026, 8, 1), inputTokens: 100_000, outputTokens: 0 };

it.each([
  ['anthropic/claude-sonnet-4.5', 3],
  ['vertex_ai/claude-sonnet-4-5@20250929', 3],
  ['bedrock/eu.anthropic.claude-sonnet-4-5-20250929-v1:0', 3.3],
  ['databricks-claude-sonnet-4-5', 3],
  ['anthropic--claude-4.5-sonnet', 3],
  ['claude-4.5-haiku-thinking', 1],
  ['claude-opus-4.8-fast', 10],
  ['azure/gpt-5.4', 2.5],
  ['openai/gpt-5.4-mini', 0.75],
  ['gpt-5-codex-high', 1.25],
  ['openrouter/google/gemini-2.5-pro', 1.25],
  ['models/gemini-2.5-pro', 1.25],
  ['moonshotai/kimi-k2', 0.57],
  ['qwen/qwen3-coder:free', 0],
])('the model that a gateway calls %s costs %d dollars', (model, price) => {
  expect(estimateCost({ ...REQUEST, model })).toBeCloseTo(price / 10, 9);
});

it.each([
  ['claude-opus-4-6', 'fast', 30],
  ['claude-opus-4-8', 'fast', 10],
  ['gpt-5.4', 'priority', 5],
  ['gpt-5.5', 'priority', 12.5],
  ['gpt-5.5', 'flex', 2.5],
  ['gpt-5.5', 'unheard-of', 5],
])('%s in the tier %s costs %d dollars', (model, tier, price) => {
  expect(estimateCost({ ...REQUEST, model, tier })).toBeCloseTo(price / 10, 9);
});

it.each([
  ['claude-opus-9-1', 'claude-opus-5-5'],
  ['us.anthropic.claude-haiku-9-20290101-v1:0', 'claude-haiku-5-5'],
  ['claude-9.5-sonnet-thinking', 'claude-sonnet-5-5'],
  ['claude-opus-9[1m]', 'claude-opus-5-5'],
  ['gpt-9.3-astra', 'gpt-6-astra'],
  ['openai/gpt-9.2-sol-high', 'gpt-6.1-sol'],
  ['gpt-9-mini', 'gpt-5.4-mini'],
  ['gemini-9-flash-lite-preview-09-2029', 'gemini-3.5-flash-lite'],
  ['grok-9', 'grok-4.7'],
  ['kimi-k9', 'kimi-k3'],
  ['deepseek-v9-pro', 'deepseek-v4-pro'],
  ['glm-9', 'GLM-5.3'],
])('the new model %s is priced like %s, and marked', (model, relative) => {
  const listed = listPrices({ ...REQUEST, model: relative });
  expect(listed).toEqual({ usd: expect.any(Number) as number });
  expect(listPrices({ ...REQUEST, model })).toEqual({ ...listed, pricedLike: relative });
});

it("an own price is no guess, and a model of no known family doesn't get one", async () => {
  const estimate = await createPrices(['claude-opus-9 input=10 output=10'])();
  expect(estimate({ ...REQUEST, model: 'claude-opus-9' })).toEqual({ usd: 1 });
  expect(estimate({ ...REQUEST, model: 'claude-unheard-5' })).toBeUndefined();
  expect(estimate({ ...REQUEST, model: 'acme-9' })).toBeUndefined();
  expect(estimate({ ...REQUEST, model: 'ollama/gpt-oss-900b' })).toBeUndefined();
});

it('own prices replace list prices, and the first entry about a model counts', async () => {
  const estimate = await createPrices([
    'Acme-Large input=4 output=20 cache-read=0.5',
    'acme-* input=1 output=1',
    'gpt-5.4 input=0 output=0',
    'shop-deployment like=gpt-5.5',
  ])();
  const cached = { ...REQUEST, cacheReadTokens: 50_000, outputTokens: 1000 };
  expect(estimate({ ...cached, model: 'acme-large' })?.usd).toBeCloseTo(0.2 + 0.025 + 0.02, 9);
  expect(estimate({ ...REQUEST, model: 'ACME-small' })?.usd).toBeCloseTo(0.1, 9);
  expect(estimate({ ...REQUEST, model: 'gpt-5.4' })?.usd).toBe(0);
  expect(estimate({ ...REQUEST, model: 'gpt-5.4-mini' })?.usd).toBeCloseTo(0.075, 9);
  expect(estimate({ ...REQUEST, model: 'shop-deployment', tier: 'priority' })?.usd).toBeCloseTo(
    1.25,
    9,
  );
});

it.each([
  'acme',
  'acme input=3',
  'acme input=-3 output=1',
  'acme input=3 output=1 like=x',
  'acme in=1',
])('the setting of prices rejects the entry %j', (entry) => {
  expect(PRICE_SETTINGS.prices.isValid([entry])).toBe(false);
});

it.each([
  ['claude-opus-5-6', 4 + 20],
  ['claude-sonnet-5-6', 2 + 10],
])("the price of %s, an agent's default model, is no guess", (model, usd) => {
  expect(listPrices({ model, time: TIME, inputTokens: 1e6, outputTokens: 1e6 })).toEqual({ usd });
});
