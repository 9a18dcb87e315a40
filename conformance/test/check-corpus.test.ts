import { readdirSync, readFileSync } from 'node:fs';

import { describe, expect, it } from 'vitest';

import { AREAS } from '../src/case.js';
import { checkCorpus } from '../src/check-corpus.js';
import { type CorpusFile, readCorpus } from '../src/load-corpus.js';

const tables = new URL('../../spec/clauses/', import.meta.url);
const clauses = new Set(
  readdirSync(tables).flatMap((name) =>
    readFileSync(new URL(name, tables), 'utf8')
      .split('\n')
      .slice(1)
      .flatMap((line) => line.split('\t')[0] ?? [])
      .filter((id) => id !== ''),
  ),
);

// Uses invented ids, because a test title may only name clauses that the test checks.
const known = new Set(['X-036', 'X-037']);
const good = {
  id: 'payload/a-case',
  clauses: ['X-036'],
  title: 'accepts it [X-036]',
  reason: 'because',
  event: {},
  verdict: 'accept',
};

function problemsOf(item: unknown, area: CorpusFile['area'] = 'payload'): readonly string[] {
  return checkCorpus([{ area, path: `${area}/x.json`, cases: [item] }], known).filter(
    (line) => !line.endsWith('has no case'),
  );
}

describe('checkCorpus', () => {
  it('checkCorpus finds no problem in the corpus of this package', () => {
    expect(clauses.size).toBeGreaterThan(500);
    expect(checkCorpus(readCorpus(), clauses)).toEqual([]);
  });

  it('checkCorpus accepts a valid case', () => {
    expect(problemsOf(good)).toEqual([]);
    expect(problemsOf({ ...good, clauses: [], title: 'accepts it' })).toEqual([]);
  });

  it.each<[string, unknown, string]>([
    [
      'an unknown clause',
      { ...good, clauses: ['X-999'], title: 'accepts it [X-999]' },
      'X-999 is not a known clause',
    ],
    [
      'a title without its clauses',
      { ...good, title: 'accepts it' },
      'the title must end with the clauses of the case',
    ],
    [
      'a title with other clauses',
      { ...good, title: 'accepts it [X-037]' },
      'the title must end with the clauses of the case',
    ],
    [
      'a title with more clauses',
      { ...good, title: 'accepts [X-037] it [X-036]' },
      'the title must end with the clauses of the case',
    ],
    ['no reason', { ...good, reason: '' }, 'has no reason'],
    ['an unknown verdict', { ...good, verdict: 'maybe' }, 'verdict has an invalid value'],
    ['no verdict', { ...good, verdict: undefined }, 'verdict has an invalid value'],
    ['an unknown member', { ...good, note: 'x' }, 'note is not a field for this kind of case'],
    ['two inputs', { ...good, text: '{}' }, 'must have exactly one of event, text'],
    ['no input', (({ event: _, ...rest }) => rest)(good), 'must have exactly one of event, text'],
    [
      'an id of another area',
      { ...good, id: 'capture/a-case' },
      'id must be payload/ and lower-case words',
    ],
    ['an id in capitals', { ...good, id: 'payload/A' }, 'id must be payload/ and lower-case words'],
  ])('checkCorpus reports %s', (_, item, problem) => {
    expect(problemsOf(item).map((line) => line.replace(/^[^:]*: /, ''))).toContain(problem);
  });

  it('checkCorpus reports duplicate ids, even in two files, and an area without cases', () => {
    const file = { area: 'payload' as const, path: 'payload/x.json', cases: [good] };
    const problems = checkCorpus([file, { ...file, path: 'payload/y.json' }], known);
    expect(problems[0]).toBe('payload/a-case: duplicate id');
    expect(problems.slice(1)).toEqual(
      AREAS.filter((area) => area !== 'payload').map((area) => `${area}: has no case`),
    );
  });

  it('checkCorpus reports values that are not cases', () => {
    for (const item of [null, [], 'x', 5]) {
      expect(problemsOf(item)).toEqual(['payload/x.json[0]: must be an object']);
    }
  });
});
