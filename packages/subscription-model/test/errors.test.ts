import { describe, expect, it } from 'vitest';

import { WIRE_ERROR_CODES } from '../src/errors.js';
import * as model from '../src/index.js';

describe('@aepkit/subscription-model', () => {
  it('each code of a MessageError has its code on the wire', () => {
    const message: Record<model.MessageErrorCode, model.WireErrorCode> = {
      'too-large': 'protocol_error',
      'invalid-json': 'protocol_error',
      'not-an-object': 'invalid_envelope',
      'unsupported-version': 'unsupported_version',
      'missing-field': 'invalid_envelope',
      'invalid-field': 'invalid_envelope',
      'invalid-type': 'invalid_event_type',
    };
    for (const [code, wireCode] of Object.entries(message)) {
      expect(new model.MessageError(code as model.MessageErrorCode, '$', 'why')).toMatchObject({
        name: 'MessageError',
        code,
        wireCode,
        parts: {},
      });
    }
  });

  it('the codes on the wire are those of the draft', () => {
    expect(WIRE_ERROR_CODES).toEqual([
      'protocol_error',
      'invalid_envelope',
      'invalid_event_type',
      'unsupported_version',
      'internal_error',
      'session_error',
      'session_timeout',
      'session_closed',
      'unauthorized',
      'subscription_error',
      'subscription_rejected',
      'task_error',
      'task_cancelled',
      'task_timeout',
      'tool_error',
      'tool_timeout',
    ]);
  });
});
