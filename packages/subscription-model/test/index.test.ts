import { describe, expect, it } from 'vitest';

import * as model from '../src/index.js';

describe('@aepkit/subscription-model', () => {
  it('errors have these codes', () => {
    const filter: Record<model.FilterErrorCode, true> = {
      'invalid-json': true,
      'not-an-object': true,
      'no-criterion': true,
      'invalid-value': true,
      'empty-list': true,
      'invalid-pattern': true,
      'unknown-mode': true,
      'too-deep': true,
      'too-large': true,
      'too-many-values': true,
      'too-many-segments': true,
    };
    const message: Record<model.MessageErrorCode, model.WireErrorCode> = {
      'too-large': 'protocol_error',
      'invalid-json': 'protocol_error',
      'not-an-object': 'invalid_envelope',
      'unsupported-version': 'unsupported_version',
      'missing-field': 'invalid_envelope',
      'invalid-field': 'invalid_envelope',
      'invalid-type': 'invalid_event_type',
    };
    const stream: Record<model.StreamErrorCode, true> = {
      evicted: true,
      'not-appendable': true,
      'reserved-type': true,
    };
    const consumer: Record<model.ConsumerErrorCode, true> = {
      'already-open': true,
      'unknown-subscription': true,
    };
    for (const code of Object.keys(filter) as model.FilterErrorCode[]) {
      expect(new model.FilterError(code, '$.types', 'why')).toMatchObject({
        name: 'FilterError',
        code,
        path: '$.types',
        detail: 'why',
        message: '$.types: why',
      });
    }
    for (const [code, wireCode] of Object.entries(message)) {
      expect(new model.MessageError(code as model.MessageErrorCode, '$', 'why')).toMatchObject({
        name: 'MessageError',
        code,
        wireCode,
        parts: {},
      });
    }
    for (const code of Object.keys(stream) as model.StreamErrorCode[]) {
      expect(new model.StreamError(code, 'why')).toMatchObject({ name: 'StreamError', code });
    }
    for (const code of Object.keys(consumer) as model.ConsumerErrorCode[]) {
      expect(new model.ConsumerError(code, 'why')).toMatchObject({ name: 'ConsumerError', code });
    }
    expect(model.WIRE_ERROR_CODES).toEqual([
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
