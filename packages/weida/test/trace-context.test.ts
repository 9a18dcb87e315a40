import { decodeHeader } from '@aepkit/weida-codec';
import { describe, expect, it } from 'vitest';

import { traceContext } from '../src/trace-context.js';

describe('trace context', () => {
  const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';

  it('missing and invalid trace contexts are treated alike [W-214, W-215]', () => {
    for (const bad of [
      undefined,
      '',
      'x',
      traceparent.toUpperCase(),
      traceparent.slice(1),
      `${traceparent}-00`,
      `${traceparent}x`,
      'ff-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01',
      '00-00000000000000000000000000000000-b7ad6b7169203331-01',
      '00-0af7651916cd43dd8448eb211c80319c-0000000000000000-01',
    ]) {
      expect(traceContext({ traceparent: bad, tracestate: 'a=1' })).toBeUndefined();
    }
    expect(decodeHeader('DATA', Buffer.from('a1036178', 'hex'))).toEqual({
      kind: 'DATA',
      traceparent: 'x',
    });
  });

  it('trace context is returned unchanged [W-219]', () => {
    expect(traceContext({ traceparent })).toEqual({ traceparent });
    expect(traceContext({ traceparent: `01${traceparent.slice(2)}-extra` })).toEqual({
      traceparent: `01${traceparent.slice(2)}-extra`,
    });
    for (const tracestate of ['', ' a=1 , b=2', 'é', 'not valid at all']) {
      expect(traceContext({ traceparent, tracestate })).toEqual({ traceparent, tracestate });
    }
  });
});
