import { withoutHanging } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { hostileText, PIECES, redactor } from '../test/hostile.js';

it.each(PIECES)('redaction takes linear time for 1 MB of %j', (piece) => {
  const redacted = withoutHanging(() => redactor.text(hostileText(piece, 1_000_000)));
  expect(redacted.includes('[REDACTED:')).toBe(true);
});
