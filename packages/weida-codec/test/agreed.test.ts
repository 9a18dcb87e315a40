import { expect, it } from 'vitest';

import {
  type Agreed,
  encodeFrame,
  type GuaranteeSet,
  hello,
  negotiate,
  type WeidaEncodeError,
} from '../src/index.js';

function agreedOn(set: GuaranteeSet): Agreed {
  const outcome = negotiate(hello({ offered: set }), hello({ offered: set }));
  if (!outcome.ok) throw new Error('unreachable');
  return outcome;
}

it('sequence is only written if an order per producer was negotiated [W-220]', () => {
  for (const ordering of [1, 2] as const) {
    expect(
      encodeFrame({ kind: 'DATA', sequence: 1 }, { agreed: agreedOn({ ordering }) }),
    ).toHaveLength(6);
  }
  for (const set of [{}, { ordering: 3 }, { ordering: 4 }] as const) {
    expect(() => encodeFrame({ kind: 'DATA', sequence: 1 }, { agreed: agreedOn(set) })).toThrow(
      expect.objectContaining({
        code: 'forbidden-combination',
        field: 'sequence',
      }) as WeidaEncodeError,
    );
    expect(encodeFrame({ kind: 'DATA', topic: 'a' }, { agreed: agreedOn(set) })).toHaveLength(7);
  }
});

it('achieved 0 is only written with a negotiated acknowledgement [W-231]', () => {
  const zero = { kind: 'DATA', achieved: 0 } as const;
  expect(() => encodeFrame(zero, { agreed: agreedOn({}) })).toThrow(
    expect.objectContaining({
      code: 'forbidden-combination',
      field: 'achieved',
    }) as WeidaEncodeError,
  );
  expect(encodeFrame(zero, { agreed: agreedOn({ acknowledgement: 2 }) })).toHaveLength(6);
  expect(encodeFrame({ kind: 'DATA' }, { agreed: agreedOn({}) })).toHaveLength(4);
});
