// Who reads the errors of a worker in another process.
import { connect } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import { createEmitter, type EmitterOptions } from '@aepkit/emitter';
import { httpTransport } from '@aepkit/emitter/http';
import type { AepEvent } from '@aepkit/envelope';
import { expect, it, onTestFinished } from 'vitest';

import { createServer, type Login } from '../src/index.js';

const QUERY = 'select * from salaries failed at db7';
const HIDDEN = 'An error occurred.';

const login: Login = ({ headers }) => {
  const name = headers.get('cookie')!;
  return { name, scopes: ['emit', 'observe'], sessions: name === 'kim' ? ['kim'] : 'all' };
};

async function start(options: Partial<EmitterOptions> = {}) {
  const aep = createServer({ login });
  onTestFinished(aep.close);
  const url = await aep.listen(0);
  const transport = httpTransport({ url, headers: { cookie: 'worker' } });
  const emitter = createEmitter({
    agent: 'a',
    ceiling: 'full',
    transport,
    onIssue() {},
    ...options,
  });
  const session = await emitter.session({ prefix: 'kim' });

  async function fail(): Promise<void> {
    const query = () => Promise.reject(new RangeError(QUERY));
    await session.run('Hi', (run) => run.tool('query', {}, query)).catch(() => undefined);
    const error = { message: QUERY, stack: QUERY };
    session.emit('error.raised', { data: { error, code: 'db' } });
    await emitter.close();
  }

  /** Resolves once the reader has an Event, so the rest are live unless they're already stored. */
  async function follow(cookie: string, open: typeof connect | typeof connectHttp = connectHttp) {
    const client = open(url, { headers: { cookie } });
    onTestFinished(() => client.close());
    const events = client.subscribe({ from: 'all' })[Symbol.asyncIterator]();
    await events.next();
    return async function readErrors(): Promise<unknown[]> {
      const errors = [];
      while (errors.length < 3) {
        const { data } = (await events.next()).value as AepEvent;
        if (data?.error !== undefined) errors.push(data.error);
      }
      return errors;
    };
  }
  session.emit('session.started', { data: {} });
  return { fail, follow };
}

it.each([
  ['a stream', connectHttp],
  ['a socket', connect],
])("a user on %s doesn't read them, live or in a replay, and an operator does", async (_, open) => {
  const { fail, follow } = await start();
  const live = [await follow('kim', open), await follow('operator', open)];
  await fail();
  const replayed = [await follow('kim', open), await follow('operator', open)];

  const thrown = (type: string, message: string) =>
    Array.from({ length: 2 }, () => ({ type, message }));
  for (const [user, operator] of [live, replayed]) {
    expect(await user!()).toEqual([...thrown('Error', HIDDEN), { message: HIDDEN }]);
    expect(await operator!()).toEqual([
      ...thrown('RangeError', QUERY),
      { message: QUERY, stack: QUERY },
    ]);
  }
});

it('a user reads what describeError has chosen', async () => {
  const { fail, follow } = await start({ describeError: () => 'Try again later' });
  await fail();
  const described = { type: 'Error', message: 'Try again later' };
  expect(await (await follow('kim'))()).toEqual([described, described, { message: HIDDEN }]);
});
