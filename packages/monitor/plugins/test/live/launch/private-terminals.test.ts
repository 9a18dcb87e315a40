import type { Startup } from '@aepkit/adapters/kit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished, vi } from 'vitest';

import { checkPrompt, typePrompt } from '../../../src/live/launch/first-prompt.js';
import { Matcher } from '../../../src/live/launch/matcher.js';
import { Typist } from '../../../src/live/replies/typing.js';
import * as terminals from '../../../src/live/terminal/private-terminal.js';
import { fakeLiveSessions, fakePane } from '../fakes.js';

const NAME = { agent: 'claude-code', session: 's' };
const startup = { input: { read: () => '', commands: /^exit$/ } } as unknown as Startup;

/** Stands in for tmux, with one terminal that shows an empty input. */
function fakeTerminal(members: Partial<terminals.PrivateTerminal> = {}) {
  const terminal = {
    ...NAME,
    socket: 'socket',
    pane: fakePane(),
    ...members,
  } as terminals.PrivateTerminal;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(terminals, 'readPrivateTerminal').mockResolvedValue(terminal);
  vi.spyOn(terminals, 'listPrivateTerminals').mockResolvedValue([terminal]);
  vi.spyOn(terminals, 'recordTyping').mockResolvedValue();
  return { recordSession: vi.spyOn(terminals, 'recordSession').mockResolvedValue() };
}

it('a first prompt waits for the input to stay empty, and is tried three times', async () => {
  const clock = fakeClock();
  fakeTerminal();
  const type = vi.spyOn(Typist.prototype, 'type').mockResolvedValue(false);
  const { signal } = new AbortController();
  const outcome = typePrompt('socket', startup, { prompt: 'Hi', signal });
  await clock.advance(1000);
  expect(type).not.toHaveBeenCalled();
  await clock.advance(10_000);
  expect(type).toHaveBeenCalledTimes(3);
  expect(await outcome).toBe(false);
});

it('a first prompt is given up once the person types a command', async () => {
  const clock = fakeClock();
  fakeTerminal();
  const type = vi.spyOn(Typist.prototype, 'type').mockResolvedValue(true);
  const read = vi.fn(() => '').mockReturnValueOnce('/resume');
  const input = { ...startup.input, read, commands: /^\// };
  const { signal } = new AbortController();
  const outcome = typePrompt('socket', { ...startup, input }, { prompt: 'Hi', signal });
  await clock.advance(10_000);
  expect(await outcome).toBe(false);
  expect(type).not.toHaveBeenCalled();
});

it.for([
  ['timeout', 'rejected'],
  ['failed', false],
] as const)(
  "if reading the screen ends with %s, the prompt's outcome is %s",
  async ([code, expected]) => {
    const clock = fakeClock();
    fakeTerminal({ pane: fakePane({ read: vi.fn().mockRejectedValue({ code }) }) });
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

it.for([
  ['plain', 1],
  ['a|b;', 0],
] as const)('the session id %s is passed to tmux %d times', async ([session, count]) => {
  const { recordSession } = fakeTerminal({ session });
  const sessions = fakeLiveSessions();
  const matcher = new Matcher({ data: '', sessions, onFirstSession: vi.fn() });
  sessions.set({ ...NAME, session });
  await matcher.poll();
  expect(recordSession).toHaveBeenCalledTimes(count);
});
