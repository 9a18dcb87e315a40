import { readFile } from 'node:fs/promises';

import type { Replies, TerminalInput } from '@aepkit/adapters/kit';
import { identifyProcess } from '@aepkit/agents/process';
import { watchLogger } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { type Channel, findChannel, type Recipient } from '../../../src/live/replies/channels.js';
import { Typist } from '../../../src/live/replies/typing.js';
import { fakeLiveSessions, fakePane, fakePrograms, freshHome } from '../fakes.js';

const NAME = { agent: 'a', session: 's' };
const INPUT: TerminalInput = { read: () => '', clearKeys: [], commands: /^!/, maxPasteChars: 8 };

function createStage(replies: Replies, { isListening = false, name = NAME } = {}) {
  const live = fakeLiveSessions();
  const { plugins } = live;
  const terminal = { isGone: false };
  const pane = fakePane({ readState: () => 'idle' });
  const typist = new Typist(() => Promise.resolve(terminal.isGone ? undefined : pane));
  const { logger, messages } = watchLogger();
  const session = live.set(name);
  if (isListening) plugins.listening.add(name.session);
  const find = (state: Partial<Recipient> = {}) => {
    const recipient = {
      name,
      replies,
      isWorking: false,
      isInterrupted: false,
      wasStopped: false,
      ...state,
    };
    return findChannel({ session, typist, logger }, recipient);
  };
  const open = async (...all: Parameters<typeof find>) => (await find(...all)) as Channel;
  return { live, session, plugins, terminal, typist, messages, find, open };
}

describe('a plugin', () => {
  it('a plugin that listens gets a prompt, even before the first hook call', async () => {
    const { live, plugins, open } = createStage({ plugin: true }, { isListening: true });
    live.end(NAME);
    const channel = await open();
    expect(await channel.send('Go')).toBe(true);
    expect(plugins.sent).toEqual([{ type: 'prompt', text: 'Go', session: 's' }]);
  });

  it('there is no channel unless the plugin listens, and takes prompts', async () => {
    const { live, find } = createStage({ plugin: true });
    expect(await find()).toBe('no-way');
    live.end(NAME);
    expect(await find()).toBe('elsewhere');
    expect(await createStage({}, { isListening: true }).find()).toBe('no-way');
  });
});

describe('a command', () => {
  const replies: Replies = {
    command: (session, text) => ['agent-queue', session, text],
    stallsAfterStop: true,
  };

  it('a command gets the reply as one argument, and runs in the home folder', async () => {
    const home = await freshHome();
    await fakePrograms({ 'agent-queue': 'cat; printf "%s|" "$@" > got' });
    const channel = await createStage(replies).open();
    expect(channel).toMatchObject({ isSlow: true });
    expect(await channel.send('a $(b) c')).toBe(true);
    expect(await readFile(home.file('got'), 'utf8')).toBe('s|a $(b) c|');
  });

  it('a command that fails has not sent the reply, and a killed one may have', async () => {
    await fakePrograms({ 'agent-queue': '[ "$2" = "secret kill" ] && kill -9 $$; exit 1' });
    const { open, messages } = createStage(replies);
    expect(await (await open()).send('secret')).toBe(false);
    await expect((await open()).send('secret kill')).rejects.toThrow(
      /^agent-queue was killed by a signal/,
    );
    expect(messages).toHaveLength(1);
    expect(JSON.stringify(messages)).not.toContain('secret');
  });

  it.for(['--help', 'a b'])('the session id %j never reaches a command', async (session) => {
    expect(await createStage(replies, { name: { ...NAME, session } }).find()).toBe('no-way');
  });

  it('after a stopped turn, only an agent that would stall gets no command', async () => {
    const stopped = { isInterrupted: true };
    expect(await createStage(replies).find(stopped)).toBe('interrupted');
    expect(await createStage({ command: () => ['a'] }).find(stopped)).toHaveProperty('send');
  });
});

it('a terminal is a channel that knows the commands of its agent', async () => {
  const { typist, open } = createStage({ terminal: INPUT });
  const type = vi.spyOn(typist, 'type').mockResolvedValue(true);
  const channel = await open();
  expect([channel.commands, await channel.send('Go')]).toEqual([INPUT.commands, true]);
  expect(type).toHaveBeenCalledWith('Go', INPUT, undefined);
});

it("a restored prompt only gives way to a reply after aepkit's own stop", async () => {
  const { session, find } = createStage({ terminal: { ...INPUT, read: () => 'Build' } });
  Object.assign(session.tracker!, { transcript: { unansweredPrompt: 'Build' } });
  expect(await find({ isInterrupted: true, wasStopped: true })).toHaveProperty('send');
  expect(await find({ isInterrupted: true })).toBe('draft');
});

it.for([
  ['background', 'S', true],
  ['suspended', 'T', false],
  ['no-way', 'S', false],
] as const)('without a pane, the reason can be %s', async ([code, status, isInBackground]) => {
  await fakePrograms({ ps: `echo ${status}` });
  const { live, terminal, find } = createStage({ terminal: INPUT });
  terminal.isGone = true;
  const observe = () => ({ state: 'idle', since: 0, isInBackground }) as const;
  live.set(NAME, { process: identifyProcess(process.pid), observe });
  expect(await find()).toBe(code);
});
