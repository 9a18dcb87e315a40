import type { JsonObject } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import { findSearchText } from '../../src/activity/index.js';
import { writer } from './events.js';

const eventOf = (type: string, data: JsonObject | undefined) =>
  writer()(type, data === undefined ? {} : { data });

describe('findSearchText', () => {
  it.each([
    ['run.started', { prompt: 'Add a test' }, 'prompt', 'Add a test'],
    ['run.started', { trigger: 'user', prompt: 'Notice: pay' }, 'prompt', 'Notice: pay'],
    ['run.started', { trigger: 'agent', prompt: 'Notice: built' }, 'output', 'Notice: built'],
    [
      'tool.completed',
      { result: '\u001b[2mTests \u001b[1;32m12\u001b[39m ok' },
      'output',
      'Tests 12 ok',
    ],
    ['tool.completed', { result: 'sizes[2m] [32m' }, 'output', 'sizes[2m] [32m'],
    ['run.finished', { summary: 'Done' }, 'answer', 'Done'],
    [
      'tool.requested',
      { args_redacted: { file_path: 'a.ts', edits: [{ new: 'x' }], count: 2 } },
      'path',
      'a.ts x 2',
    ],
    ['tool.completed', { result: 'two\n  lines\0here' }, 'output', 'two lines here'],
    ['tool.completed', { result: 'a\tb  c \0d\u00a0e' }, 'output', 'a b c d e'],
    ['tool.failed', { error: { message: 'no rule' } }, 'error', 'no rule'],
    ['x.codex.run.error', { error: { message: 'quota exceeded' } }, 'error', 'quota exceeded'],
    ['attention.requested', { prompt: 'Cafe\u0301?' }, 'request', 'Café?'],
  ] as const)('finds the text of %s', (type, data, place, text) => {
    expect(findSearchText(eventOf(type, data))).toEqual({ place, text });
  });

  it.each([
    ['tool.requested', { args_digest: 'd' }],
    ['tool.requested', { args: {} }],
    ['toString', { prompt: 'a' }],
    ['run.started', undefined],
  ] as const)('returns undefined for %s with %j', (type, data) => {
    expect(findSearchText(eventOf(type, data))).toBeUndefined();
  });

  it.each([
    ['## Plan\n\n- [x] **Fix `cart`** _now_\n> *See* [a](src/a.ts)', 'Plan Fix cart now See a'],
    ['| a | b |\n|---|:-:|\n| 1 | [2](https://x.example) |', ' a · b 1 · 2 (https://x.example) '],
    ['```py\n# keep **this**\n```\n`**kwargs` too', '# keep **this** **kwargs too'],
    ['__init__ has 2*3*4 in src/**/*.ts and a_b_c', '__init__ has 2*3*4 in src/**/*.ts and a_b_c'],
    ['so handlers[name](payload) runs', 'so handlers[name](payload) runs'],
  ])('reads the Markdown %j as %j, but leaves output alone', (markdown, text) => {
    expect(findSearchText(eventOf('run.finished', { summary: markdown }))?.text).toBe(text);
    const output = findSearchText(eventOf('tool.completed', { result: markdown }));
    expect(output?.text).toBe(markdown.replace(/\s+/g, ' '));
  });

  it.each([
    ['run.started', (text: string) => ({ prompt: text })],
    ['x.a.message.submitted', (text: string) => ({ text })],
    ['x.a.tool.status', (text: string) => ({ reason: text })],
    ['attention.answered', (text: string) => ({ answer: { text } })],
  ])("keeps a person's text in %s as typed", (type, toData) => {
    const text = '- handlers[name](payload) takes `a` and *b*';
    expect(findSearchText(eventOf(type, toData(text)))?.text).toBe(text);
  });
});

it('the search text of a stored diff has its path and lines, without the bookkeeping', () => {
  const diff = { path: 'a.ts', change: 'added', form: 'exact', diff: '@@ -0,0 +1,1 @@\n+hello\n' };
  const event = eventOf('tool.completed', { result_redacted: { diffs: [diff] } });
  expect(findSearchText(event)?.text.trim()).toBe('a.ts +hello');
});

it.each([
  ['x.a.message.replied', { kind: 'reasoning', text: 'Hm' }, { place: 'thinking', text: 'Hm' }],
  ['tool.completed', { result: { diffs: 'none' } }, { place: 'output', text: 'none' }],
])('the searchable text of %s with %j is %j', (type, data, found) => {
  expect(findSearchText(eventOf(type, data))).toEqual(found);
});
