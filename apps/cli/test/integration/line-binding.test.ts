// The example binding is a package of its own. It runs in the built `aep`, with its own copies of
// our packages.
import { cp, mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { settingsFile } from '@aepkit/config/internal/folders';
import { buildSession, rawClient, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { replaceFile } from '@aepkit/utils/files';
import { describe, expect, it, onTestFinished } from 'vitest';

import { aepIn } from '../support.js';

needs('symbolic links');

const ROOT = join(import.meta.dirname, '../../../..');
const EXAMPLE = join(ROOT, 'docs/examples/line-binding');
const GONE = 'token-that-is-revoked-0123456789';
const STAYS = 'token-that-stays-0123456789';
const tokenLine = (name: string, token: string): string => `${name} emit,observe ${token}\n`;

/** Installs the example below a folder, as npm would. */
async function install(folder: string): Promise<void> {
  const modules = join(folder, 'node_modules');
  await cp(EXAMPLE, join(modules, 'aep-binding-line'), { recursive: true });
  await mkdir(join(modules, '@aepkit'));
  const { peerDependencies } = JSON.parse(await readFile(join(EXAMPLE, 'package.json'), 'utf8'));
  for (const name of Object.keys(peerDependencies)) {
    await symlink(join(ROOT, name.replace('@aepkit', 'packages')), join(modules, name), 'junction');
  }
}

async function setUp() {
  const home = await tempDir();
  onTestFinished(home.remove);
  const config = settingsFile({ platform: process.platform, env: {}, home: home.path });
  const tokens = home.file('tokens');
  await replaceFile(tokens, tokenLine('gone', GONE) + tokenLine('stays', STAYS));
  return { home, config, tokens, aep: aepIn(home.path) };
}

describe.each(['monitor', 'relay'])('the line binding in aep %s', (program) => {
  async function start(settings: string, ...flags: string[]) {
    const { config, tokens, aep } = await setUp();
    await install(dirname(config));
    await writeFile(config, settings);
    const process = aep.start([
      program,
      '--config',
      config,
      '--port',
      '0',
      '--token-file',
      tokens,
      ...flags,
    ]);
    onTestFinished(async () => {
      await process.stop();
    });
    const [, url] = await process.output(/ready at (http:[^,\s]+)/);
    const { endpoints } = (await (await fetch(`${url}/.well-known/aep`)).json()) as {
      endpoints: Record<string, string>;
    };
    const connect = async (text: string) => {
      const client = await rawClient(Number(new URL(endpoints.line!).port));
      client.write(text);
      return client;
    };
    return { process, endpoints, tokens, connect };
  }
  const SETTINGS = 'plugins = ["aep-binding-line"]\nline-port = 0\n';

  it('one setting loads the binding, which appears in discovery and passes Events on', async () => {
    const { endpoints, connect, process } = await start(SETTINGS);
    expect(Object.keys(endpoints)).toEqual(['events', 'stream', 'socket', 'line']);
    expect(endpoints.line).not.toContain(':8788');

    const consumer = await connect(`${STAYS}\n?{"session":"wanted"}\n`);
    await consumer.until(/# subscribed/);
    const [other, wanted] = ['other', 'wanted'].map(
      (session) => buildSession(1, { session })[0]!.json,
    );
    const bad = `{"aep":"0.1","aep":"0.1"}\n"${'x'.repeat(1_200_000)}"`;
    const emitter = await connect(`${STAYS}\n${bad}\n${other}\n${wanted}\n`);
    await emitter.until(/# invalid-event .*\n# too-large /);
    await consumer.until(/\}\n/);

    expect((await process.stop()).code).toBe(0);
    expect(await consumer.closed()).toBe(`# subscribed\n${wanted}\n# shutdown\n`);
  });

  it('a revoked token can no longer read or send, and other tokens continue', async () => {
    const { connect, tokens } = await start(SETTINGS);
    const reader = await connect(`${GONE}\n?{}\n`);
    const sender = await connect(`${GONE}\nnonsense\n`);
    const other = await connect(`${STAYS}\n?{}\n`);
    await Promise.all([reader, sender, other].map((client) => client.until(/^# /)));

    await replaceFile(tokens, tokenLine('stays', STAYS));
    expect(await reader.closed()).toBe('# subscribed\n# revoked\n');
    const [rejected, accepted] = buildSession(2).map(({ json }) => json);
    sender.write(`${rejected}\n`);
    await sender.until(/# unauthorized /);
    other.write(`${accepted}\n`);
    await other.until(/\}\n/);
    expect(other.received()).toBe(`# subscribed\n${accepted}\n`);
    expect(await (await connect(`${GONE}\n`)).closed()).toMatch(/^# unauthorized /);
  });

  it('the binding and its setting also work as flags', async () => {
    const { connect } = await start('', '--plugins', 'aep-binding-line', '--line-port', '0');
    expect(await (await connect('POST / HTTP/1.1\r\n')).closed()).toMatch(/^# rejected /);
  });

  it('aep config check knows the setting of the binding', async () => {
    const { config, aep } = await setUp();
    await install(dirname(config));
    await writeFile(config, SETTINGS);
    const check = (env = {}) => aep.run(['config', 'check', program, '--config', config], { env });
    expect((await check()).stdout).toContain('line-port = 0 (file)');
    expect(await check({ AEP_LINE_PORT: 'x' })).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/^aep: AEP_LINE_PORT must be .*\n$/),
    });
  });

  it('a package in the working folder is not loaded', async () => {
    const { home, aep } = await setUp();
    await install(home.path);
    const env = { NODE_PATH: home.file('node_modules') };
    const started = aep.start(
      [program, '--port', '0', '--plugins', 'aep-binding-line'],
      env,
      home.path,
    );
    expect(await started.exit).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(
        /^aep: cannot load the plugin aep-binding-line: no such package .*\n$/,
      ),
    });
  });
});
