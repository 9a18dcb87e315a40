import type { TerminalInput } from '@aepkit/adapters/kit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it } from 'vitest';

import { Typist } from '../../../src/live/replies/typing.js';
import type { SessionPane } from '../../../src/live/terminal/index.js';
import { parseLines } from '../../../src/live/terminal/screen.js';
import { fakePane } from '../fakes.js';

const DIALOG = 'dialog';
/** The fake screen is one line, with the text of the input. */
const INPUT: TerminalInput = {
  read({ lines }) {
    const text = lines.flatMap((cells) => cells.map(({ char }) => char)).join('');
    return text === DIALOG ? undefined : text;
  },
  clearKeys: ['C-c'],
  commands: /^!/,
  maxPasteChars: 8,
};

/** An agent that takes pastes and keys. `sent` has each of them, with pastes in brackets. */
function createAgent() {
  const clock = fakeClock();
  const agent = {
    screen: '',
    cursor: 0,
    terminal: fakePane().terminal,
    state: 'idle' as ReturnType<SessionPane['readState']>,
    isGone: false,
    isBroken: false,
    acceptsKeys: true,
    sent: [] as string[],
    beforeInput: (): unknown => undefined,
    onPaste: (text: string): unknown => (agent.screen += text),
    onEnter: (): unknown => Object.assign(agent, { screen: '', state: 'active' }),
    onClear: (): unknown => (agent.screen = ''),
  };
  const send = (cursor: string, parts: readonly string[], react: () => unknown) => {
    agent.beforeInput();
    if (cursor !== String(agent.cursor)) return Promise.resolve(false);
    agent.sent.push(...parts);
    react();
    return Promise.resolve(true);
  };
  const pane = fakePane({
    read() {
      if (agent.isBroken) return Promise.reject(new Error('no server'));
      const lines = parseLines(agent.screen);
      return Promise.resolve({ lines, cursorLine: 0, cursor: String(agent.cursor) });
    },
    paste(pieces, { cursor }) {
      const parts = pieces.map((piece) => `[${piece}]`);
      return send(cursor, parts, () => agent.onPaste(pieces.join('')));
    },
    submit: ({ cursor }) => send(cursor, ['Enter'], agent.onEnter),
    press: async (keys) => void (await send(String(agent.cursor), keys, agent.onClear)),
    acceptsKeys: () => Promise.resolve(agent.acceptsKeys),
    readState: () => agent.state,
  });
  const typist = new Typist(() =>
    Promise.resolve(agent.isGone ? undefined : { ...pane, terminal: agent.terminal }),
  );
  return {
    agent,
    findObstacle: (isWorking = false, restored?: string) =>
      typist.findObstacle(INPUT, { isWorking, restored }),
    async type(text: string, restored?: string) {
      const result = typist.type(text, INPUT, restored).catch(() => 'unknown');
      await clock.advance(60_000);
      return await result;
    },
  };
}

type Agent = ReturnType<typeof createAgent>['agent'];

it('a reply is pasted in pieces, with a space at its end, and then submitted', async () => {
  const { agent, type } = createAgent();
  expect(await type('Go on\nnow')).toBe(true);
  expect(agent.sent).toEqual(['[Go o]', '[n\n]', '[now ]', 'Enter']);
});

it('a reply of very many pieces is one paste', async () => {
  const { agent, type } = createAgent();
  const text = 'x'.repeat(500);
  await type(text);
  expect(agent.sent).toEqual([`[${text} ]`, 'Enter']);
});

it.for<[string, Partial<Agent>, string]>([
  ['is gone', { isGone: true }, 'no-way'],
  ['has a draft', { screen: 'half' }, 'draft'],
  ['shows a dialog', { screen: DIALOG }, 'no-input'],
  ['shows an agent at work', { state: 'active' }, 'no-input'],
  ['may show another session', { state: undefined }, 'no-input'],
  ["can't be read", { isBroken: true }, 'no-input'],
])('nothing is typed into a terminal that %s', async ([, change, obstacle]) => {
  const { agent, type, findObstacle } = createAgent();
  Object.assign(agent, change);
  expect([await findObstacle(), await type('Go'), agent.sent]).toEqual([obstacle, false, []]);
});

it("while the agent works, its input doesn't matter yet", async () => {
  const { agent, findObstacle } = createAgent();
  Object.assign(agent, { screen: DIALOG, state: 'active' });
  expect(await findObstacle(true)).toBeUndefined();
});

it('nothing is typed if a person types at the same moment', async () => {
  const { agent, type } = createAgent();
  agent.beforeInput = () => agent.cursor++;
  expect([await type('Go'), agent.sent]).toEqual([false, []]);
});

it('Enter waits until the agent has taken all of the paste', async () => {
  const { agent, type } = createAgent();
  const submitted: string[] = [];
  agent.onPaste = (text) => {
    for (const end of [1, 2, 3]) setTimeout(() => (agent.screen = text.slice(0, end)), end * 90);
  };
  agent.onEnter = () => {
    submitted.push(agent.screen);
    agent.screen = '';
  };
  await type('Go!');
  expect(submitted).toEqual(['Go!']);
});

it.for<[string, Partial<Agent>]>([
  ['a dialog opens', { screen: DIALOG }],
  ['a turn starts', { screen: 'Go', state: 'active' }],
  ['the pane shows another session', { screen: 'Go', state: undefined }],
])("if %s after the paste, the reply isn't sent, and the next replaces it", async ([, change]) => {
  const { agent, type, findObstacle } = createAgent();
  const { onPaste } = agent;
  agent.onPaste = () => Object.assign(agent, change);
  expect([await type('Go'), agent.sent]).toEqual([false, ['[Go ]']]);

  Object.assign(agent, { screen: 'Go', state: 'idle', sent: [], onPaste });
  expect(await findObstacle()).toBeUndefined();
  expect([await type('No'), agent.sent]).toEqual([true, ['C-c', '[No ]', 'Enter']]);
});

it.for([
  ['Go on with the tests, please', 'Go on with the tests, please, and', 'draft'],
  ['Go on with the tests, please', 'please', 'draft'],
  ['Go on with the tests, please', '[Pasted text #1 +9 lines]', 'draft'],
  ['Go on with the tests, please', 'on with the tests,\n  please', undefined],
  ['x'.repeat(500), '[Pasted text #1]', undefined],
] as const)('after an unsent %j, the obstacle for the input %j is %s', async (row) => {
  const [text, screen, obstacle] = row;
  const { agent, type, findObstacle } = createAgent();
  agent.onPaste = () => (agent.screen = DIALOG);
  await type(text);
  agent.screen = screen;
  expect(await findObstacle()).toBe(obstacle);
});

it('a person who keeps typing after the paste gets no Enter, and keeps their text', async () => {
  const { agent, type } = createAgent();
  agent.onPaste = () => {
    agent.screen = 'Go and';
    agent.beforeInput = () => agent.cursor++;
  };
  expect([await type('Go'), agent.sent, agent.screen]).toEqual([false, ['[Go ]'], 'Go and']);
});

it("a reply that Enter doesn't submit is removed, and isn't sent", async () => {
  const { agent, type } = createAgent();
  agent.onEnter = () => undefined;
  expect([await type('Go'), agent.sent]).toEqual([false, ['[Go ]', 'Enter', 'C-c']]);
});

it.for<[string, Partial<Agent>]>([
  ['is frozen', { onClear: () => undefined }],
  ['shares its keys with other panes', { acceptsKeys: false }],
])('the outcome is unknown if an agent ignores Enter, and %s', async ([, change]) => {
  const { agent, type } = createAgent();
  Object.assign(agent, { onEnter: () => undefined }, change);
  expect(await type('Go')).toBe('unknown');
  expect(agent.sent.includes('C-c')).toBe(agent.acceptsKeys);
});

it("a draft in the session's other pane is never submitted in place of a reply", async () => {
  const { agent, type } = createAgent();
  const other = { screen: 'My draft', terminal: { ...agent.terminal, pane: '%2' } };
  agent.onPaste = () => Object.assign(agent, other);
  expect([await type('Go'), agent.sent]).toEqual([false, ['[Go ]']]);
});

it.for([
  ['Delete the orders\n  of last year', true],
  ['Delete the orders of last year, too', false],
  ['the orders of last year', false],
  ['[Pasted text #1]', false],
] as const)('a reply replaces %j as the prompt that a stop restored: %s', async (row) => {
  const [screen, isReplaced] = row;
  const restored = 'Delete the orders of last year';
  const { agent, type, findObstacle } = createAgent();
  agent.screen = screen;
  expect(await findObstacle(false, restored)).toBe(isReplaced ? undefined : 'draft');
  expect(await type('Go', restored)).toBe(isReplaced);
  expect(agent.sent).toEqual(isReplaced ? ['C-c', '[Go ]', 'Enter'] : []);
});

it.for([
  ['Fix [Pasted text #12 +4\n lines]', undefined],
  ['Fix [Pasted text #12 +5 lines]', 'draft'],
  ['Fix [Pasted text #12 +4 lines] now', 'draft'],
] as const)('after a stop has restored a paste, %j is the obstacle %s', async (row) => {
  const { agent, findObstacle } = createAgent();
  agent.screen = row[0];
  expect(await findObstacle(false, 'Fix \n\n[Pasted text #1 +4 lines]\n')).toBe(row[1]);
});
