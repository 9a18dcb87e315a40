import { expect, it, onTestFinished, vi } from 'vitest';

import type { Run, RunOptions } from '../src/index.js';
import { agent } from './command-target.js';

const HIDDEN = { type: 'Error', message: 'An error occurred.' };
const ERROR = new TypeError('no route to\ndb.internal', { cause: new Error('refused') });
const hide = () => undefined;
const reject = () => Promise.reject(ERROR);

it.each<[string, (run: Run) => unknown]>([
  ['a turn', (run) => run.fail(ERROR)],
  ['the tool find', (run) => run.tool('find', {}, reject).catch(hide)],
  ['the tool list', (run) => run.startTool('list', {}).fail(ERROR)],
  ['the tool Agent', (run) => run.subagent('billing', 'Check', reject).catch(hide)],
])('when %s fails, only the developer learns why', async (unit, fail) => {
  const { session, sent, issues } = await agent({ describeError: hide });
  await fail(session.startRun());
  expect((await sent()).at(-1)!.data?.error).toEqual(HIDDEN);
  const message = `${unit} failed in session ${session.name}: no route to db.internal (refused)`;
  expect(issues).toMatchObject([{ type: 'hidden', error: { message, cause: ERROR } }]);
});

const MCP_ERROR = {
  isError: true,
  content: [{ text: 'no route to' }, { type: 'image' }, { text: 'db.internal' }],
};

it('an MCP error fails its call and is hidden, but the program still gets it', async () => {
  const { session, sent, issues } = await agent({ describeError: hide });
  expect(await session.startRun().tool('find', {}, () => MCP_ERROR)).toBe(MCP_ERROR);
  expect((await sent()).at(-1)).toMatchObject({ type: 'tool.failed', data: { error: HIDDEN } });
  const cause = { message: 'no route to\ndb.internal', cause: MCP_ERROR };
  expect(issues).toMatchObject([{ type: 'hidden', error: { cause } }]);
});

it.each([
  [{ isError: true, content: [] }, 'tool.failed'],
  [{ ...MCP_ERROR, isError: false }, 'tool.completed'],
  [{ isError: true, content: 'a line of a log' }, 'tool.completed'],
])('a call that is completed with %j ends in %s', async (result, type) => {
  const { session, sent } = await agent();
  session.startRun().startTool('find', {}).complete(result);
  expect((await sent()).at(-1)!.type).toBe(type);
});

it("a timeout keeps its name, but not its signal's message", async () => {
  const { session, sent, issues } = await agent({ describeError: hide });
  const signal = AbortSignal.abort(new DOMException('db.internal is slow', 'TimeoutError'));
  session.startRun({ signal }).fail(signal.reason);
  expect((await sent()).at(-1)!.data?.error).toEqual({ ...HIDDEN, type: 'TimeoutError' });
  expect(issues).toHaveLength(1);
});

it.each<[string, unknown, string, number]>([
  ['shows the message', String, String(ERROR), 0],
  ['replaces the message', () => 'Try again', 'Try again', 1],
  ['throws', () => expect.fail(), HIDDEN.message, 1],
  ['is async', reject, HIDDEN.message, 1],
])('the error is never lost if describeError %s', async (_, describe, message, warnings) => {
  const { session, sent, issues } = await agent({ describeError: describe as never });
  await expect(session.run('Hi', reject)).rejects.toBe(ERROR);
  expect((await sent()).at(-1)!.data?.error).toEqual({ type: 'Error', message });
  expect(issues).toHaveLength(warnings);
});

it.each<[RunOptions, RunOptions['describeError'], string]>([
  [{ describeError: hide }, String, HIDDEN.message],
  [{ hideErrors: true }, () => 'Try again', 'Try again'],
  [{ hideErrors: true }, undefined, HIDDEN.message],
])("a turn's describeError comes first, and hideErrors last (%#)", async (turn, own, message) => {
  const { session, sent } = await agent({ describeError: own });
  session.startRun(turn).fail(ERROR);
  expect((await sent()).at(-1)!.data?.error).toMatchObject({ message });
});

it('an error without a message is logged by its code', async () => {
  const { session, issues } = await agent({ describeError: () => 'Try again' });
  session.startRun().fail(Object.assign(new AggregateError([]), { code: 'ECONNREFUSED' }));
  expect(String(issues[0]?.error)).toMatch(/: ECONNREFUSED$/);
});

it('a user is still told that a call never started', async () => {
  const { session, sent, issues } = await agent({ describeError: hide });
  session.startRun().startTool('refund', {}).cancel();
  expect((await sent()).at(-1)!.data?.error).toMatchObject({ message: 'it never started' });
  expect(issues).toEqual([]);
});

it('the console gets an error each time that it happens', async () => {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const { session } = await agent({ describeError: hide, onIssue: undefined });
  session.startRun().fail(ERROR);
  session.startRun().fail(ERROR);
  expect(warn.mock.calls).toEqual(Array(2).fill([expect.stringContaining('db.internal')]));
});

it('neither a denial nor a stop counts as a hidden error', async () => {
  const { session, sent, send, answer, issues } = await agent({ describeError: hide });
  const run = session.startRun();
  const denied = run.tool('refund', {}, vi.fn(), { ask: true }).catch(hide);
  await answer({ option: 'deny' });
  await denied;
  const call = run.startTool('find', {});
  await send('cancel', { run: run.id, data: { scope: 'run' } });
  call.fail(run.signal.reason);
  run.fail(new Error('Request was aborted.'));
  expect((await sent('tool.failed'))[0]!.data?.error).toMatchObject({ type: 'denied' });
  expect(issues).toEqual([]);
});
