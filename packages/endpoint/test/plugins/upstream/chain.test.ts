import { describe, expect, it } from 'vitest';

import {
  CHAIN_MEMBER,
  chainToJson,
  MAX_CHAIN,
  readChain,
} from '../../../src/plugins/upstream/chain.js';

describe('what an endpoint states of its place in a chain', () => {
  it('readChain returns what chainToJson wrote', () => {
    const chain = { id: 'me', from: ['a', 'b'] };
    expect(readChain({ experimental: { [CHAIN_MEMBER]: chainToJson(chain) } })).toEqual(chain);
    expect(
      readChain(
        JSON.parse(JSON.stringify({ experimental: { [CHAIN_MEMBER]: chainToJson(chain) } })),
      ),
    ).toEqual(chain);
  });

  it.each([
    undefined,
    null,
    7,
    [],
    {},
    { experimental: {} },
    { experimental: null },
    Object.create({ experimental: { [CHAIN_MEMBER]: chainToJson({ id: 'x', from: [] }) } }),
  ])('readChain returns undefined if there is no chain (%#)', (capabilities: unknown) => {
    expect(readChain(capabilities)).toBeUndefined();
  });

  it.each([
    null,
    7,
    {},
    { id: 'x' },
    { id: 7, from: [] },
    { id: '', from: [] },
    { id: 'x', from: 'y' },
    { id: 'x', from: [7] },
    { id: 'x', from: [''] },
    { id: 'x'.repeat(257), from: [] },
    { id: 'x', from: Array.from({ length: MAX_CHAIN + 1 }, (_, n) => `e${n}`) },
  ])('readChain rejects an invalid chain (%#)', (chain) => {
    expect(readChain({ experimental: { [CHAIN_MEMBER]: chain } })).toBe('invalid');
  });
});
