import { readFile } from 'node:fs/promises';

import type { Replies, TerminalInput } from '@aepkit/adapter-kit';
import { watchLog } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it, vi } from 'vitest';

import { type Channel, findChannel, type Recipient } from '../../src/replies/channels.js';
import type { SessionPane } from '../../src/terminal/index.js';
import { fakeLiveSessions, fakePane, fakePrograms, freshHome } from '../fakes.js';

const NAME = { agent: 'a', session: 's' };
const NOTE = {} as NonNullable<Replies['note']>;
/** The screen of the fake terminal is just the name of its state. */
const INPUT: TerminalInput = {
  read: ({ lines }) => lines[0]?.map(({ char }) => char).join('') as 'empty',
  commands: /^!/,
  maxPasteChars: 8,
};

/** A pane that takes pastes as tmux does: only if the cursor is where the caller saw it. */
function createTerminal() {
  const buffers = new Map<string, string>();
  const terminal = {
    screen: 'empty',
    cursor: 0,
    state: 'idle' as ReturnType<SessionPane['readState']>,
    isGone: false,
    isBroken: false,
    /** A bracketed paste is in brackets. */
    pasted: [] as string[],
    buffers,
    beforePaste: (): unknown => undefined,
    afterPaste(): unknown {
      return Object.assign(terminal, { screen: 'filled', cursor: 1 });
    },
  };
  const tmux = async (...words: string[]): Promise<string> => {
    if (terminal.isBroken) throw new Error('no server');
    if (words[0] === 'display-message') return `0:${terminal.cursor}\n${terminal.screen}`;
    await terminal.beforePaste();
    const [condition = '', then = '', otherwise = ''] = words.slice(-3);
    const isMet = condition.endsWith(`,0:${terminal.cursor}}`);
    for (const [command, name = ''] of (isMet ? then : otherwise).matchAll(/[^;]*-b (\S+)/g)) {
      const text = buffers.get(name) ?? '';
      if (isMet) terminal.pasted.push(command.includes(' -p ') ? `[${text}]` : text);
      buffers.delete(name);
    }
    if (isMet) terminal.afterPaste();
    return isMet ? 'pasted\n' : '';
  };
  const pane = fakePane({
    tmux,
    loadBuffer: (name, text) => Promise.resolve(buffers.set(name, text)),
    readState: () => terminal.state,
  });
  return { terminal, findTerminal: () => Promise.resolve(terminal.isGone ? undefined : pane) };
}

function createStage(replies: Replies, { isListening = false, name = NAME } = {}) {
  const live = fakeLiveSessions();
  const { plugins } = live;
  const { terminal, findTerminal } = createTerminal();
  const { log, messages } = watchLog();
  const session = live.set(name);
  if (isListening) plugins.listening.add(name.session);
  const find = (state: Partial<Recipient> = {}, kind?: Channel['kind']) => {
    const recipient = { name, replies, isWorking: false, isInterrupted: false, ...state };
    return findChannel({ session, findTerminal, log }, recipient, kind);
  };
  const open = async (...all: Parameters<typeof find>) => (await find(...all)) as Channel;
  return { live, plugins, terminal, messages, find, open };
}

type Terminal = ReturnType<typeof createTerminal>['terminal'];

describe('a plugin', () => {
  it('a plugin that listens gets a prompt, even before the first hook call', async () => {
    const { live, plugins, open } = createStage({ plugin: true }, { isListening: true });
    live.end(NAME);
    const channel = await open();
    expect([channel.kind, await channel.send('Go')]).toEqual(['prompt', true]);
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

describe('a note', () => {
  const replies = { terminal: INPUT, note: NOTE };

  it('a note is offered only if a prompt is impossible, and its hook listens', async () => {
    const { terminal, plugins, find, open } = createStage(replies, { isListening: true });
    expect(await find()).toMatchObject({ kind: 'prompt' });
    terminal.screen = 'filled';
    const channel = await open();
    await channel.send('Go');
    expect([channel.kind, plugins.sent]).toMatchObject(['note', [{ type: 'note', text: 'Go' }]]);
    plugins.listening.clear();
    expect(await find()).toBe('draft');
  });

  it('a queued note never becomes a prompt, nor a prompt a note', async () => {
    const { terminal, find } = createStage(replies, { isListening: true });
    expect(await find({}, 'note')).toMatchObject({ kind: 'note' });
    terminal.isGone = true;
    expect(await find({}, 'prompt')).toBe('no-way');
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
    expect(channel).toMatchObject({ kind: 'prompt', isSlow: true });
    expect(await channel.send('a $(b) c')).toBe(true);
    expect(await readFile(home.file('got'), 'utf8')).toBe('s|a $(b) c|');
  });

  it('a command that fails has not sent the reply, and a killed one may have', async () => {
    await fakePrograms({ 'agent-queue': '[ "$2" = "secret kill" ] && kill -9 $$; exit 1' });
    const { open, messages } = createStage(replies);
    expect(await (await open()).send('secret')).toBe(false);
    await expect((await open()).send('secret kill')).rejects.toThrow(
      /^agent-queue ended with a signal/,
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
    expect(await createStage({ command: () => ['a'] }).find(stopped)).toHaveProperty('kind');
  });
});

describe('a terminal', () => {
  const UNREADY: [string, Partial<Terminal>, string][] = [
    ['is gone', { isGone: true }, 'no-way'],
    ['has a draft', { screen: 'filled' }, 'draft'],
    ['shows a dialog', { screen: 'hidden' }, 'no-input'],
    ['shows an agent at work', { state: 'active' }, 'no-input'],
    ['may show another session', { state: undefined }, 'no-input'],
    ['cannot be read', { isBroken: true }, 'no-input'],
  ];

  /** Opens the channel, changes the terminal, and sends. */
  async function type(text: string, change?: (terminal: Terminal) => unknown) {
    const clock = fakeClock();
    const { terminal, open } = createStage({ terminal: INPUT });
    const channel = await open();
    change?.(terminal);
    const result = channel.send(text).catch(() => 'unknown');
    await clock.advance(60_000);
    return { ...terminal, result: await result, channel };
  }

  it('a reply is pasted in pieces, with a space at its end, and then Enter', async () => {
    const { result, pasted, channel } = await type('Go on\nnow');
    expect(pasted).toEqual(['[Go o]', '[n\n]', '[now ]', '\r']);
    expect([result, channel.commands]).toEqual([true, INPUT.commands]);
  });

  it('a long reply is one paste', async () => {
    const text = 'x'.repeat(500);
    expect((await type(text)).pasted).toEqual([`[${text} ]`, '\r']);
  });

  it.for(UNREADY)('a terminal that %s is no channel', async ([, change, obstacle]) => {
    const { terminal, find } = createStage({ terminal: INPUT });
    Object.assign(terminal, change);
    expect(await find()).toBe(obstacle);
  });

  it('while the agent works, its input line does not matter yet', async () => {
    const { terminal, find } = createStage({ terminal: INPUT });
    Object.assign(terminal, { screen: 'hidden', state: 'active' });
    expect(await find({ isWorking: true })).toMatchObject({ kind: 'prompt' });
  });

  it.for(UNREADY)('nothing is typed if by then the terminal %s', async ([, change]) => {
    const typed = await type('Go', (terminal) => Object.assign(terminal, change));
    expect(typed).toMatchObject({ result: false, pasted: [] });
  });

  it('nothing is typed, or left in tmux, if a person types at the same moment', async () => {
    const typed = await type('Go', (terminal) => (terminal.beforePaste = () => terminal.cursor++));
    expect([typed.result, typed.pasted, typed.buffers.size]).toEqual([false, [], 0]);
  });

  it.for<[string, (terminal: Terminal) => unknown]>([
    ['a dialog opens', (terminal) => (terminal.screen = 'hidden')],
    ['a turn starts', (terminal) => Object.assign(terminal, { screen: 'filled', state: 'active' })],
    [
      'the pane was briefly that of another session',
      (terminal) => {
        Object.assign(terminal, { screen: 'filled', state: undefined });
        setTimeout(() => (terminal.state = 'idle'), 1000);
      },
    ],
    [
      'a person keeps typing',
      (terminal) => {
        terminal.screen = 'filled';
        terminal.beforePaste = () => terminal.cursor++;
      },
    ],
  ])('Enter is not sent if, after the paste, %s', async ([, change]) => {
    const typed = await type('Go', (terminal) => (terminal.afterPaste = () => change(terminal)));
    expect(typed).toMatchObject({ result: 'unknown', pasted: ['[Go ]'] });
  });

  it('Enter waits until the agent has taken all of the paste', async () => {
    const cursors: number[] = [];
    await type('Go', (terminal) => {
      terminal.beforePaste = () => cursors.push(terminal.cursor);
      terminal.afterPaste = vi.fn().mockImplementationOnce(() => {
        terminal.screen = 'filled';
        for (const step of [1, 2, 3]) setTimeout(() => (terminal.cursor = step), step * 100 - 50);
      });
    });
    expect(cursors).toEqual([0, 3]);
  });
});
