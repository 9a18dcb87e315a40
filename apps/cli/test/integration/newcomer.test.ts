// Each set of first steps has its own test. This one checks that they also work together.
import { mkdir, readFile, symlink } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';

import { launch, tempDir } from '@aepkit/testkit';
import { hasChromium, launchBrowser, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { cleanEnv } from '@aepkit/testkit/commands';
import { needs, needsCurl, skipUnless } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { bin } from '../support.js';

const ROOT = join(import.meta.dirname, '../../../..');
const PATIENCE_MS = 60_000;

skipUnless(hasChromium, NO_CHROMIUM);
needs('sh');

async function readFirstBlock(file: string, language: string): Promise<string> {
  const text = await readFile(join(ROOT, file), 'utf8');
  return text.split(`\`\`\`${language}\n`)[1]?.split('```')[0] ?? '';
}

/** Returns functions that run shell commands in the clone, as a user with an empty home folder. */
async function openShell() {
  const home = await tempDir();
  onTestFinished(() => home.remove());
  await mkdir(home.file('bin'));
  await symlink(bin, home.file('bin/aep'));
  const PATH = [home.file('bin'), dirname(process.execPath), process.env.PATH].join(delimiter);
  const env = cleanEnv(home.path, { PATH, TZ: 'UTC', no_proxy: '*' });

  function start(line: string, variables = {}) {
    const program = launch('sh', {
      args: ['-c', `exec 2>&1; ${line}`],
      cwd: ROOT,
      env: { ...env, ...variables },
    });
    onTestFinished(async () => void (await program.stop()));
    return program;
  }
  return { start, run: async (line: string) => (await start(line).exit).stdout };
}

it(
  'a newcomer follows the banner, the welcome screen, the README and the guide on one open page',
  { timeout: 180_000 },
  async () => {
    needsCurl();
    const { start, run } = await openShell();
    const monitor = start('exec aep', { AEP_PORT: '0', AEP_CAPTURE: 'redacted' });
    const [, send = '', read = ''] = await monitor.output(/read it back:\s+(.+)\n\s+(.+)\n/);

    await using browser = await launchBrowser();
    const page = await browser.newPage({ permissions: ['clipboard-read', 'clipboard-write'] });
    page.setDefaultTimeout(PATIENCE_MS);
    await page.goto(/http\S+/.exec(await run('aep access pair'))?.[0] ?? '');
    const copy = async (name: string) => {
      await page.evaluate('navigator.clipboard.writeText("")');
      await page.getByRole('button', { name }).click();
      return vi.waitUntil(
        () => page.evaluate<string>('navigator.clipboard.readText()'),
        PATIENCE_MS,
      );
    };

    // The welcome screen and the banner.
    expect(await run(await copy('Copy curl'))).toContain('"accepted":1');
    await page.getByText('curl sent progress.status').waitFor();
    expect(await run(send)).toBe('1 accepted\n');
    expect(await run(read)).toContain('hello progress.status');

    // The README.
    const readme = await readFile(join(ROOT, 'README.md'), 'utf8');
    const [, emit = ''] = /`(aep emit [^`]+)`/.exec(readme) ?? [];
    // After the first release, readers download the file.
    expect(await run(emit.replace(' events', ' docs/examples/events'))).toBe('3 accepted\n');

    // The guide's question replaces the welcome screen.
    expect(page.url()).toMatch(/welcome$/);
    const PROGRAM = await readFirstBlock('docs/kit/own-agent.md', 'js');
    const agent = start('cd apps/cli; exec node --input-type=module -e "$PROGRAM"', { PROGRAM });
    const allow = page.getByRole('button', { name: /^Allow/ });
    // A card ignores clicks just after it has moved, so keep trying, as a person would.
    await vi.waitUntil(
      async () => {
        if (await allow.isVisible()) await allow.click({ timeout: 5000 }).catch(() => undefined);
        return agent.stdout() !== '';
      },
      { timeout: PATIENCE_MS, interval: 1000 },
    );
    expect(await agent.exit).toMatchObject({ code: 0, stdout: 'Deleting them.\n' });

    // Events lists what they all sent, and so does the command that it offers, every time.
    await page.getByRole('link', { name: 'Events' }).first().click();
    await page.getByRole('button', { name: /tool\.failed/ }).waitFor();
    const tail = `${await copy('Copy aep tail')} --no-follow`;
    for (const command of [tail, tail]) {
      const output = await run(command);
      for (const text of ['from-curl', 'tool.failed', 'attention.resolved']) {
        expect(output, command).toContain(text);
      }
    }
  },
);
