import { expect, it } from 'vitest';

import { checkText, isEndOf, isSamePrompt } from '../../../src/live/replies/text.js';

const check = (text: string) => checkText(text, { queued: undefined, commands: /^[!/]/ });

it.each(['\u200b', '\u200d', '\u2060', '\u00ad', '\u202e', '\u3164', '\ufe0f', '\u{e0041}'])(
  'rejects a reply that hides a command behind %j, or has it between its words',
  (invisible) => {
    expect(() => check(`${invisible}!touch owned`)).toThrow('invisible');
    expect(() => check(`Ship ${invisible}it`)).toThrow('invisible');
  },
);

it.each(['👩‍💻 ❤️‍🔥 1️⃣ Ship it', 'می‌خواهم'])('accepts the joiners in %s', (text) => {
  expect(check(text)).toBe(text);
});

it.each(['commit\u200cها را ببین', '`API`\u200cها', '2\u200cتا'])(
  'accepts the non-joiner before the Persian suffix in %s',
  (text) => {
    expect(check(text)).toBe(text);
  },
);

it.each([
  ['ex\u200cit', 'invisible'],
  ['\u200c!ls ها', 'invisible'],
  ['commit\u200b\u200cها', 'invisible'],
  ['commit\u200c\u200cها', 'invisible'],
  ['commit\u200c\u061c', 'invisible'],
  ['!\u200cها; touch owned', 'command'],
])('rejects %j, whose non-joiner could hide something', (text, problem) => {
  expect(() => check(text)).toThrow(problem);
});

it('recognizes a reply whose accents the agent has composed, but not one without them', () => {
  const composed = 'Ouvre résumé.txt';
  const reply = composed.normalize('NFD');
  expect(isSamePrompt(composed, reply)).toBe(true);
  expect(isEndOf(reply, composed)).toBe(true);
  expect(isSamePrompt('Ouvre resume.txt', reply)).toBe(false);
});
