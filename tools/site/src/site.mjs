// Builds the site from four parts: the Markdown pages, the TypeDoc reference, the schemas with the
// OpenAPI documents, and the demo. The workspace must be built first.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { consoleFolder } from '@aepkit/console';
import { ROUTES } from '@aepkit/model/api';
import { describeApi } from '@aepkit/model/api/server';

import { describeCommands, describeSettings } from './commands.mjs';
import { describeHttpApi } from './http-api.mjs';
import { findBrokenLinks } from './links.mjs';
import {
  listSources,
  readContents,
  readSource,
  ROOT,
  toLlmsText,
  toPage,
  toRoute,
} from './pages.mjs';
import { writeReference } from './reference.mjs';
import { describeSchemaFiles, listSchemaFiles } from './schemas.mjs';

const VITEPRESS = join(ROOT, 'tools/site/vitepress');
/** Holds what VitePress reads (`pages` and `site.json`) and what it writes (`html`). */
const WORK = join(VITEPRESS, 'dist');
const PAGES = join(WORK, 'pages');

/**
 * Replaces `folder` with the site, and returns its problems.
 *
 * @param options.url where the site will be served, with a slash at the end
 * @param options.repository the repository's web address, for links to source files
 */
export async function buildSite(folder, { url, repository }) {
  for (const old of [folder, WORK]) rmSync(old, { recursive: true, force: true });
  const contents = readContents();
  await Promise.all([installVitePress(), writePages(repository)]);
  write(join(WORK, 'site.json'), JSON.stringify({ base: url.pathname, repository, ...contents }));

  // VitePress runs in its own process, so it can use a second core while TypeDoc blocks this one.
  const [, isReferenceValid] = await Promise.all([
    run(process.execPath, ['node_modules/vitepress/bin/vitepress.js', 'build'], { cwd: VITEPRESS }),
    writeReference(join(folder, 'api'), url),
  ]);

  cpSync(join(WORK, 'html'), folder, { recursive: true });
  cpSync(join(consoleFolder(), 'demo'), join(folder, 'demo'), { recursive: true });
  cpSync(join(consoleFolder(), 'assets/icon.svg'), join(folder, 'icon.svg'));
  cpSync(join(consoleFolder(), 'assets/OFL.txt'), join(folder, 'assets/OFL.txt'));
  // llms.txt links to the Markdown of each page.
  cpSync(PAGES, folder, { recursive: true });
  write(join(folder, 'llms.txt'), toLlmsText(contents, url));

  const problems = findBrokenLinks(folder, url);
  return isReferenceValid ? problems : [...problems, 'TypeDoc has warnings, which are shown above'];
}

function installVitePress() {
  const install = 'install --frozen-lockfile --loglevel=warn';
  // On Windows, `npm` is a `.cmd` file, which only a shell runs.
  return run(`npm run -s pnpm -- --dir tools/site/vitepress ${install}`, [], {
    cwd: ROOT,
    shell: true,
  });
}

async function writePages(repository) {
  const sources = await listSources();
  const commands = await describeCommands();
  for (const file of sources) {
    const text = readSource(file).replace(/<!-- .* every command here\. -->[^]*/, () => commands);
    const downloads = /<!-- .* every file here\. -->/.test(text) ? describeSchemaFiles() : '';
    const settings = /<!-- .* every setting here\. -->/.test(text) ? await describeSettings() : '';
    const page = toPage(file, text, { sources, repository });
    write(join(PAGES, toRoute(file)), page + downloads + settings);
  }
  const [example] = /^```js\n\/\/ On your server[^]*?^```$/m.exec(
    readSource('docs/kit/support-chat.md'),
  );
  const home = readSource('tools/site/vitepress/home.md');
  write(
    join(PAGES, 'index.md'),
    home.replace(/<!-- The support chat's example .*/, () => example),
  );
  for (const [file, schema] of Object.entries(listSchemaFiles())) {
    write(join(PAGES, file), JSON.stringify(schema, undefined, 2));
  }
  cpSync(join(ROOT, 'docs/images'), join(PAGES, 'images'), { recursive: true });

  const { version } = JSON.parse(readSource('apps/cli/package.json'));
  const openApi = describeApi(Object.values(ROUTES), { title: 'aepkit monitor', version });
  write(join(PAGES, 'openapi.json'), JSON.stringify(openApi, undefined, 2));
  write(join(PAGES, 'reference/openapi.md'), describeHttpApi(openApi));
}

function write(file, text) {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

async function run(program, args, options) {
  const [code] = await once(spawn(program, args, { ...options, stdio: 'inherit' }), 'close');
  if (code !== 0) throw new Error(`${[program, ...args].join(' ')} exited with ${code}`);
}
