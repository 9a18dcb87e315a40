import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { createPatch, structuredPatch } from 'diff';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import type { FileDiff, Hunk } from '../../../src/activity/index.js';
import {
  combineDiffs,
  type DiffText,
  findFileDiffs,
  groupByFile,
} from '../../../src/activity/index.js';
import {
  compareFiles,
  moveFile,
  parseUnifiedDiff,
  toStoredResult,
  wholeFile,
  withDiffs,
} from '../../../src/activity/stored-edits.js';

/** A replacement of text. `all` replaces every occurrence. */
interface Replacement {
  readonly from: string;
  readonly to: string;
  readonly all: boolean;
}

const lf = (text: string): string => text.replaceAll('\r\n', '\n');
const unified = (before: string, after: string, context = 3): DiffText =>
  parseUnifiedDiff(createPatch('a', before, after, '', '', { context }));
const changed = (before: string, after: string, context?: number): FileDiff => ({
  path: 'a',
  change: 'modified',
  ...unified(before, after, context),
});
const numbered = (count: number): string =>
  Array.from({ length: count }, (_, index) => `line ${index + 1}\n`).join('');

/** Returns the diffs of a call as a reader of its stored Events gets them. */
function store(tool: string, input: JsonObject, result: JsonValue): readonly FileDiff[] {
  return findFileDiffs(tool, {}, toStoredResult(tool, { input, result, hasFailed: false }));
}

/** The ways in which agents report a replacement. */
const REPORTS = {
  unified: (before: string, after: string) =>
    store('edit', {}, withDiffs('', [changed(before, after, 1)])),
  claude(before: string, after: string, { from, to, all }: Replacement) {
    const spaced = (text: string) => lf(text).replace(/^\t+/gm, (tabs) => '  '.repeat(tabs.length));
    const { hunks } = structuredPatch('', '', spaced(before), spaced(after), '', '', {
      context: 3,
    });
    const strings = { oldString: lf(from), newString: lf(to), replaceAll: all };
    const patch = hunks.map((hunk) => ({ ...hunk }));
    const result = { ...strings, originalFile: lf(before), structuredPatch: patch };
    return store('Edit', { file_path: 'a' }, result);
  },
  input: (_before: string, _after: string, { from, to, all }: Replacement) =>
    store('Edit', { path: 'a', old_string: from, new_string: to, replace_all: all }, 'Done'),
};

/** Applies hunks at exactly their line numbers. Throws if a line isn't as they say. */
function apply(file: string, hunks: readonly Hunk[]): string {
  const old = lf(file).match(/[^\n]*\n|[^\n]+/g) ?? [];
  const result: string[] = [];
  let next = 0;
  for (const { oldStart, newStart, lines } of hunks) {
    while (next < (oldStart ?? 1) - 1) result.push(old[next++] ?? 'beyond the end');
    if (newStart !== null) expect(result.length).toBe(newStart - 1);
    for (const [index, line] of lines.entries()) {
      const text = line.slice(1) + (lines[index + 1]?.startsWith('\\') === true ? '' : '\n');
      if (/^[- ]/.test(line)) expect(old[next++]).toBe(text);
      if (/^[+ ]/.test(line)) result.push(text);
    }
  }
  return [...result, ...old.slice(next)].join('');
}

const LINE = fc.constantFrom('', '}', 'a', 'b', 'a b', '\ta', '\t\tc', '-- x', '+', '$&', '@@ x');
const FILE = fc
  .tuple(fc.array(LINE, { minLength: 1, maxLength: 40, size: 'max' }), fc.boolean())
  .map(([lines, hasEnd]) => `start\n${lines.join('\n')}${hasEnd ? '\n' : ''}`);
const STEP = fc.record({
  at: fc.nat(),
  length: fc.integer({ min: 1, max: 12 }),
  to: fc.array(LINE, { maxLength: 4 }).map((lines) => `${lines.join('\n')}z`),
  all: fc.boolean(),
  report: fc.constantFrom('unified', 'claude', 'input'),
});

/** Edits a file step by step. Returns its content at the end, and the diffs of the steps. */
function edit(
  start: string,
  steps: readonly (typeof STEP extends fc.Arbitrary<infer Step> ? Step : never)[],
  ending = '\n',
) {
  let file = start;
  const diffs = steps.flatMap(({ at, length, to, all, report }) => {
    const before = file;
    const from = before.slice(at % before.length).slice(0, length);
    // Agents refuse a text that isn't unique.
    const isUnique = before.indexOf(from) === before.lastIndexOf(from);
    if (from === to || !(all || isUnique)) return [];
    file = before.split(from).join(to);
    const [old, now] = [before.replaceAll('\n', ending), file.replaceAll('\n', ending)];
    return REPORTS[report](old, now, { from, to, all });
  });
  return { file, diffs };
}

it('the net diff of numbered edits turns the first content into the last', () => {
  const step = STEP.filter(({ report }) => report !== 'input');
  const steps = fc.array(step, { minLength: 2, maxLength: 8 });
  fc.assert(
    fc.property(FILE, steps, fc.constantFrom('\n', '\r\n'), (start, list, ending) => {
      const { file, diffs } = edit(start, list, ending);
      fc.pre(diffs.length > 0);
      const net = combineDiffs(diffs);
      // A text that an edit has added may look like one that has moved.
      fc.pre(net !== undefined);
      expect(apply(start, net.hunks)).toBe(file);
    }),
    { numRuns: 200 },
  );
});

it('edits of any form combine in a file that the agent has created', () => {
  fc.assert(
    fc.property(FILE, fc.array(STEP, { maxLength: 8 }), (start, steps) => {
      const { file, diffs } = edit(start, steps);
      const net = combineDiffs([wholeFile('a', 'added', start), ...diffs]);
      expect(net?.form).toBe('exact');
      expect(apply('', net?.hunks ?? [])).toBe(file);
    }),
    { numRuns: 300 },
  );
});

it('edits that cancel out leave no hunk', () => {
  fc.assert(
    fc.property(FILE, FILE, (before, after) => {
      const net = combineDiffs([changed(before, after), changed(after, before)]);
      expect(net?.hunks ?? []).toEqual([]);
    }),
  );
  const [before, after] = [numbered(20), numbered(20).replace('line 9', 'nine')];
  expect(combineDiffs([changed(before, after), changed(after, before)])?.hunks).toEqual([]);
});

it('a deletion that lists its lines shows the file as it was before all edits', () => {
  fc.assert(
    fc.property(FILE, FILE, fc.option(FILE), (first, second, third) => {
      const again = third === null ? [] : [wholeFile('a', 'added', third)];
      const net = combineDiffs([
        changed(first, second),
        wholeFile('a', 'deleted', second),
        ...again,
      ]);
      fc.pre(net !== undefined);
      expect(net.form).toBe('exact');
      expect(apply(first, net.hunks)).toBe(third ?? '');
    }),
  );
});

it('edits far apart and edits of the same line give the hunks of one diff', () => {
  const steps = [
    ['line 30\n', 'x\ny\n'],
    ['line 3\n', ''],
    ['x\n', 'thirty\n'],
  ] as const;
  let file = numbered(50);
  const diffs = steps.map(([from, to]) => changed(file, (file = file.replace(from, to))));
  expect(combineDiffs(diffs)).toEqual(unified(numbered(50), file));
});

it("if the file's length is reported, lines that someone else adds between edits are noticed", () => {
  const place = fc.integer({ min: 1, max: 40 });
  fc.assert(
    fc.property(place, place, (theirs, ours) => {
      const replace = (file: string, from: string, to: string) =>
        REPORTS.claude(file, file.replace(from, to), { from, to, all: false });
      const first = replace(numbered(41), 'line 41', 'last');
      const outside = numbered(41)
        .replace('line 41', 'last')
        .replace(`line ${theirs}\n`, '$&more\n');
      expect(
        combineDiffs([...first, ...replace(outside, `line ${ours}\n`, 'x\n')]),
      ).toBeUndefined();
    }),
  );
});

const START = numbered(40);
const FIRST = START.replace('line 10\n', 'ten\n');
const REPLACE = { path: 'a', old_string: 'line 20', new_string: '20' };

it.each<[string, readonly FileDiff[]]>([
  ['a formatter has changed its context', [changed(FIRST.replace('ten', 'ten;'), FIRST)]],
  [
    'it changes an added line that has moved far',
    [changed(numbered(20) + FIRST, numbered(20) + FIRST.replace('ten', '10'))],
  ],
  ['it has no line numbers', store('Edit', REPLACE, '')],
  ['its lines are not reported', [{ path: 'a', change: 'modified', form: 'unlisted', hunks: [] }]],
  ['its diff was cut', [{ ...changed(FIRST, START), form: 'cut' }]],
  [
    'its line number is absurd',
    [{ ...changed('a\n', 'b\n'), hunks: [{ oldStart: 1e9, newStart: 1e9, lines: ['-a', '+b'] }] }],
  ],
])('a second edit is not combined if %s', (_why, second) => {
  expect(combineDiffs([changed(START, FIRST), ...second])).toBeUndefined();
});

it('a text or a patch is placed only where it matches exactly once', () => {
  const created = wholeFile('a', 'added', 'one\n  two\nthree\nthree\n');
  const patch = (lines: string) =>
    store('apply_patch', { command: `*** Begin Patch\n*** Update File: a\n${lines}` }, '');
  const after = (diffs: readonly FileDiff[]) => combineDiffs([created, ...diffs])?.hunks[0]?.lines;

  expect(after(patch('-one\n-  two\n+1'))).toEqual(['+1', '+three', '+three']);
  for (const lines of ['-three\n+3', '-two\n+2', '+four']) {
    expect(after(patch(lines))).toBeUndefined();
  }
  expect(after(store('Edit', { ...REPLACE, old_string: 'three' }, ''))).toBeUndefined();
});

it('changes that redaction or line endings hide never cancel out', () => {
  const secret = (sign: string) => `${sign}key = [REDACTED:secret]`;
  const at = (start: number, ...lines: string[]): FileDiff => ({
    ...changed('', ''),
    hunks: [{ oldStart: start, newStart: start, lines }],
  });
  const linesOf = (...diffs: FileDiff[]) => combineDiffs(diffs)?.hunks[0]?.lines;

  expect(linesOf(at(1, secret('-'), '+x'), at(1, '-x', secret('+')))).toEqual(
    ['-', '+'].map(secret),
  );
  expect(linesOf(changed('a\r\n', 'a\n'), at(9, '-b', '+c'))).toEqual(['-a', '+a']);
});

it('an overwritten file has its last content, and no claim about its old one', () => {
  const write = store('Write', { path: 'a', content: 'line 20\n' }, 'Wrote 8 bytes');
  expect(combineDiffs([changed(START, FIRST), ...write, ...store('Edit', REPLACE, '')])).toEqual({
    form: 'write',
    hunks: compareFiles('', '20\n'),
  });
});

it('a diff without its indentation gets it back from lines that are known', () => {
  const dedented: FileDiff = { ...changed('a\n\nb\n', 'a\n\n\tc\n'), form: 'dedented' };
  expect(combineDiffs([wholeFile('a', 'added', '\ta\n\n\tb\n'), dedented])).toEqual({
    form: 'exact',
    hunks: compareFiles('', '\ta\n\n\t\tc\n'),
  });
  const back: FileDiff = { ...changed('a\n\n\tc\n', 'a\n\nd\n'), form: 'dedented' };
  expect(combineDiffs([dedented, back])?.form).toBe('dedented');
});

it('files that are created, moved, changed and deleted end up as their net changes say', () => {
  const path = fc.constantFrom('a', 'b', 'c', 'd');
  const action = fc.constantFrom('write', 'move', 'delete');
  const steps = fc.array(fc.tuple(action, path, path, FILE), { maxLength: 10 });
  fc.assert(
    fc.property(steps, (list) => {
      const start = new Map(['a', 'b'].map((name) => [name, `${name}\n`]));
      const files = new Map(start);
      const diffs = list.flatMap(([kind, from, to, text]): FileDiff[] => {
        const old = files.get(from);
        files.delete(from);
        if (kind === 'delete') return old === undefined ? [] : [wholeFile(from, 'deleted', old)];
        const isMove = kind === 'move' && old !== undefined && !files.has(to) && from !== to;
        files.set(isMove ? to : from, text);
        if (old === undefined) return [wholeFile(from, 'added', text)];
        return isMove
          ? moveFile(from, to, unified(old, text))
          : [{ ...changed(old, text), path: from }];
      });

      const histories = groupByFile(
        diffs.map((diff) => ({ ...diff, movedFrom: diff.from ?? null })),
      );
      expect(new Set(histories.map((file) => file.path)).size).toBe(histories.length);
      const result = new Map(start);
      for (const { oldPath } of histories) result.delete(oldPath ?? '');
      for (const { path: name, oldPath, change, edits, isMixed } of histories) {
        const net = isMixed ? undefined : combineDiffs(edits);
        const before = change === 'added' ? '' : start.get(oldPath ?? name);
        const after = net && apply(before ?? 'missing', net.hunks);
        if (change === 'deleted') result.delete(name);
        else result.set(name, after ?? files.get(name) ?? 'missing');
      }
      expect(result).toEqual(files);
    }),
    { numRuns: 500 },
  );
});

it('a chain of moves is one rename, and a file that comes and goes is left out', () => {
  const moved = (from: string, to: string) => moveFile(from, to, { form: 'exact', hunks: [] });
  const diffs = [
    ...[...moved('a', 'b'), ...moved('b', 'c')],
    ...[wholeFile('x', 'added', 'x'), ...moved('x', 'y'), wholeFile('y', 'deleted', 'x')],
  ];
  expect(
    groupByFile(diffs.map((diff) => ({ ...diff, movedFrom: diff.from ?? null }))),
  ).toMatchObject([{ path: 'c', oldPath: 'a', change: 'renamed' }]);
});

it("edits are only combined if the file's length hasn't changed between them", () => {
  const original = numbered(30);
  const edited = original.replace('line 2\n', 'two\n');
  const first = { ...changed(original, edited), linesBefore: 30 };
  const second = changed(edited, edited.replace('line 20\n', 'twenty\n'));
  const combine = (linesBefore: number) => combineDiffs([first, { ...second, linesBefore }]);

  expect(combine(30)?.hunks).toHaveLength(2);
  expect([combine(29), combine(31)]).toEqual([undefined, undefined]);
});
