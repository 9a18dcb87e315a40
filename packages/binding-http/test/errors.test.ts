import { describe, expect, it } from 'vitest';

import {
  DiscoverError,
  type DiscoverErrorCode,
  HttpEmitError,
  type HttpEmitErrorCode,
} from '../src/client.js';

/** This does not compile if a code is added or removed. */
const EMIT: Readonly<Record<HttpEmitErrorCode, true>> = {
  'invalid-event': true,
  unauthorized: true,
  forbidden: true,
  'too-large': true,
  'unsupported-media-type': true,
  'unsupported-version': true,
  rejected: true,
  'unexpected-answer': true,
  overloaded: true,
  unavailable: true,
  network: true,
  aborted: true,
  'queue-full': true,
};
const DISCOVER: Readonly<Record<DiscoverErrorCode, true>> = {
  network: true,
  unauthorized: true,
  unavailable: true,
  'not-found': true,
  'invalid-document': true,
  aborted: true,
};

describe('the errors', () => {
  it('HttpEmitError and DiscoverError have name, code and details', () => {
    for (const code of Object.keys(EMIT) as HttpEmitErrorCode[]) {
      expect(new HttpEmitError(code, 'says', { status: 400, cause: 1 })).toMatchObject({
        name: 'HttpEmitError',
        code,
        message: 'says',
        status: 400,
        accepted: 0,
        attempts: 0,
        cause: 1,
      });
    }
    for (const code of Object.keys(DISCOVER) as DiscoverErrorCode[]) {
      expect(new DiscoverError(code, 'says', { status: 404 })).toMatchObject({
        name: 'DiscoverError',
        code,
        status: 404,
      });
    }
  });

  it('errors without a cause have none', () => {
    expect('cause' in new HttpEmitError('aborted', 'x')).toBe(false);
    expect('cause' in new DiscoverError('aborted', 'x')).toBe(false);
  });
});
