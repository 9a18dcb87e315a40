import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

import type { HookSettings } from '@aepkit/adapters/kit';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import {
  addHooks,
  findHooks,
  type HookDefinition,
  readSettingsText,
  removeHooks,
} from '../../src/hook-entries.js';
import { hookStatus, installHooks, uninstallHooks } from '../../src/hooks.js';
import { emptyHome } from '../recorded.js';

const settings: HookSettings = { title: 'Claude Code', file: 'x', timeoutUnitMs: 1000 };
const AEP = '/usr/bin/node /opt/aep.js hook claude-code';
const wanted = (...events: string[]): HookDefinition[] =>
  events.map((event) => ({ event, command: AEP, timeout: 5 }));
const entry = (command = AEP): object => ({ hooks: [{ type: 'command', command, timeout: 5 }] });
const add = (text: string, ...events: string[]): string =>
  addHooks(text, wanted(...events), settings);
const remove = (text: string, original?: string): string =>
  removeHooks(text, 'claude-code', original);

/**
 * Values that `JSON.parse` and `JSON.stringify` would write differently, and strings that look like
 * comments.
 */
const ODD_VALUES = [
  '1.0',
  '1E3',
  '12345678901234567890',
  String.raw`"\u00e4\/\ud83d\ude00"`,
  '"日本語 ✅"',
  '{"a":1,"a":2}',
  '"Read(//**/*.pem)"',
  String.raw`"C:\\x\\"`,
];

/** Writes a value with random white space, comments and trailing commas between its tokens. */
function scribble(
  value: unknown,
  next: () => number,
  style: { unit: string; eol: string; comments: boolean; trailing: boolean; odd: boolean },
  depth = 0,
): string {
  const pick = (share: number): boolean => next() % 100 < share;
  const line = (level: number): string =>
    style.eol + style.unit.repeat(style.odd && pick(20) ? level + 1 : level);
  const comment = (): string => {
    if (!style.comments || !pick(15)) return '';
    return pick(50) ? ' // "hooks": { [' + style.eol : ' /* ,}] */ ';
  };
  if (typeof value === 'number') return ODD_VALUES[next() % ODD_VALUES.length] ?? '';
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const items = Array.isArray(value)
    ? value.map((item) => scribble(item, next, style, depth + 1))
    : Object.entries(value).map(
        ([name, item]) =>
          `${JSON.stringify(name)}${style.odd && pick(20) ? ' ' : ''}: ${scribble(item, next, style, depth + 1)}`,
      );
  const [open, close] = Array.isArray(value) ? ['[', ']'] : ['{', '}'];
  if (items.length === 0) {
    return open + comment() + (style.odd && pick(30) ? line(depth) : '') + close;
  }
  const flat = style.unit === '' || (style.odd && pick(20));
  const space = style.odd ? ' ' : '';
  const gap = (level: number): string => (flat ? space : line(level));
  const body = items
    .map(
      (item, index) =>
        gap(depth + 1) +
        item +
        comment() +
        (index < items.length - 1 || (style.trailing && pick(40)) ? `,${comment()}` : ''),
    )
    .join('');
  return open + comment() + body + gap(depth) + close;
}

const styles = fc.record({
  unit: fc.constantFrom('  ', '    ', '\t', '   ', ''),
  eol: fc.constantFrom('\n', '\r\n'),
  comments: fc.boolean(),
  trailing: fc.boolean(),
  odd: fc.boolean(),
});
const json = fc.jsonValue({ maxDepth: 2 });
const names = fc.constantFrom('PreToolUse', 'Stop', 'SessionStart', 'Other');
const groups = (min: number): fc.Arbitrary<unknown[]> =>
  fc.array(
    fc.record(
      {
        matcher: fc.constantFrom('Bash', '', '*'),
        hooks: fc.array(
          fc.record({
            type: fc.constant('command'),
            command: fc.constantFrom('x', 'echo "}"', 'other hook claude-code', 'aep hook codex'),
          }),
          { maxLength: 2 },
        ),
      },
      { requiredKeys: ['hooks'] },
    ),
    { minLength: min, maxLength: 2 },
  );
const values = (min: number): fc.Arbitrary<object> =>
  fc
    .tuple(
      fc.dictionary(
        fc.string().filter((name) => name !== 'hooks' && name !== '__proto__'),
        json,
        { maxKeys: 3 },
      ),
      fc.option(fc.dictionary(names, groups(min), { minKeys: min, maxKeys: 3 }), {
        nil: undefined,
      }),
      fc.boolean(),
    )
    .map(([rest, hooks, first]) => {
      if (hooks === undefined) return rest;
      return first ? { hooks, ...rest } : { ...rest, hooks };
    })
    .filter((value) => Object.keys(value).length >= min);
const texts = (min: number): fc.Arbitrary<string> =>
  fc
    .tuple(
      values(min),
      styles,
      fc.array(fc.nat(), { minLength: 40, maxLength: 40 }),
      fc.constantFrom('', '\n', '\r\n', '\n\n', ' '),
    )
    .map(([value, style, numbers, end]) => {
      let at = 0;
      return scribble(value, () => numbers[(at += 1) % numbers.length] ?? 0, style) + end;
    });

it('removeHooks takes back addHooks to the byte, in any layout', () => {
  fc.assert(
    fc.property(
      texts(1),
      fc.subarray(['PreToolUse', 'Stop', 'SessionStart', 'Notification', 'SessionEnd'], {
        minLength: 1,
      }),
      (text, events) => {
        const added = add(text, ...events);
        expect(
          findHooks(added, 'claude-code')
            .map(({ event }) => event)
            .sort(),
        ).toEqual(events.toSorted());
        expect(remove(added)).toBe(text);
      },
    ),
    { numRuns: 200 },
  );
});

it('uninstall restores settings of any layout to the byte, and removing the hooks one by one changes no value', async () => {
  await emptyHome();
  const agents = fc.constantFrom('claude-code', 'codex', 'gemini-cli');
  await fc.assert(
    fc.asyncProperty(
      agents,
      fc.constantFrom('', '\ufeff', '\n'),
      texts(0),
      async (agent, start, content) => {
        const text = start + content;
        const { file } = await hookStatus(agent);
        await mkdir(dirname(file), { recursive: true });
        await writeFile(file, text);
        // The generated file may already have a hook of ours for this agent.
        const original = findHooks(text, agent).length === 0 ? text : removeHooks(text, agent);
        const { after = '' } = await installHooks(agent, {
          program: import.meta.filename,
          events: ['SessionStart', 'SessionEnd'],
        });
        expect(findHooks(after, agent)).toHaveLength(2);
        expect(readSettingsText(removeHooks(after, agent, original))).toEqual(
          readSettingsText(original),
        );
        await uninstallHooks(agent);
        expect(await readFile(file, 'utf8')).toBe(original);
      },
    ),
    { numRuns: 40 },
  );
});

it.each([
  [
    'two spaces',
    '{\n  "model": "x"\n}\n',
    '{\n  "model": "x",\n  "hooks": {\n    "Stop": [\n      {\n        "hooks": [\n          {\n            "type": "command",\n',
  ],
  [
    'tabs and CRLF',
    '{\r\n\t"model": "x"\r\n}',
    '{\r\n\t"model": "x",\r\n\t"hooks": {\r\n\t\t"Stop": [\r\n',
  ],
  [
    'one line',
    '{ "model": "x" }',
    '{ "model": "x", "hooks": { "Stop": [ { "hooks": [ { "type": "command", ',
  ],
  [
    'a comment at the end',
    '{\n  "model": "x" // mine\n}',
    '{\n  "model": "x", // mine\n  "hooks": {\n',
  ],
  ['a comma at the end', '{\n  "model": "x",\n}', '{\n  "model": "x",\n  "hooks": {\n'],
  ['nothing', '', '{\n  "hooks": {\n    "Stop": [\n'],
  ['an empty object', '{}', '{\n  "hooks": {\n    "Stop": [\n'],
])('addHooks keeps the layout of the file: %s', (_name, text, start) => {
  expect(add(text, 'Stop').slice(0, start.length)).toBe(start);
});

it('addHooks adds after the hooks of others', () => {
  const added = add(JSON.stringify({ hooks: { Stop: [entry('mine')] } }, null, 2), 'Stop');
  expect(JSON.parse(added)).toEqual({ hooks: { Stop: [entry('mine'), entry()] } });
});

it('removeHooks removes ours from a group that others share, and from the middle', () => {
  const [mine, ours] = [
    { type: 'command', command: 'mine' },
    { type: 'command', command: AEP },
  ];
  const text = JSON.stringify(
    {
      hooks: {
        Stop: [entry(), { matcher: 'x', hooks: [mine, ours, mine] }, entry()],
        PreToolUse: [entry()],
      },
      z: 1,
    },
    null,
    4,
  );
  expect(remove(text)).toBe(
    JSON.stringify({ hooks: { Stop: [{ matcher: 'x', hooks: [mine, mine] }] }, z: 1 }, null, 4),
  );
});

it('removeHooks keeps a list that was empty before the installation', () => {
  const before = '{"hooks":{"Stop":[]}}';
  const changed = add(before, 'Stop', 'PreToolUse').replace('{', '{"new":1,');
  expect(remove(changed, before)).toBe('{"new":1,"hooks":{"Stop":[]}}');
  expect(remove(changed)).toBe('{"new":1}');
});

it('removeHooks puts no code into a line comment', () => {
  expect(remove(`{"hooks":{"Stop":[ // mine\n${JSON.stringify(entry())}, {"hooks":[]}]}}`)).toBe(
    '{"hooks":{"Stop":[ // mine\n {"hooks":[]}]}}',
  );
});

it('removeHooks keeps the hooks of other tools, and ours for another agent', () => {
  const text = JSON.stringify({
    hooks: {
      Stop: [
        'other hook claude-code',
        'aep hook codex',
        'echo aep hook claude-code; x',
        'aep hooks claude-code',
      ].map((command) => entry(command)),
    },
  });
  expect(findHooks(text, 'claude-code')).toEqual([]);
  expect(remove(text)).toBe(text);
});

it.each([
  ['{', 'is not valid JSON'],
  ['{"a":1,,}', 'is not valid JSON'],
  ['{} {}', 'is not valid JSON'],
  ['[]', 'is not a JSON object'],
  ['null', 'is not a JSON object'],
  ['{"hooks":[]}', 'is not an object'],
  ['{"hooks":null}', 'is not an object'],
  ['{"hooks":{"Stop":{}}}', 'is not a list'],
  ['{"hooks":{},"hooks":{}}', 'twice'],
  ['{"hooks":{"Stop":[],"Stop":[]}}', 'twice'],
  ['['.repeat(100_000), 'nested too deeply'],
  ['{\r\n  "a": 1\r\n  "b": 2\r\n}', 'CommaExpected at line 3, column 3'],
])('addHooks rejects %.40j', (text, reason) => {
  expect(() => add(text, 'Stop')).toThrow(
    expect.objectContaining({
      name: 'HookError',
      code: 'invalid-settings',
      message: expect.stringContaining(reason) as string,
    }) as Error,
  );
});
