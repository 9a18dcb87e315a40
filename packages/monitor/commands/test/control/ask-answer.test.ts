import type { AepEvent, JsonObject } from '@aepkit/envelope';
import { buildEvent } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { askAnswer, type AskResult } from '../../src/control/ask-answer.js';

const request = (data: JsonObject): AepEvent =>
  buildEvent({
    type: 'attention.requested',
    id: 'r1',
    session: 's',
    data: { kind: 'permission', prompt: 'p', ...data },
  });
const OPTIONS = {
  options: [
    { id: 'allow', label: 'Allow' },
    { id: 'deny', label: 'Deny' },
  ],
};

async function answer(
  data: JsonObject,
  ...lines: string[]
): Promise<{ asked: AskResult; told: string[]; left: number }> {
  const told: string[] = [];
  const asked = await askAnswer(
    { event: request(data) },
    {
      ask(question) {
        told.push(question);
        return Promise.resolve(lines.shift());
      },
      tell: (line) => void told.push(line),
    },
  );
  return { asked, told, left: lines.length };
}

describe('askAnswer', () => {
  it.each([
    [['y'], { option: 'allow' }],
    [['deny'], { option: 'deny' }],
    [['n not on a Friday '], { option: 'deny', text: 'not on a Friday' }],
    [['y not yet', 'n'], { option: 'deny' }],
    [['m', ' use pnpm '], { option: 'deny', text: 'use pnpm' }],
    [['m', '', 'y'], { option: 'allow' }],
    [['', '1', 'a', 'maybe', 'n'], { option: 'deny' }],
  ])('askAnswer reads %j as an option, and returns its id [T-119]', async (lines, expected) => {
    expect((await answer(OPTIONS, ...lines)).asked).toEqual(expected);
  });

  it('askAnswer offers letters for a permission and for a guardrail', async () => {
    expect((await answer(OPTIONS)).told).toEqual([
      'Allow this? [y] allow  [n] deny  [m] deny with a note  [s] skip, then Enter: ',
    ]);
    const options = ['go-on', 'stop'].map((id) => ({ id, label: id }));
    const guardrail = { kind: 'other', brake: { rule: 'turn-cost', usd: 6, next: 10 }, options };
    expect(await answer(guardrail, 'x')).toMatchObject({
      asked: { option: 'stop' },
      told: ['Your answer? [c] continue, up to $10  [x] stop  [s] skip, then Enter: '],
    });
  });

  it('askAnswer shows the id of any other option beside its label, which may mislead', async () => {
    const { told } = await answer({ kind: 'other', options: [{ id: 'allow', label: 'Deny' }] });
    expect(told[0]).toBe('  [1] allow (Deny)');
  });

  it('askAnswer reads a number as a place in the list, not as an id', async () => {
    const options = {
      options: [
        { id: '2', label: 'no' },
        { id: '1', label: 'yes' },
      ],
    };
    expect((await answer(options, '1')).asked).toEqual({ option: '2' });
  });

  it.each([
    [['s'], 'skip'],
    [['q'], 'quit'],
    [[], 'quit'],
    [['allo'], 'quit'],
    [['m'], 'quit'],
  ])('askAnswer does not read %j as an answer', async (lines, type) => {
    expect((await answer(OPTIONS, ...lines)).asked).toEqual(type);
  });

  it('askAnswer accepts text if there are no options, but never as a permission', async () => {
    expect((await answer({ kind: 'input' }, 'blue, please')).asked).toEqual({
      text: 'blue, please',
    });
    expect((await answer({ kind: 'input' }, '', 'x')).asked).toEqual({ text: 'x' });
    const { asked, told } = await answer({}, 'yes', 's');
    expect([asked, told.join('\n')]).toEqual([
      'skip',
      expect.stringContaining("doesn't allow anything"),
    ]);
  });

  it.each([
    ['b', '2'],
    ['2', '2 '],
    ['7', '7'],
  ])('where text is allowed, only a letter is a choice: %j is sent as %j', async (line, count) => {
    const choices = [
      { id: '1', label: '2' },
      { id: '2', label: '20' },
    ];
    const fields = [{ id: 'count', type: 'select', other: true, choices }];
    expect((await answer({ kind: 'form', fields }, 'y', line)).asked).toEqual({
      values: { count },
    });
  });

  it('askAnswer asks again instead of allowing a call that is not shown', async () => {
    const lines = ['y', 'allow', 'n'];
    const told: string[] = [];
    const dialogue = {
      ask(question: string) {
        expect(question).not.toContain('[y]');
        return Promise.resolve(lines.shift());
      },
      tell: (line: string) => void told.push(line),
    };
    expect(await askAnswer({ event: request(OPTIONS), allowProblem: 'hidden' }, dialogue)).toEqual({
      option: 'deny',
    });
    expect(told.slice(-2)).toEqual(['hidden', 'hidden']);
  });

  it('askAnswer asks for each field of a form, and again after an invalid value', async () => {
    const fields = [
      { id: 'name', type: 'string', label: 'Your name', required: true },
      { id: 'age', type: 'number', label: 'Age', min: 0, max: 150 },
      { id: 'sure', type: 'boolean', label: 'Sure?' },
      {
        id: 'one',
        type: 'select',
        label: 'One',
        choices: [
          { id: 'a', label: 'A' },
          { id: 'b', label: 'B' },
        ],
      },
      {
        id: 'many',
        type: 'select',
        label: 'Many',
        multi: true,
        other: true,
        choices: [
          { id: 'a', label: 'A' },
          { id: 'b', label: 'B' },
        ],
      },
      { id: '__proto__', type: 'string', label: 'x' },
    ];
    const { asked, told, left } = await answer(
      { kind: 'form', fields },
      'y',
      '',
      'Jo',
      '200',
      '42',
      'perhaps',
      'n',
      'c',
      '2',
      'a, b, else',
      'z',
    );
    expect(left).toBe(0);
    expect(JSON.stringify(asked)).toBe(
      '{"values":{"name":"Jo","age":42,"sure":false,"one":"b","many":["a","b","else"],"__proto__":"z"}}',
    );
    expect(told).toContain('  This field is required.');
    expect(told.filter((line) => line === "  That isn't a valid answer.")).toHaveLength(3);
  });

  it('askAnswer refuses a number that it would round, also with spaces around it', async () => {
    const data = { kind: 'form', fields: [{ id: 'a', type: 'number', label: 'A' }] };
    const lines = ['1497549923779084301', ' 1497549923779084301 ', ' 9007199254740991 '];
    const { asked, told } = await answer(data, 'y', ...lines);
    expect(asked).toEqual({ values: { a: 9007199254740991 } });
    expect(told.filter((line) => line.includes('too long to send exactly'))).toHaveLength(2);
  });

  it('askAnswer accepts empty optional fields, and lets you skip or quit a form', async () => {
    const data = { kind: 'form', fields: [{ id: 'a', type: 'number', label: 'A' }] };
    expect((await answer(data, 'y', '')).asked).toEqual({ values: {} });
    expect((await answer(data, 's')).asked).toEqual('skip');
    expect((await answer(data, 'q')).asked).toEqual('quit');
    expect((await answer(data, 'y')).asked).toEqual('quit');
  });
});

it('a list of answers with an empty item is asked for again', async () => {
  const fields = [
    {
      id: 'tags',
      label: 'Tags',
      type: 'select',
      multi: true,
      other: true,
      choices: [{ id: 'ui', label: 'UI' }],
    },
  ];
  const { asked } = await answer({ kind: 'form', fields }, 'y', 'db,', 'api');
  expect(asked).toEqual({ values: { tags: ['api'] } });
});
