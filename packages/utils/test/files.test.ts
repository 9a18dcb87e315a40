import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmod,
  chown,
  type FileHandle,
  mkdir,
  open,
  readdir,
  readFile,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { join } from 'node:path';

import { describe, expect, it, vi } from 'vitest';

import {
  expandHome,
  makeFolder,
  readExposedFile,
  readPrivateFile,
  readRegularTextFile,
  readSecretFile,
  readTextFile,
  realPath,
  replaceFile,
  resolveLinks,
} from '../src/files.js';
import { tempDir } from './temp-dir.js';

// The testkit depends on this package, so its `needs` cannot be used here.
const isWindows = process.platform === 'win32';

const modeOf = async (path: string): Promise<number> => (await stat(path)).mode & 0o777;

describe('makeFolder', () => {
  it('makeFolder creates missing folders for their owner only, and returns the outermost one (needs file modes)', async ({
    skip,
  }) => {
    skip(isWindows, 'needs POSIX file modes and links');
    await using dir = await tempDir();
    const deep = dir.file('a', 'b', 'c');
    expect([makeFolder(deep), makeFolder(deep), makeFolder(dir.file('a', 'x'))]).toEqual([
      dir.file('a'),
      undefined,
      dir.file('a', 'x'),
    ]);
    for (const path of [dir.file('a'), dir.file('a', 'b'), deep]) {
      expect(await modeOf(path)).toBe(0o700);
    }
  });

  it('makeFolder throws if a file is in the way', async () => {
    await using dir = await tempDir();
    await writeFile(dir.file('file'), '');
    for (const path of [dir.file('file'), dir.file('file', 'x', 'y')]) {
      expect(() => makeFolder(path)).toThrow(expect.objectContaining({ code: 'EEXIST' }));
    }
  });

  it('makeFolder throws, instead of trying forever, if the system allows no folder there', ({
    skip,
  }) => {
    skip(process.platform !== 'linux', 'needs /proc');
    for (const path of ['/proc/aepkit', '/proc/aepkit/deep']) {
      expect(() => makeFolder(path)).toThrow(expect.objectContaining({ code: 'ENOENT' }));
    }
  });
});

describe('replaceFile', () => {
  it('replaceFile replaces the content and the permissions, and leaves no other file (needs file modes)', async ({
    skip,
  }) => {
    skip(isWindows, 'needs POSIX file modes and links');
    await using dir = await tempDir();
    await writeFile(dir.file('x'), 'old', { mode: 0o644 });
    await replaceFile(dir.file('x'), 'new');
    expect([await readFile(dir.file('x'), 'utf8'), await modeOf(dir.file('x'))]).toEqual([
      'new',
      0o600,
    ]);
    await replaceFile(dir.file('x'), Buffer.from('newer'), { mode: 0o644 });
    expect([await readFile(dir.file('x'), 'utf8'), await modeOf(dir.file('x'))]).toEqual([
      'newer',
      0o644,
    ]);
    expect(await readdir(dir.path)).toEqual(['x']);
  });

  it('replaceFile replaces a link, and leaves its target alone (needs symbolic links)', async ({
    skip,
  }) => {
    skip(isWindows, 'needs POSIX file modes and links');
    await using dir = await tempDir();
    await writeFile(dir.file('target'), 'old');
    await symlink(dir.file('target'), dir.file('link'));
    await replaceFile(dir.file('link'), 'new');
    expect([
      await readFile(dir.file('link'), 'utf8'),
      await readFile(dir.file('target'), 'utf8'),
    ]).toEqual(['new', 'old']);
  });

  /** Lists what is flushed, and fails for folders with `folderCode`. */
  async function replaceAndList(options: { sync?: boolean }, folderCode?: string) {
    await using dir = await tempDir();
    await using handle = await open(import.meta.filename);
    const flushed: string[] = [];
    using sync = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'sync');
    sync.mockImplementation(async function (this: FileHandle) {
      const isFile = (await this.stat()).isFile();
      if (!isFile && folderCode) throw Object.assign(new Error('no'), { code: folderCode });
      flushed.push(isFile ? 'content' : `folder with ${(await readdir(dir.path)).join()}`);
    });
    await replaceFile(dir.file('x'), 'new', options);
    return flushed;
  }

  it('replaceFile flushes the content and then its name, unless told not to', async ({ skip }) => {
    skip(isWindows, 'Windows cannot flush a folder');
    expect(await replaceAndList({})).toEqual(['content', 'folder with x']);
    expect(await replaceAndList({ sync: false })).toEqual([]);
  });

  it("replaceFile fails with the disk, but not if it just can't flush folders", async ({
    skip,
  }) => {
    skip(isWindows, 'Windows cannot flush a folder');
    await expect(replaceAndList({}, 'EIO')).rejects.toMatchObject({ code: 'EIO' });
    for (const code of ['EINVAL', 'ENOTSUP']) {
      expect(await replaceAndList({}, code)).toEqual(['content']);
    }
  });

  it('replaceFile keeps the old content if the check rejects', async () => {
    await using dir = await tempDir();
    await writeFile(dir.file('x'), 'old');
    await expect(
      replaceFile(dir.file('x'), 'new', { check: () => Promise.reject(new Error('no')) }),
    ).rejects.toThrow('no');
    expect([await readFile(dir.file('x'), 'utf8'), await readdir(dir.path)]).toEqual([
      'old',
      ['x'],
    ]);
  });

  it('replaceFile fails and keeps the old content if the disk takes only a part of the new one', async ({
    skip,
  }) => {
    skip(isWindows, 'needs POSIX file modes and links');
    await using dir = await tempDir();
    await writeFile(dir.file('x'), 'old');
    const program = `
      import { replaceFile } from ${JSON.stringify(new URL('../dist/files.js', import.meta.url).href)};
      await replaceFile(process.argv[1], 'x'.repeat(100_000)).catch((error) => process.stdout.write(error.code));`;
    // The first write stops at this limit without an error. Only the next one fails.
    const limited = [
      '-c',
      `trap '' XFSZ; ulimit -f 8; exec "$@"`,
      'sh',
      process.execPath,
      '--input-type=module',
      '-e',
      program,
      dir.file('x'),
    ];
    expect(execFileSync('sh', limited, { encoding: 'utf8' })).toBe('EFBIG');
    expect([await readFile(dir.file('x'), 'utf8'), await readdir(dir.path)]).toEqual([
      'old',
      ['x'],
    ]);
  });

  it('replaceFile removes its draft if the file cannot be replaced', async () => {
    await using dir = await tempDir();
    await mkdir(dir.file('folder', 'full'), { recursive: true });
    await expect(replaceFile(dir.file('folder'), 'new')).rejects.toHaveProperty('code');
    expect(await readdir(dir.path)).toEqual(['folder']);
  });
});

describe('readPrivateFile', () => {
  it('readPrivateFile reads a file of its owner, also through a link', async () => {
    await using dir = await tempDir();
    await writeFile(dir.file('secret'), 'text', { mode: 0o600 });
    await symlink(dir.file('secret'), dir.file('link'));
    expect(await readPrivateFile(dir.file('link'))).toBe('text');
  });

  it('readPrivateFile does not suggest chmod for a file of another user', async ({ skip }) => {
    skip(isWindows, 'needs POSIX file modes and links');
    await using dir = await tempDir();
    await writeFile(dir.file('secret'), 'text', { mode: 0o600 });
    if (process.getuid?.() === 0) await chown(dir.file('secret'), 1, 1);
    using _asRoot = vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(0);
    await expect(readPrivateFile(dir.file('secret'))).rejects.toThrow('belongs to another user');
  });

  it('readPrivateFile rejects a file that others can read, a large file, a folder and a pipe', async ({
    skip,
  }) => {
    skip(isWindows, 'needs POSIX file modes and links');
    await using dir = await tempDir();
    await writeFile(dir.file('secret'), 'text', { mode: 0o600 });
    await expect(readPrivateFile(dir.file('secret'), 3)).rejects.toThrow('larger than 3 bytes');
    await chmod(dir.file('secret'), 0o640);
    await expect(readPrivateFile(dir.file('secret'))).rejects.toThrow('chmod 600');
    await expect(readPrivateFile(dir.path)).rejects.toThrow('is not a file');
    await expect(readPrivateFile(dir.file('none'))).rejects.toMatchObject({ code: 'ENOENT' });
    skip(
      spawnSync('mkfifo', [dir.file('pipe')]).error !== undefined,
      'needs mkfifo, from coreutils',
    );
    await expect(readPrivateFile(dir.file('pipe'))).rejects.toThrow('is not a file');
  });
});

describe('resolveLinks', () => {
  it('resolveLinks follows a chain to a missing file, from the real folder of each link', async ({
    skip,
  }) => {
    skip(isWindows, 'needs POSIX file modes and links');
    await using dir = await tempDir();
    await mkdir(dir.file('a', 'b'), { recursive: true });
    await symlink('a/b', dir.file('folder'));
    await symlink('../second', dir.file('a', 'b', 'first'));
    await symlink('missing', dir.file('a', 'second'));
    expect(await resolveLinks(dir.file('folder', 'first'))).toBe(
      realPath(dir.file('a', 'missing')),
    );
    expect(await resolveLinks(dir.file('folder', 'other'))).toBe(dir.file('folder', 'other'));
  });

  it.for([
    ['loop', 'ELOOP'],
    ['missing/../loop', 'a loop of symbolic links'],
  ] as const)(
    'resolveLinks rejects a link to itself as %s',
    async ([target, message], { skip }) => {
      skip(isWindows, 'needs POSIX file modes and links');
      await using dir = await tempDir();
      await symlink(target, dir.file('loop'));
      await expect(resolveLinks(dir.file('loop'))).rejects.toThrow(message);
    },
  );
});

describe('readSecretFile', () => {
  it("readSecretFile also accepts a file of root's that only its group can read", async ({
    skip,
  }) => {
    skip(process.getuid?.() !== 0, 'needs root');
    await using dir = await tempDir();
    const file = dir.file('secret');
    await writeFile(file, 'text');
    using _user = vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(1000);
    await chmod(file, 0o440);
    expect(await readSecretFile(file)).toBe('text');
    await expect(readPrivateFile(file)).rejects.toMatchObject({ code: 'not-private' });
    for (const mode of [0o644, 0o460]) {
      await chmod(file, mode);
      await expect(readSecretFile(file)).rejects.toThrow('In Kubernetes, set fsGroup');
    }
  });

  it("readSecretFile rejects a user's own file if its group can read it", async ({ skip }) => {
    skip(isWindows, 'needs POSIX file modes and links');
    await using dir = await tempDir();
    await writeFile(dir.file('secret'), 'text');
    await chmod(dir.file('secret'), 0o440);
    const uid = process.getuid?.() || 1000;
    await chown(dir.file('secret'), uid, -1);
    using _user = vi.spyOn(process as { getuid(): number }, 'getuid').mockReturnValue(uid);
    await expect(readSecretFile(dir.file('secret'))).rejects.toThrow('chmod 600');
  });
});

describe('readTextFile', () => {
  async function saveAndRead(content: Buffer, maxBytes?: number): Promise<string> {
    await using dir = await tempDir();
    await writeFile(dir.file('list'), content);
    return readTextFile(dir.file('list'), maxBytes);
  }

  it('reads UTF-8 of any length up to the limit, without its mark', async () => {
    const text = 'é'.repeat(100_000);
    expect(await saveAndRead(Buffer.from(`\uFEFF${text}`), 200_003)).toBe(text);
  });

  it.each([
    ['UTF-16', Buffer.from('\uFEFFone\r\n', 'utf16le')],
    ['appended UTF-16', Buffer.concat([Buffer.from('one\n'), Buffer.from('two\r\n', 'utf16le')])],
    ['Latin-1', Buffer.from('café', 'latin1')],
  ])('refuses %s, and says how to save it', async (_, content) => {
    await expect(saveAndRead(content)).rejects.toThrow("list isn't UTF-8 text. Save it as UTF-8");
  });

  it('refuses a file over the limit', async () => {
    await expect(saveAndRead(Buffer.from('12345'), 4)).rejects.toThrow('is larger than 4 bytes');
  });

  it.skipIf(isWindows)('stops reading a stream that never ends', () => {
    expect(() => readTextFile('/dev/zero')).toThrow('is larger than 1048576 bytes');
  });
});

describe('readRegularTextFile', () => {
  it.skipIf(isWindows)('reads through a link, but refuses a pipe without waiting', async () => {
    await using dir = await tempDir();
    await writeFile(dir.file('real'), 'text');
    await symlink(dir.file('real'), dir.file('link'));
    execFileSync('mkfifo', [dir.file('pipe')]);
    expect(readRegularTextFile(dir.file('link'))).toBe('text');
    expect(() => readRegularTextFile(dir.file('pipe'))).toThrow('is not a file, but a pipe');
  });
});

it('a file of secrets loses its mark, and only readExposedFile survives bad bytes', async () => {
  await using dir = await tempDir();
  const file = dir.file('secret');
  await writeFile(file, '\uFEFFcafé', { mode: 0o600 });
  expect([await readSecretFile(file), await readPrivateFile(file)]).toEqual(['café', 'café']);

  await writeFile(file, Buffer.from('# café\nkept\n', 'latin1'));
  await expect(readSecretFile(file)).rejects.toMatchObject({ code: 'not-utf8' });
  await expect(readPrivateFile(file)).rejects.toMatchObject({ code: 'not-utf8' });
  expect((await readExposedFile(file)).split('\n')).toContain('kept');
});

it.each([
  ['linux', ['~', '~/a'], ['~\\a', '~kim/a', './~/a']],
  ['win32', ['~', '~/a', '~\\a'], ['~kim\\a']],
] as const)('on %s, expandHome expands %j, but not %j', (platform, expanded, kept) => {
  using _platform = vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
  for (const path of expanded) expect(expandHome(path, 'home')).toBe(join('home', path.slice(2)));
  for (const path of kept) expect(expandHome(path, 'home')).toBe(path);
});
