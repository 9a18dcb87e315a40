import { readFileSync } from 'node:fs';

import { describe, expect, it } from 'vitest';

import * as envelope from '../src/index.js';
import * as helpers from '../src/internal.js';

describe('the package', () => {
  it('envelope depends on no package of a higher layer [E-117]', () => {
    const manifest = JSON.parse(
      readFileSync(new URL('../package.json', import.meta.url), 'utf8'),
    ) as Record<string, Record<string, unknown>>;
    const ours = Object.keys(manifest.dependencies!).filter((name) => name.startsWith('@aepkit/'));
    expect(ours).toEqual(['@aepkit/utils']);
    expect(manifest.peerDependencies).toBeUndefined();
    expect(manifest.optionalDependencies).toBeUndefined();
  });

  it('envelope exports only its public API from the root', () => {
    expect(Object.keys(envelope).sort()).toEqual([
      'AEP_VERSION',
      'CAPTURES',
      'EnvelopeError',
      'SEVERITIES',
      'captureOf',
      'comparePositions',
      'createId',
      'dedupeKey',
      'digest',
      'eventSchema',
      'isCommand',
      'isEvent',
      'parseEvent',
      'positionOf',
      'sessionKey',
      'sessionView',
      'severityOf',
      'sourceUri',
      'timeMs',
      'validateEvent',
      'wireEvent',
    ]);
  });

  it('envelope exports frozen lists', () => {
    for (const list of [
      envelope.SEVERITIES,
      envelope.CAPTURES,
      helpers.CATEGORIES,
      helpers.CORE_ATTRIBUTES,
      helpers.SUPPORTED_VERSIONS,
      helpers.ENVELOPE_ERROR_CODES,
    ]) {
      expect(Object.isFrozen(list)).toBe(true);
    }
  });
});
