import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { expect, inject, it, onTestFinished } from 'vitest';

import { command, succeed } from '../src/command.js';
import { withAbsoluteLinks } from '../src/readme.js';
import { readManifest, ROOT } from '../src/workspace.js';

const DRY_RUN = ['tools/packaging/dist/release.js', '--dry-run', '--repository'];
const REPOSITORY = 'https://github.com/example/aepkit';

it('a dry run of the release packs every package with its metadata, its licence and links that work', async () => {
  const output = await succeed(
    process.execPath,
    [...DRY_RUN, 'https://me:secret@github.com/example/aepkit.git'],
    { cwd: ROOT },
  );
  const folder = /^Would publish .* Their files are in (.+)$/m.exec(output)![1]!;
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const { name, short, manifest } of inject('packages')) {
    const staged = join(folder, 'packages', short);
    expect(output).toContain(`${name}@${manifest.version}`);
    expect(readManifest(staged)).toMatchObject({
      name,
      repository: { url: `git+${REPOSITORY}.git` },
      bugs: `${REPOSITORY}/issues`,
    });
    expect(['dist', 'LICENSE'].filter((file) => !existsSync(join(staged, file)))).toEqual([]);
    const readme = readFileSync(join(staged, 'README.md'), 'utf8');
    expect(readme).not.toMatch(/\]\((?:\.\.?|docs)\//);
    for (const [link, path] of readme.matchAll(
      /example\/aepkit\/(?:blob|raw)\/v[^/]+\/([^)"#]+)/g,
    )) {
      expect(existsSync(join(ROOT, path!)), link).toBe(true);
    }
  }
});

it('the release asks for the address of the repository if it has none', async () => {
  expect(await command(process.execPath, [...DRY_RUN, '../clone'], { cwd: ROOT })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Add --repository'),
  });
});

it('the release changes relative links and pictures, but not code or other links', () => {
  const same = '[a](#b) [c](https://d.example) `e[0](f)`\n```\ng[0](h)\n```\n';
  expect(
    withAbsoluteLinks(`${same}[\`hub\`](../hub#use) <img src="a.png">`, 'packages/x', 'R', 'v1'),
  ).toBe(`${same}[\`hub\`](R/blob/v1/packages/hub#use) <img src="R/raw/v1/packages/x/a.png">`);
});
