import { once } from 'node:events';
import { createInterface } from 'node:readline';

import { ignoreErrors } from '@aepkit/utils';
import { decodeTextFile } from '@aepkit/utils/files';
import { createIdentity, type Publisher, serve, type ServeOptions } from '@aepkit/weida';
import { Broker } from '@aepkit/weida/broker';
import { Command, Option } from '@commander-js/extra-typings';

import { collect, type FlagsOf, UsageError } from '../command.js';
import type { Context } from '../context.js';
import { ADDRESS, type Target, withAddress } from './address.js';
import { loadOptionalKey } from './keys.js';
import { JSON_FLAG, printMessages, warn } from './print.js';

/** The value of a path flag that's given without one. */
const IN_ADDRESS = 'the path in the address';

function pathsOption<Name extends string>(name: Name, help: string) {
  return new Option(`--${name} [path]`, `${help} (repeatable)`)
    .preset(IN_ADDRESS)
    .argParser(collect);
}

function defineCommand() {
  return new Command('serve')
    .description('Run a server until you press Ctrl-C.')
    .argument(...ADDRESS)
    .addOption(pathsOption('echo', 'Answer requests with their own payload'))
    .addOption(pathsOption('pull', 'Print pushed messages'))
    .addOption(
      new Option(
        '--publish [path]',
        'Publish each line of standard input: a topic, a space, and the payload',
      ).preset(IN_ADDRESS),
    )
    .addOption(pathsOption('queue', 'Keep messages in memory until a consumer has processed them'))
    .option('--key <file>', 'Server key for weida:// (default: a new one each time)')
    .option(
      '--clients <fingerprint>',
      'A key that may connect to weida:// (repeatable), or any-key, or anyone (default: anyone, only on loopback)',
      collect,
    )
    .option(...JSON_FLAG);
}

type ServeFlags = FlagsOf<typeof defineCommand>;

export function serveCommand(context: Context) {
  return defineCommand().action(withAddress((target, flags) => runServer(context, target, flags)));
}

function parseClients(words: readonly string[] | undefined): ServeOptions['clients'] {
  const keyword = words?.length === 1 ? words[0] : undefined;
  return keyword === 'any-key' || keyword === 'anyone' ? keyword : words;
}

/** Returns the paths of each pattern. A flag without a value takes the path in the address. */
function servedPaths({ path }: Target, { echo, pull, queue, publish }: ServeFlags) {
  const inAddress = path === undefined ? [] : [path];
  const bareFlags = [echo, pull, queue, publish].flat().filter((value) => value === IN_ADDRESS);
  if (bareFlags.length !== inAddress.length) {
    throw new UsageError(
      'give each path once: after its flag, as in ADDRESS --echo /echo, or in the address, as in weida://HOST:PORT/echo --echo',
    );
  }
  const list = (flag: string | string[] = []) =>
    [flag].flat().flatMap((value) => (value === IN_ADDRESS ? inAddress : value));
  return { echo: list(echo), pull: list(pull), queue: list(queue), publish: list(publish)[0] };
}

async function runServer(context: Context, target: Target, flags: ServeFlags): Promise<void> {
  const { echo, pull, queue, publish } = servedPaths(target, flags);
  if (echo.length + pull.length + queue.length === 0 && publish === undefined) {
    throw new UsageError(
      'the server needs a path. Add --echo, --pull, --publish or --queue, for example --echo /echo',
    );
  }

  const signal = context.interruptSignal();
  const stopped = once(signal, 'abort');
  const onError = (error: unknown): void => warn(context, error);
  await using server = await serve(target.address, {
    identity: (await loadOptionalKey(flags)) ?? createIdentity(),
    clients: parseClients(flags.clients),
    onError,
  });
  for (const path of echo) server.reply(path, (message) => message);
  for (const path of pull) printMessages(context, server.pull(path), flags).catch(onError);
  // The broker adds its queues to the server.
  new Broker(server, Object.fromEntries(queue.map((path) => [path, {}])));
  if (publish !== undefined) {
    publishLines(context, server.publisher(publish), signal).catch(onError);
  }
  context.say(`listening at ${server.addresses.join()}`);
  await stopped;
}

async function publishLines(
  context: Context,
  publisher: Publisher,
  signal: AbortSignal,
): Promise<void> {
  // Latin-1 keeps every byte, so that each line can be decoded on its own.
  const input = context.stdin.setEncoding('latin1');
  for await (const raw of createInterface({ input, signal })) {
    await publisher.ready();
    if (signal.aborted) break;
    const line = ignoreErrors(() => decodeTextFile(Buffer.from(raw, 'latin1'), '-'));
    if (line === undefined) {
      warn(context, "skipped a line that isn't UTF-8");
      continue;
    }
    const [topic = ''] = line.split(' ', 1);
    const { dropped } = publisher;
    try {
      publisher.publish(topic, line.slice(topic.length + 1));
      if (publisher.dropped > dropped) {
        warn(context, `a slow subscriber missed a message on ${topic}`);
      }
    } catch (error) {
      warn(context, error);
    }
  }
  context.stdin.destroy();
}
