import { expect, it, onTestFinished, vi } from 'vitest';

import { Matcher } from '../../../src/live/launch/matcher.js';
import * as terminals from '../../../src/live/terminal/private-terminal.js';
import { fakeLiveSessions, fakePane } from '../fakes.js';

it.for([
  ['plain', 1],
  ['a|b;', 0],
] as const)('the session id %s is passed to tmux %d times', async ([session, count]) => {
  const name = { agent: 'claude-code', session };
  const terminal = { ...name, socket: 'socket', pane: fakePane() };
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(terminals, 'listPrivateTerminals').mockResolvedValue([terminal as never]);
  const recordSession = vi.spyOn(terminals, 'recordSession').mockResolvedValue();
  const sessions = fakeLiveSessions();
  const matcher = new Matcher({ data: '', sessions, onFirstSession: vi.fn() });
  sessions.set(name);
  await matcher.poll();
  expect(recordSession).toHaveBeenCalledTimes(count);
});
