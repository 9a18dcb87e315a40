import type { Startup } from '@aepkit/adapters/kit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished, vi } from 'vitest';

import { checkPrompt, typePrompt } from '../../../src/live/launch/first-prompt.js';
import type { SessionPane } from '../../../src/live/terminal/pane.js';
import * as terminals from '../../../src/live/terminal/private-terminal.js';
import { fakePane } from '../fakes.js';

const startup = { input: { read: () => '', commands: /^exit$/ } } as unknown as Startup;

/** Stands in for tmux, with a pane that refuses every paste. Returns the texts that it was sent. */
function fakeTerminal(members: Partial<SessionPane> = {}): readonly string[] {
  const pasted: string[] = [];
  const pane = fakePane({
    paste(pieces) {
      pasted.push(pieces.join(''));
      return Promise.resolve(false);
    },
    ...members,
  });
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(terminals, 'readPrivateTerminal').mockResolvedValue({ pane } as never);
  vi.spyOn(terminals, 'recordTyping').mockResolvedValue();
  return pasted;
}

it('a first prompt waits for the input to stay empty, and is tried three times', async () => {
  const clock = fakeClock();
  const pasted = fakeTerminal();
  const { signal } = new AbortController();
  const outcome = typePrompt('socket', startup, { prompt: 'Hi', signal });
  await clock.advance(1000);
  expect(pasted).toEqual([]);
  await clock.advance(10_000);
  expect(pasted).toEqual(['Hi ', 'Hi ', 'Hi ']);
  expect(await outcome).toBe(false);
});

it('a first prompt is given up once the person types a command', async () => {
  const clock = fakeClock();
  const pasted = fakeTerminal();
  const read = vi.fn(() => '').mockReturnValueOnce('/resume');
  const input = { ...startup.input, read, commands: /^\// };
  const { signal } = new AbortController();
  const outcome = typePrompt('socket', { ...startup, input }, { prompt: 'Hi', signal });
  await clock.advance(10_000);
  expect(await outcome).toBe(false);
  expect(pasted).toEqual([]);
});

it.for([
  ['timeout', 'rejected'],
  ['failed', false],
] as const)(
  "if reading the screen ends with %s, the prompt's outcome is %s",
  async ([code, expected]) => {
    const clock = fakeClock();
    fakeTerminal({ read: vi.fn().mockRejectedValue({ code }) });
    const { signal } = new AbortController();
    const outcome = typePrompt('socket', startup, { prompt: 'Hi', signal }).catch(() => 'rejected');
    await clock.advance(1000);
    expect(await outcome).toBe(expected);
  },
);

it.for(['!id', '@~/.ssh/id_rsa', '$skill', '& go', '\n !id', 'exit', '\u200b!id', 'Hi\r!id', ''])(
  "%j isn't accepted as a first prompt",
  (prompt) => expect(() => checkPrompt(prompt, startup)).toThrow(/prompt|command/),
);
