import '@aepkit/testkit/home-guard';

import { Argument, Command } from '@commander-js/extra-typings';
import { expect, it, vi } from 'vitest';

import { collect } from '../src/command.js';
import { addSubcommands, CliError, Context, type LoadCommand, runProgram } from '../src/index.js';
import { startInProcess } from '../src/testing.js';

function run(commands: Record<string, LoadCommand>, line: string) {
  const program = { commands: { 'Commands:': commands } };
  return startInProcess((host) => runProgram(new Context(host), program, line.split(' '))).exit;
}

it('runProgram loads only the command that runs', async () => {
  const other = vi.fn<LoadCommand>();
  const hello: LoadCommand = (context) =>
    Promise.resolve(new Command('hello').action(() => context.print('Hello')));
  expect(await run({ hello, other }, 'hello')).toEqual({ code: 0, stdout: 'Hello\n', stderr: '' });
  expect(other).not.toHaveBeenCalled();
});

it('runProgram reports an error in one escaped line, and returns its exit code', async () => {
  const fail = () =>
    Promise.resolve(new Command('fail').action(() => Promise.reject(new CliError('no\u001b', 3))));
  expect(await run({ fail }, 'fail')).toEqual({ code: 3, stdout: '', stderr: 'aep: no\\x1b\n' });
});

it.each([
  ['nats://s3cret@host:4222', 'nats://***@host:4222'],
  ['postgres://app:p@ss/word@host/db', 'postgres://***@host/db'],
  ['weida://fingerprint@host:1', 'weida://fingerprint@host:1'],
  ['http://host/', 'http://host/'],
])('an error quotes the argument %s as %s', async (url, shown) => {
  const command = new Command('read').argument('<url>').action(() => {
    throw new CliError(`cannot read ${url}. Install @aepkit/cli`);
  });
  const { stderr } = await run({ read: () => Promise.resolve(command) }, `read ${url}`);
  expect(stderr).toBe(`aep: cannot read ${shown}. Install @aepkit/cli\n`);
});

it('an argument outside its choices is rejected with a list of them', async () => {
  const agent = new Argument('<agent>').choices(['codex', 'pi']);
  const connect = () => Promise.resolve(new Command('connect').addArgument(agent));
  const { code, stderr } = await run({ connect }, 'connect other');
  expect(code).toBe(2);
  expect(stderr).toContain("error: unknown agent 'other'. Choose one of: codex, pi.");
});

it('a flag that a subcommand shares with its parent works after it, and is rejected before it', async () => {
  const access: LoadCommand = (context) => {
    const list = new Command('list').option('--url <url>');
    const tokens = new Command('tokens').option('--url <url>');
    addSubcommands(list, [tokens.action(({ url }) => context.print(url ?? 'none'))]);
    return Promise.resolve(new Command('access').addCommand(list));
  };
  expect(await run({ access }, 'access list tokens --url there')).toMatchObject({
    code: 0,
    stdout: 'there\n',
  });
  expect(await run({ access }, 'access list --url there tokens')).toEqual({
    code: 2,
    stdout: '',
    stderr: 'aep: put --url after tokens\n',
  });
});

it('the later words of a secret after a redact- flag are not quoted', async () => {
  const serve = () => Promise.resolve(new Command('serve').option('--redact-env <a,b>', ''));
  const { code, stderr } = await run({ serve }, 'serve --redact-env blue horse');
  expect([code, stderr.includes('horse')]).toEqual([2, false]);
  expect((await run({ serve }, 'serve --redact-env A --redact-env A')).code).toBe(0);
});

const echoFlags: LoadCommand = (context) => {
  const command = new Command('echo')
    .option('--tenant <name>', '')
    .option('--port <n>', '')
    .option('--text <text>', '')
    .option('--type <type>', '', collect)
    .option('--scope <scopes...>', '');
  return Promise.resolve(command.action((flags) => context.print(JSON.stringify(flags))));
};

it.each(['--tenant kim --tenant=bob', '--tenant=', '--type a --type='])(
  'the flags %s are refused, since a value would be lost',
  async (flags) => {
    const { code, stdout, stderr } = await run({ echo: echoFlags }, `echo ${flags}`);
    expect([code, stdout]).toEqual([2, '']);
    expect(stderr).toMatch(/^(?!.*kim)aep: --t/);
  },
);

it.each([
  ['--tenant kim --tenant kim', { tenant: 'kim' }],
  ['--port 1 --port 2 --text=', { port: '2', text: '' }],
  ['--type a --type b --scope c --scope d', { type: ['a', 'b'], scope: ['c', 'd'] }],
])('the flags %s are accepted', async (flags, values) => {
  expect(JSON.parse((await run({ echo: echoFlags }, `echo ${flags}`)).stdout)).toEqual(values);
});
