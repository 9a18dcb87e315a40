import { expect, it } from 'vitest';

import { checkText } from '../../../src/live/replies/text.js';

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
