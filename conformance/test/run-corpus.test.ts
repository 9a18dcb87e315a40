import { describe, expect, it } from 'vitest';

import { aepkit } from '../src/aepkit.js';
import {
  type CorpusCase,
  type Implementation,
  isUnexpected,
  loadCorpus,
  runCorpus,
} from '../src/index.js';

const base = { clauses: [], title: 'a case', reason: 'because' };
const accept: CorpusCase = {
  area: 'payload',
  case: { ...base, id: 'payload/a', event: { n: 1 }, verdict: 'accept' },
};
const reject: CorpusCase = {
  area: 'payload',
  case: { ...base, id: 'payload/b', text: '{"n":1.0}', verdict: 'reject' },
};
const bytes: CorpusCase = {
  area: 'envelope',
  case: { ...base, id: 'envelope/a', base64: '/w==', verdict: 'reject' },
};

const outcomes = async (
  implementation: Implementation,
  cases: readonly CorpusCase[],
  expectedFailures?: Record<string, string>,
): Promise<readonly string[]> =>
  (await runCorpus({ implementation, cases, ...(expectedFailures && { expectedFailures }) })).map(
    (result) => result.outcome,
  );

describe('runCorpus', () => {
  it('runCorpus passes Events as text and bytes as bytes', async () => {
    const seen: unknown[] = [];
    await runCorpus({
      implementation: {
        name: 'x',
        payload: (event) => {
          seen.push(event);
          return 'accept';
        },
        envelope: (given) => {
          seen.push([...given]);
          return 'reject';
        },
      },
      cases: [accept, reject, bytes],
    });
    expect(seen).toEqual(['{"n":1}', '{"n":1.0}', [255]]);
  });

  it('runCorpus fails a case for a wrong answer, no answer and an exception, and skips areas without a function', async () => {
    expect(await outcomes({ name: 'x', payload: () => 'accept' }, [accept, reject, bytes])).toEqual(
      ['passed', 'failed', 'skipped'],
    );
    expect(await outcomes({ name: 'x', payload: () => undefined as never }, [accept])).toEqual([
      'failed',
    ]);
    const [result] = await runCorpus({
      implementation: { name: 'x', payload: () => Promise.reject(new Error('boom')) },
      cases: [reject],
    });
    expect(result).toMatchObject({
      outcome: 'failed',
      expected: 'reject',
      actual: new Error('boom'),
    });
    expect(isUnexpected(result!)).toBe(true);
  });

  it('runCorpus accepts listed failures, and reports listed cases that pass', async () => {
    const implementation: Implementation = { name: 'x', payload: () => 'accept' };
    expect(await outcomes(implementation, [accept, reject], { 'payload/b': 'known' })).toEqual([
      'passed',
      'expected-failure',
    ]);
    const results = await runCorpus({
      implementation,
      cases: [accept],
      expectedFailures: { 'payload/a': 'gone' },
    });
    expect(results.map((result) => [result.outcome, isUnexpected(result)])).toEqual([
      ['unexpected-pass', true],
    ]);
    await expect(outcomes(implementation, [accept], { 'payload/z': 'typo' })).rejects.toThrow(
      'expected failures that are not in the corpus: payload/z',
    );
  });

  it('runCorpus fails every constant answer in some case of each area', async () => {
    const lazy: Implementation = {
      name: 'lazy',
      envelope: () => 'accept',
      payload: () => 'reject',
      emission: () => 'accept',
      extensions: () => 'accept',
      attrMatch: () => 'match',
      capture: (event) => event,
      redaction: (text) => text,
      stream: () => [],
      digest: () => '0'.repeat(32),
      order: () => 'same',
      sseId: () => null,
      lastEventId: () => null,
    };
    const results = await runCorpus({ implementation: lazy });
    expect(results).toHaveLength(loadCorpus().length);
    const areas = new Set(results.filter(isUnexpected).map((result) => result.area));
    expect(areas.size).toBe(12);
    expect(results.some((result) => result.outcome === 'skipped')).toBe(false);
  });

  it('runCorpus fails a pipeline that leaves a secret, or omits the placeholder', async () => {
    const cases = loadCorpus().filter((each) => each.case.id === 'redaction/token-equals');
    const outcome = (text: string) => outcomes({ name: 'x', redaction: () => text }, cases);
    expect(await outcome('[REDACTED:secret]')).toEqual(['passed']);
    expect(await outcome('[REDACTED:secret] w7Kq2zRm')).toEqual(['failed']);
    expect(await outcome('***')).toEqual(['failed']);
  });

  it('runCorpus compares reduced Events as JSON values unless a case requires the exact text', async () => {
    const capture = (expected: string, verbatim?: true): CorpusCase => ({
      area: 'capture',
      case: {
        ...base,
        id: 'capture/a',
        text: '{"a":1,"b":2}',
        ceiling: 'full',
        expected,
        ...(verbatim && { verbatim }),
      },
    });
    const implementation: Implementation = { name: 'x', capture: () => '{ "b": 2.0, "a": 1 }' };
    expect(await outcomes(implementation, [capture('{"a":1,"b":2}')])).toEqual(['passed']);
    expect(await outcomes(implementation, [capture('{"a":1,"b":2}', true)])).toEqual(['failed']);
    expect(await outcomes(implementation, [capture('{ "b": 2.0, "a": 1 }', true)])).toEqual([
      'passed',
    ]);
  });

  it('runCorpus detects an implementation that serializes Events again instead of keeping their text', async () => {
    const again: Implementation = {
      name: 'again',
      capture: async (event, ceiling) =>
        JSON.stringify(JSON.parse(await aepkit.capture!(event, ceiling))),
    };
    const ids = (await runCorpus({ implementation: again }))
      .filter(isUnexpected)
      .map((result) => result.id);
    expect(ids).toEqual(
      expect.arrayContaining([
        'capture/to-metadata-digits',
        'capture/to-none-digits',
        'capture/unchanged-spelling',
      ]),
    );
  });

  it('runCorpus detects an implementation that prunes payloads but does not degrade them', async () => {
    const prune: Implementation = {
      name: 'prune',
      capture: async (event, ceiling) => {
        const lowered = JSON.parse(await aepkit.capture!(event, ceiling)) as {
          data?: Record<string, unknown>;
        };
        const given = JSON.parse(event) as { data?: Record<string, unknown> };
        for (const name of ['prompt', 'options', 'fields', 'answer']) {
          if (lowered.data !== undefined && name in lowered.data) {
            lowered.data[name] = given.data?.[name];
          }
        }
        return JSON.stringify(lowered);
      },
    };
    const ids = (await runCorpus({ implementation: prune }))
      .filter(isUnexpected)
      .map((result) => result.id);
    expect(ids).toEqual(
      expect.arrayContaining([
        'capture/to-metadata-prompt',
        'capture/to-metadata-fields',
        'capture/to-metadata-attention-answered-values',
      ]),
    );
  });
});
