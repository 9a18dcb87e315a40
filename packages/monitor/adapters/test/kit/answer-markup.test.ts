import { expect, it } from 'vitest';

import { commonSpec, defineAdapter } from '../../src/kit/index.js';

/** Returns a text as it's stored, once as a message and once as the answer of a turn. */
function store(text: string): unknown[] {
  const adapter = defineAdapter(commonSpec('demo')).create({ host: 'box', ceiling: 'full' });
  const send = (hook: string, members: object) =>
    adapter.handle({ session_id: 's', hook_event_name: hook, turn_id: 't', ...members })[0]?.event;
  return [
    send('Message', { id: 'm', text })?.data?.text,
    send('Stop', { last_assistant_message: text })?.data?.summary,
  ];
}

it.each([
  ['Done.\n\n::git-stage{cwd="/srv/shop"}\n::archive{}', 'Done.'],
  ['Done.\n<oai-mem-citation>\nMEMORY.md:1-2\n</oai-mem-citation>', 'Done.'],
  ['<think>\nFirst ```this.\n</think>\n\nDone.', 'Done.'],
  ['<proposed_plan>\n1. Round last.\n</proposed_plan>', '1. Round last.'],
  ['It is 19 %. \uE200cite\uE202turn0search1\uE201', 'It is 19 %.'],
  ['See the rate【F:cart.ts†L3-L4】.', 'See the rate (cart.ts:3).'],
  [
    '::code-comment{title="Rounding" body="It rounds \\"twice\\"." file="cart.ts" start=3}',
    '- Rounding (cart.ts): It rounds "twice".',
  ],
])('an answer is stored without markup for programs: %j', (text, plain) => {
  expect(store(text)).toEqual([plain, plain]);
});

it.each([
  'Write:\n````md\n```\n::git-commit{cwd="."}\n<think>a</think>\n````\n',
  'The app turns `::git-commit{cwd="."}` into a button.',
  '::before{content: ""}',
  '<think> opens a block, which nothing closes here.\nUse std::vector.',
])('an answer about such markup stays as it is: %j', (text) => {
  expect(store(text)).toEqual([text, text]);
});
