import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { afterEach, describe, expect, it, vi } from 'vitest';

import { openBrowser } from '../../src/monitor/open-browser.js';

const PAGE = 'http://127.0.0.1:8787/';
const ADDRESS = `${PAGE}#code=secret`;

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

async function follow(url: string): Promise<string | null> {
  return (await fetch(url, { redirect: 'manual' })).headers.get('location');
}

describe('on Linux', () => {
  needs('the programs of Linux');

  it('the browser gets an address without the code, which leads to the code once and only for its user', async () => {
    await using folder = await tempDir();
    const script = `echo "$1" > ${folder.file('url')}`;
    await writeFile(folder.file('browser'), `#!/bin/sh\n${script}`, { mode: 0o755 });
    vi.stubEnv('HOME', folder.path);
    vi.stubEnv('BROWSER', folder.file('browser'));

    const opened = openBrowser(ADDRESS);
    const readUrl = () => readFile(folder.file('url'), 'utf8');
    await expect.poll(readUrl).toMatch(/\n$/);
    const url = await readUrl();
    expect(url).not.toContain('secret');
    expect(await follow(new URL('/guess', url).href)).toBe(PAGE);

    const linux = process as Required<NodeJS.Process>;
    const otherUid = linux.getuid() + 1;
    const otherUser = vi.spyOn(linux, 'getuid').mockReturnValue(otherUid);
    expect(await follow(url)).toBe(PAGE);
    otherUser.mockRestore();

    expect(await follow(url)).toBe(ADDRESS);
    await opened;
    await expect(follow(url)).rejects.toThrow('fetch failed');
  });

  it('a browser in a project is not started', async () => {
    await using home = await tempDir();
    await mkdir(home.file('shop/.git'), { recursive: true });
    await writeFile(home.file('shop/open'), '#!/bin/sh\necho > ~/ran; exit 1', { mode: 0o755 });
    vi.stubEnv('HOME', home.path);
    vi.stubEnv('BROWSER', home.file('shop/open'));
    await openBrowser(ADDRESS);
    expect(await readdir(home.path)).toEqual(['shop']);
  });

  it('openBrowser resolves if the browser is missing', async () => {
    vi.stubEnv('BROWSER', '/no/such/browser');
    await expect(openBrowser(ADDRESS)).resolves.toBeUndefined();
  });
});
