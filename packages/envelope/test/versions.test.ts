import { describe, expect, it } from 'vitest';

import { AEP_VERSION } from '../src/index.js';
import { isSupportedVersion, SUPPORTED_VERSIONS } from '../src/internal.js';

describe('versions', () => {
  it('isSupportedVersion accepts only 0.1', () => {
    expect(AEP_VERSION).toBe('0.1');
    expect(SUPPORTED_VERSIONS).toEqual(['0.1']);
    expect(isSupportedVersion('0.1')).toBe(true);
    for (const text of ['0.2', '0', '1', '', ' 0.1', '0.1.0', 0.1, undefined, null]) {
      expect(isSupportedVersion(text)).toBe(false);
    }
  });
});
