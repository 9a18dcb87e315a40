import { hash } from 'node:crypto';
import { chmod, mkdir, writeFile } from 'node:fs/promises';

import { type EndpointFlags, findEndpoint } from '@aepkit/commands';
import { createTestHost } from '@aepkit/commands/testing';
import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it, onTestFinished } from 'vitest';

import { createContext } from '../support.js';

const OWNER = 'o'.repeat(43);
const CREATED = `aep_${'0'.repeat(64)}`;
const OWN_URL = 'http://127.0.0.1:8787';
const owner = (over: object = {}): string =>
  JSON.stringify({ url: 'http://127.0.0.1:8787', token: OWNER, pid: process.pid, ...over });

async function find(flags: EndpointFlags, env: Readonly<Record<string, string>>) {
  const endpoint = await findEndpoint(createContext(createTestHost({ env })), flags);
  return await endpoint.getAddress();
}

describe('findEndpoint', () => {
  it('findEndpoint warns once if a token would cross the network without TLS', async () => {
    const host = createTestHost({ env: { AEP_TOKEN: 'secret' } });
    const context = createContext(host);
    for (const url of [
      'http://plain.example',
      'http://plain.example',
      'https://safe.example',
      'http://[::1]:1',
    ]) {
      await findEndpoint(context, { url });
    }
    expect(host.written.stderr).toMatch(/^.*plain\.example without encryption.*\n$/);
  });

  it.each([
    ['a created token', ` ${CREATED}\n`, CREATED],
    ['the file of an owner', `${owner()}\n`, OWNER],
    [
      'the first line with the scope control',
      '# mine\nweb observe first-token-0001\nold all sha256:00\nme emit,control second-token-001\n',
      'second-token-001',
    ],
    ['the scope all', 'me all the-token-000001', 'the-token-000001'],
  ])('findEndpoint reads a token file: %s', async (_name, text, token) => {
    await using home = await tempDir();
    await writeFile(home.file('t'), text, { mode: 0o600 });
    expect(await find({ url: OWN_URL, tokenFile: home.file('t') }, { AEP_TOKEN: 'other' })).toEqual(
      {
        url: 'http://127.0.0.1:8787/',
        token,
      },
    );
  });

  it.each([
    ['has no aepkit token', 'web observe first-token-0001\n', 0o600],
    ['has no aepkit token', 'https://kim:hunter2@git.example\n', 0o600],
    ['has no aepkit token', `me all sha256:${'0'.repeat(64)}\nyou all user:1000`, 0o600],
    ['has no aepkit token', 'not all of-these-words are a token', 0o600],
    ['has no aepkit token', 'hvs.a-token-of-vault', 0o600],
    ['has no aepkit token', '{"token":"of-another-program"}', 0o600],
    ['has no aepkit token', owner({ url: 'http://127.0.0.1:9000' }), 0o600],
    ['other users can read', 'secret', 0o644],
    ['is not a file', undefined, 0],
    ['cannot read', null, 0],
  ])(
    'findEndpoint rejects an unusable token file without quoting it: %s',
    async (reason, text, mode) => {
      needs('file modes');
      await using home = await tempDir();
      if (text === undefined) await mkdir(home.file('t'));
      if (typeof text === 'string') {
        await writeFile(home.file('t'), text);
        await chmod(home.file('t'), mode);
      }
      await expect(find({ url: OWN_URL, tokenFile: home.file('t') }, {})).rejects.toMatchObject({
        exitCode: 2,
        message: expect.stringContaining(reason) as string,
      });
    },
  );

  it('a malformed token is an error at once, rather than a failed lookup', async () => {
    const context = createContext(createTestHost({ env: { AEP_TOKEN: 'a b' } }));
    await expect(findEndpoint(context, { url: OWN_URL })).rejects.toThrow('visible ASCII');
  });

  it("never uses the owner's key in place of a variable that is empty or damaged", async () => {
    await using home = await tempDir();
    await writeFile(home.file('owner-token'), owner(), { mode: 0o600 });
    const findWith = (env: Record<string, string>) => find({}, { AEP_DATA: home.path, ...env });
    for (const name of ['AEP_TOKEN', 'AEP_URL', 'AEP_DATA']) {
      await expect(findWith({ [name]: '' })).rejects.toThrow(`${name} is empty`);
    }
    for (const token of [CREATED.slice(0, -1), `"${CREATED}"`, `Bearer ${CREATED}`, 'hand-made']) {
      expect(await findWith({ AEP_TOKEN: token })).toMatchObject({ token });
    }
  });

  it("uses the owner's key for your own server, and AEP_TOKEN for others", async () => {
    await using home = await tempDir();
    const tokenSetting = `sha256:${hash('sha256', 'mine')}`;
    await writeFile(home.file('owner-token'), owner({ tokenSetting }), { mode: 0o600 });
    const env = { AEP_DATA: home.path };
    expect(await find({}, env)).toMatchObject({ url: 'http://127.0.0.1:8787/', token: OWNER });
    expect(await find({ url: 'http://localhost:8787' }, env)).toMatchObject({
      url: 'http://127.0.0.1:8787/',
      token: OWNER,
    });
    expect(await find({}, { ...env, AEP_TOKEN: 'mine' })).toMatchObject({ token: OWNER });
    expect(await find({}, { ...env, AEP_TOKEN: 'other' })).toMatchObject({ token: 'other' });
    expect(
      await find({ url: 'http://127.0.0.1:9000' }, { ...env, AEP_TOKEN: 'mine' }),
    ).toMatchObject({ token: 'mine' });
    expect(await find({ url: 'http://127.0.0.1:9000' }, env)).toMatchObject({ token: undefined });
    expect(await find({ url: 'https://elsewhere.example' }, env)).toMatchObject({
      token: undefined,
    });
    await writeFile(home.file('owner-token'), owner({ pid: 2 ** 22 + 1 }), { mode: 0o600 });
    await expect(find({}, env)).rejects.toThrow('cannot reach your collector');
  });
});

describe('findAgain', () => {
  const NEXT = 'n'.repeat(43);

  async function findOwn(flags: EndpointFlags) {
    const home = await tempDir();
    onTestFinished(home.remove);
    const write = (over?: object) =>
      writeFile(home.file('owner-token'), owner(over), { mode: 0o600 });
    await write();
    const context = createContext(createTestHost({ env: { AEP_DATA: home.path } }));
    const { getAddress, findAgain } = await findEndpoint(context, flags);
    return { write, getAddress, findAgain: findAgain! };
  }

  it("a crashed server's token file stays stale when its pid is reused", async () => {
    const { write, findAgain } = await findOwn({});
    expect(await findAgain()).toMatchObject({ token: OWNER });
    for (const pid of [2 ** 22 + 1, process.pid]) {
      await write({ pid });
      await expect(findAgain()).rejects.toThrow('has stopped');
    }
    await write({ token: NEXT });
    expect(await findAgain()).toMatchObject({ token: NEXT });
  });

  it('getAddress fails after a restart, even if it never saw the server down', async () => {
    const { write, getAddress } = await findOwn({});
    await write({ token: NEXT });
    await expect(getAddress()).rejects.toThrow('has stopped');
  });

  it("a typo in the settings doesn't affect a command that has already found its server", async () => {
    await using home = await tempDir();
    await writeFile(home.file('owner-token'), owner(), { mode: 0o600 });
    await writeFile(home.file('config.toml'), '', { mode: 0o600 });
    const env = { AEP_DATA: home.path, AEP_CONFIG: home.file('config.toml') };
    const { getAddress } = await findEndpoint(createContext(createTestHost({ env })), {});
    await writeFile(home.file('config.toml'), 'port = =');
    expect(await getAddress()).toMatchObject({ token: OWNER });
  });

  it('a command follows your server to another port, unless you named its URL', async () => {
    const moved = { url: 'http://127.0.0.1:9/', token: NEXT };
    const [found, named] = [await findOwn({}), await findOwn({ url: OWN_URL })];
    await Promise.all([found.write(moved), named.write(moved)]);
    expect(await found.findAgain()).toEqual(moved);
    await expect(named.findAgain()).rejects.toThrow('has stopped');
  });
});
