// Runs Kim's turns in this process, without the routes or the scripted model's pauses.
import { tempDir } from '@aepkit/testkit';
import { afterAll, afterEach, beforeEach, expect, it, vi } from 'vitest';

const dir = await tempDir();
vi.stubEnv('DATA', dir.path);
for (const name of ['DATABASE_URL', 'MODEL_URL', 'MODEL_NAME', 'MODEL_API_KEY']) {
  vi.stubEnv(name, '');
}
const { deleteTurns, listTurns, startTurn } = await import('../../turns.js');
const { closeEvents } = await import('../../events.js');
const { db, sql } = await import('../../db.js');
const { model } = await import('../../model.js');

const WORD_MS = 120;
const TOO_LONG = 'Tea. '.repeat(500);
const GREETING = expect.stringMatching(/^assistant: Thanks for writing/);
const PLACEHOLDER = 'assistant: (interrupted)';

const { setTimeout } = globalThis;
beforeEach(() => {
  vi.spyOn(console, 'error').mockReturnValue();
  vi.spyOn(globalThis, 'setTimeout').mockImplementation((run, ms, ...rest) =>
    setTimeout(run, ms === WORD_MS ? 0 : ms, ...rest),
  );
});
afterEach(async () => {
  await deleteTurns('kim');
  await sql`DELETE FROM refunds`;
  vi.restoreAllMocks();
});
afterAll(() => closeEvents().then(db.close).then(dir.remove));

/** Returns how the turn ended. */
async function say(text, author = 'customer') {
  await startTurn('kim', author, text);
  const status = async () => (await listTurns('kim', 0)).at(-1).status;
  await expect.poll(status, { interval: 5 }).not.toBe('running');
  return await status();
}

/** Expects the next turn to work, and returns a line for each message that came before it. */
async function carryOn() {
  expect(await say('Hello')).toBe('finished');
  const history = model.doStreamCalls.at(-1).prompt.slice(1, -1);
  const toText = ({ text, output, toolName }) => text ?? output?.value ?? toolName;
  return history.map(({ role, content }) => `${role}: ${content.map(toText).join(' ')}`);
}

/** The model stays silent, so the next message stops this turn. */
async function sendUnanswered(text) {
  const doStream = vi
    .spyOn(model, 'doStream')
    .mockResolvedValueOnce({ stream: new ReadableStream() });
  await startTurn('kim', 'customer', text);
  await expect.poll(() => doStream).toHaveBeenCalled();
}

/** The provider fails every request whose prompt matches, until the returned spy is restored. */
function refuse(pattern) {
  const { doStream } = model;
  return vi.spyOn(model, 'doStream').mockImplementation(async (options) => {
    if (pattern.test(JSON.stringify(options.prompt))) throw new Error('Refused');
    return await doStream(options);
  });
}

const unanswered = (...texts) => texts.flatMap((text) => [`user: ${text}`, PLACEHOLDER]);

it.each([
  ['a refused request', 'failed', TOO_LONG, []],
  ['the token limit', 'cut', 'Run out', ['user: Run out', GREETING]],
  ['only reasoning', 'cut', 'Overthink', ['user: Overthink', PLACEHOLDER]],
  ['a broken stream', 'failed', 'Hang up', ['user: Hang up', GREETING]],
])('after %s, the turn is stored as %s, and the next one works', async (_, status, text, kept) => {
  expect(await say(text)).toBe(status);
  expect(await carryOn()).toEqual(kept);
});

it.each(['overthink', 'hang up'])('a call stays if the model goes on to %s', async (ending) => {
  expect(await say(`Refund order 1042, and ${ending}`)).not.toBe('finished');
  const lines = [
    /^user: Refund/,
    /^assistant: I'm sorry.*requestRefund$/,
    /^tool: A manager/,
    /^assistant/,
  ];
  expect(await carryOn()).toEqual(lines.map((line) => expect.stringMatching(line)));
});

it('a turn that reaches the step limit is cut short', async () => {
  const { doStream } = model;
  const forgetful = vi
    .spyOn(model, 'doStream')
    .mockImplementation((options) => doStream({ ...options, prompt: options.prompt.slice(0, 2) }));
  expect(await say('Show my orders')).toBe('cut');
  forgetful.mockRestore();
  expect((await carryOn()).at(-1)).toBe(PLACEHOLDER);
});

it('a message that was stopped before the first word stays, with a placeholder', async () => {
  await sendUnanswered('My teapot leaks');
  await say('Hi');
  await say(TOO_LONG);
  expect(await carryOn()).toEqual(['user: My teapot leaks', PLACEHOLDER, 'user: Hi', GREETING]);
});

it('a question survives an outage of three turns', async () => {
  const texts = ['Where is my teapot?', 'Please try again', 'Again'];
  const outage = refuse(/./);
  for (const text of texts) expect(await say(text)).toBe('failed');
  outage.mockRestore();
  expect(await carryOn()).toEqual(unanswered(...texts));
});

it('a short message that is always refused fails only three more turns', async () => {
  refuse(/Forbidden/);
  for (const text of ['Forbidden', 'A', 'B', 'C']) expect(await say(text)).toBe('failed');
  expect(await carryOn()).toEqual(unanswered('A', 'B', 'C'));
  expect(await carryOn()).toEqual([...unanswered('A', 'B', 'C'), 'user: Hello', GREETING]);
});

it('stopped messages stay, however long and however many they are', async () => {
  const texts = [TOO_LONG, 'A', 'B', 'C', 'D'];
  const silence = () => Promise.resolve({ stream: new ReadableStream() });
  const doStream = vi.spyOn(model, 'doStream').mockImplementation(silence);
  for (const [index, text] of texts.entries()) {
    await startTurn('kim', 'customer', text);
    await expect.poll(() => doStream, { interval: 5 }).toHaveBeenCalledTimes(index + 1);
  }
  const { prompt } = doStream.mock.lastCall[0];
  const said = prompt.filter(({ role }) => role === 'user').map(({ content }) => content[0].text);
  expect(said).toEqual(texts);
});

it('a long message that was stopped before its refusal fails only one more turn', async () => {
  await sendUnanswered(TOO_LONG);
  expect(await say('Hi')).toBe('failed');
  expect(await carryOn()).toEqual(['user: Hi', PLACEHOLDER]);
});

it("the shop's news joins the last answer, and doesn't bring back a refused message", async () => {
  await say('Hi');
  await say(TOO_LONG);
  await say('It was approved.', 'shop');
  expect(await carryOn()).toEqual(['user: Hi', expect.stringMatching(/Thanks.*approved.*Good/s)]);
});

it("the shop's news neither drops a question nor keeps a refused one for good", async () => {
  refuse(/Forbidden/);
  await say('Hi');
  for (const text of ['Forbidden', 'A']) await say(text);
  await say('It was approved.', 'shop');
  for (const text of ['B', 'C']) await say(text);
  expect(await carryOn()).toEqual([
    'user: Hi',
    expect.stringMatching(/Thanks.*approved.*Good/s),
    ...unanswered('A', 'B', 'C'),
  ]);
});

it("the history never starts with the shop's news", async () => {
  await say(TOO_LONG);
  await say('It was approved.', 'shop');
  expect(await carryOn()).toEqual([]);
});

it('a cut-off answer is left out once the next request is refused, but not its calls', async () => {
  await say('Refund order 1042, and run out');
  await say('Run out');
  await say(TOO_LONG);
  expect(await carryOn()).toEqual([
    'user: Refund order 1042, and run out',
    'assistant: requestRefund',
    expect.stringMatching(/^tool: A manager/),
    PLACEHOLDER,
    'user: Run out',
    PLACEHOLDER,
  ]);
});
