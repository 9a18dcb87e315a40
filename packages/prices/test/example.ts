import { loadPrices } from '@aepkit/prices';

const estimateCost = await loadPrices();
const usage = {
  model: 'claude-sonnet-4-5-20250929',
  time: Date.UTC(2026, 0, 31),
  inputTokens: 120_000,
  cacheReadTokens: 100_000,
  outputTokens: 2000,
};
console.log(estimateCost(usage)?.toFixed(2)); // 0.12
console.log(estimateCost({ ...usage, model: 'unheard-of' })); // undefined
