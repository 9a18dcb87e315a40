import { expect, it } from 'vitest';

import {
  type AdapterOptions,
  addedPromptEvent,
  commonSpec,
  defineAdapter,
  promptEvent,
} from '../../src/kit/index.js';

const OPENED = '<ide_opened_file>The file cart.ts is open.</ide_opened_file>';
const NOTICE =
  '<task-notification>\n<task-id>a1</task-id>\n<summary>Agent "Review" finished</summary>\n</task-notification>';

it.each([
  `${OPENED}\nFix the cart.`,
  `${OPENED}\n<ide_selection>a < b</ide_selection>\nFix the cart.`,
  '# Context from my IDE setup:\n\n## Active file: cart.ts\n\n## My request for Codex:\nFix the cart.\n',
])('a prompt leaves out the context that an editor has put before it: %j', (text) => {
  expect(promptEvent(text).data).toEqual({ trigger: 'user', prompt: 'Fix the cart.' });
});

it.each([
  '  indented\n',
  `What does ${OPENED} mean?`,
  `Why do I see ${NOTICE}?`,
  '<ide_selection>without an end',
  '# Context from my IDE setup:\nwithout a request',
  'Explain </system-reminder>',
  'Why is <system-reminder>this</system-reminder>',
])('a prompt stays as it is unless whole context comes before the words: %j', (prompt) => {
  expect(promptEvent(prompt).data).toEqual({ trigger: 'user', prompt });
});

it('the notice of a background task starts a turn of the agent, without markup', () => {
  expect(promptEvent(NOTICE).data).toEqual({
    trigger: 'agent',
    prompt: 'Notice from a background task: Agent "Review" finished',
  });
});

it.each([
  ['<system-reminder>\nYou are in a worktree.\n</system-reminder>\nFix it.', 'Fix it.'],
  ['Fix it.\n\n<environment_details>\nOpen tabs\n</environment_details>\n', 'Fix it.'],
  ['\n# Files mentioned by the user:\n\n## a.png\n\n## My request for Codex:\nFix it.', 'Fix it.'],
  ['Fix @a.ts\n--- Content from referenced files ---\nconst a = 1;', 'Fix @a.ts'],
  ['<skill name="tax" location="/a">\nRound last.\n</skill>\n\nFix it.', '/skill:tax Fix it.'],
  [OPENED, ''],
])('a prompt has only the words of the person: %j', (text, prompt) => {
  expect(promptEvent(text).data).toEqual({ trigger: 'user', prompt });
});

it.each([
  ['<system_reminder>\nSome tools load later.\n</system_reminder>', /^The agent continued/],
  [
    '<system_notification>\nThe build has ended.\n</system_notification>',
    /: The build has ended.$/,
  ],
  ['<subagent_notification>\n{"agent_id":"a"}\n</subagent_notification>', /background task$/],
  ['<teammate-message teammate_id="a" summary="Q &amp; A">{}</teammate-message>', /: Q & A$/],
  [`<system-reminder>Not from the user.</system-reminder>\n${NOTICE}`, /"Review" finished$/],
])('what an agent writes to its own model is a notice, and no prompt: %j', (text, words) => {
  expect(promptEvent(text).data).toEqual({
    trigger: 'agent',
    prompt: expect.stringMatching(words),
  });
});

/** Starts a turn. The returned function sends another prompt in that turn. */
function startTurn(options: Partial<AdapterOptions>) {
  const adapter = defineAdapter(commonSpec('demo')).create({ host: 'box', ...options });
  const submit = (prompt: string) =>
    adapter
      .handle({ session_id: 's1', hook_event_name: 'UserPromptSubmit', turn_id: 't1', prompt })
      .map(({ event }) => event);
  submit('Build the shop');
  return submit;
}

it('a prompt that is typed during a turn is stored once, in that turn', () => {
  const submit = startTurn({ ceiling: 'redacted' });
  expect(submit('Build the shop')).toEqual([]);
  expect(submit('Feed the zebra')).toMatchObject([
    { type: 'x.demo.message.submitted', run: 't1', data: { text: 'Feed the zebra' } },
  ]);
  expect(submit('Feed the zebra')).toEqual([]);
});

it('a prompt that is typed during a turn is redacted', () => {
  const secret = `ghp_${'a1B2'.repeat(9)}`;
  const events = startTurn({ ceiling: 'redacted' })(`Use ${secret}`);
  expect(events).toMatchObject([{ capture: 'redacted' }]);
  expect(JSON.stringify(events)).not.toContain(secret);
});

it('a prompt that is typed during a turn is not stored if prompts are not', () => {
  expect(startTurn({ ceiling: 'metadata' })('Feed the zebra')).toEqual([]);
  expect(startTurn({ ceiling: 'full', ceilings: { run: 'metadata' } })('Feed it')).toEqual([]);
});

it('a notice during a turn is not stored as a prompt', () => {
  expect(startTurn({ ceiling: 'full' })(NOTICE)).toEqual([]);
});

it.each([
  ['\n\n<pasted_content id="2b90">\na\nb\n</pasted_content id="2b90">\n\n Why?', 'a\nb\n\n Why?'],
  ['\n\n<pasted_content id="1">\n    a\n    b\n</pasted_content id="1">\n', '    a\n    b'],
  ['See\n<pasted_content id="1">\na\n</pasted_content id="1">', 'See\na'],
  [' What is <pasted_content id="1">?', ' What is <pasted_content id="1">?'],
])('a prompt loses only the tags around a paste: %j', (text, prompt) => {
  expect(promptEvent(text).data?.prompt).toBe(prompt);
  expect(addedPromptEvent('demo', text).data?.text).toBe(prompt);
});

it.each([
  'Background agent "Audit" was stopped by the user.',
  '2 background agents were stopped by the user: "Audit", "Review".',
])('a notice needs no tag, but a person can still ask about it: %s', (notice) => {
  expect(promptEvent(notice).data?.trigger).toBe('agent');
  for (const prompt of [
    `${notice} Why?`,
    `Explain: ${notice}`,
    `${notice}\n\nThat was me. Please restart only "Audit".`,
    `${notice} Restart "Audit".`,
    `${notice} I doubt that "Lint" was stopped by the user.`,
  ]) {
    expect(promptEvent(prompt).data).toEqual({ trigger: 'user', prompt });
  }
});
