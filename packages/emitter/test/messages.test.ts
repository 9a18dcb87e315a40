import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import type { EmitterOptions } from '../src/index.js';
import { agent } from './command-target.js';
import { denialOf } from './support.js';

const SECRET = `ghp_${'a1B2c3'.repeat(6)}`;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => void vi.useRealTimers());

async function startAnswer(pieces: readonly string[], options?: Partial<EmitterOptions>) {
  const program = await agent(options);
  const stop = new AbortController();
  const run = program.session.startRun({ signal: stop.signal });
  for (const piece of pieces) run.text(piece);
  /** Returns the turn so far, with `+` before a piece and `=` before a whole message. */
  async function outline() {
    return (await program.sent()).slice(1).map(({ type, data }) => {
      if (!type.includes('.message.')) return type;
      return (type.endsWith('delta') ? '+' : '=') + ((data?.text ?? '') as string);
    });
  }
  return { ...program, run, stop, outline };
}
type Answer = Awaited<ReturnType<typeof startAnswer>>;

it('the first piece is sent at once, and later ones are joined for 100 ms', async () => {
  const { outline } = await startAnswer(['a', 'b', 'c']);
  vi.advanceTimersByTime(99);
  expect(await outline()).toEqual(['+a']);
  vi.advanceTimersByTime(1);
  expect(await outline()).toEqual(['+a', '+bc']);
});

it('a piece never ends in half of a character', async () => {
  const { run, outline } = await startAnswer(['Hi \uD83D', '\uDC4B']);
  run.finish();
  expect(await outline()).toEqual(['+Hi ', '+👋', '=Hi 👋', 'run.finished']);
});

it.each([
  ['redacted', '=Use [REDACTED:secret]'],
  ['metadata', '='],
] as const)('at %s, no piece has its half of a secret', async (message, whole) => {
  const pieces = [`Use ${SECRET.slice(0, 10)}`, SECRET.slice(10)];
  const { run, outline } = await startAnswer(pieces, { ceilings: { message } });
  run.finish();
  expect(await outline()).toEqual(['+', '+', whole, 'run.finished']);
});

it.each<[string, (answer: Answer) => unknown]>([
  ['tool.requested', ({ run }) => run.startTool('find', {})],
  ['attention.requested', ({ run, session }) => run.enter(() => denialOf(session.ask('May I?')))],
])('text before and after %s makes two messages', async (type, interrupt) => {
  const answer = await startAnswer(['a', 'b']);
  interrupt(answer);
  answer.run.text('c');
  expect(await answer.outline()).toEqual(['+a', '+b', '=ab', type, '+c']);
  expect(new Set((await answer.sent('x.')).map(({ subject }) => subject)).size).toBe(2);
});

it.each<[string, (answer: Answer) => unknown, string[]]>([
  ['is stopped', ({ stop }) => stop.abort(), []],
  ['fails', ({ run }) => run.fail(new Error('overloaded')), ['run.failed']],
  ['loses its session', ({ session }) => session.end(), ['run.cancelled', 'session.ended']],
  ['loses its emitter', ({ emitter }) => emitter.close(), ['run.cancelled']],
])('a turn that %s keeps its text, and takes no more', async (_, close, ends) => {
  const answer = await startAnswer(['a', 'b']);
  await close(answer);
  answer.run.text('late');
  expect(await answer.outline()).toEqual(['+a', '+b', '=ab', ...ends]);
  expect(answer.issues).toEqual([]);
});

it("a subagent neither adds to its turn's message nor splits it", async () => {
  const { run, answer, outline } = await startAnswer([]);
  await run.subagent('billing', 'Check', async (subagent) => {
    run.text('a');
    subagent.text('x');
    await Promise.all([subagent.startTool('find', {}).ask(), answer({ option: 'allow' })]);
    run.text('b', { end: true });
  });
  expect(await outline()).toContain('=ab');
});

it('a program can decide where its messages end', async () => {
  const { run, outline } = await startAnswer([]);
  run.text('a', { end: false });
  run.startTool('find', {});
  for (const piece of ['b', '\n', 'whole']) run.text(piece, { end: true });
  expect(await outline()).toEqual(['+a', 'tool.requested', '+b', '=ab', '=whole']);
});

it.each([
  ['ab', 'full', undefined],
  ['ab', 'metadata', 'ab'],
  ['Done', 'full', 'Done'],
] as const)(
  'after "ab", the result %j at %s has the summary %j',
  async (result, message, summary) => {
    const { run, sent } = await startAnswer(['a', 'b'], { ceilings: { message } });
    run.finish(result);
    expect((await sent('run.finished'))[0]!.data?.summary).toBe(summary);
  },
);

it('empty pieces are ignored, and anything else but a string is an issue', async () => {
  const { outline, issues } = await startAnswer(['', null, undefined, [{}]] as string[]);
  expect(await outline()).toEqual([]);
  expect(issues).toMatchObject([{ error: { code: 'invalid-payload' } }]);
});

it('a burst that no Event could hold still arrives whole in its pieces', async () => {
  const { run, sent } = await startAnswer(Array<string>(3000).fill('a'.repeat(1000)));
  run.finish();
  const pieces = await sent('x.aepkit.message.delta');
  expect(pieces.map(({ data }) => data?.text as string).join('').length).toBe(3_000_000);
  expect((await sent('x.aepkit.message.replied'))[0]!.data?.chars).toBe(3_000_000);
});
