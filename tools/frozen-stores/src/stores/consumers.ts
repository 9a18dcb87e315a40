// Named consumers. They're the same texts in every log's `names`, so files stand for all three.
import { globSync } from 'node:fs';

import { AGENT, toLine } from '../events.ts';
import type { Filled } from '../frozen-files.ts';
import { aep, type Home } from '../home.ts';
import { send, tail } from '../log.ts';
import { fileLog } from './files.ts';

export interface FrozenConsumer {
  readonly token: string;
  /** Those of `aep tail`. */
  readonly flags: readonly string[];
  readonly unread: readonly string[];
}

export async function fillConsumers(home: Home): Promise<Filled<FrozenConsumer[]>> {
  const createToken = async (...args: string[]): Promise<string> =>
    (await aep(home, ['access', 'create-token', ...args])).join('');
  const token = await createToken('worker', '--scope', 'emit', 'observe');
  const customer = await createToken('cust-7', '--scope', 'observe', '--prefix', 'cust-7');
  const server = await fileLog(home).serve();
  const { url } = server;
  const own = [0, 1, 2].map((seq) => toLine('cust-7/a', seq));
  const lines = [...own, toLine('cust-8/a', 0)];
  await send({ url, token }, lines);

  const consumers = [
    { token, flags: ['--name', 'main'], unread: lines.slice(1) },
    { token, flags: ['--name', 'mail/0', '--session', 'cust-7/'], unread: own.slice(1) },
    { token: customer, flags: ['--name', 'main'], unread: own.slice(1) },
  ];
  for (const each of consumers) {
    await tail({ home, url, token: each.token }, [...each.flags, '--count', '1']);
  }
  // Its holder has crashed before its first save, while another process was waiting.
  for (const holder of ['first', 'second']) {
    await fetch(`${url}/consumers?name=held`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      body: JSON.stringify({ holder, wait: true, filter: { agent: AGENT } }),
    });
  }
  await server[Symbol.asyncDispose]();
  return {
    paths: ['data/tokens', ...globSync('data/events/*.*', { cwd: home.path })],
    expected: [...consumers, { token, flags: ['--name', 'held'], unread: lines }],
  };
}
