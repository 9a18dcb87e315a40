import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect, inject, it } from 'vitest';

import { findPrograms } from '../src/readme.js';
import { readWalkthrough } from '../src/walkthrough.js';
import { type Published, readReadme, ROOT } from '../src/workspace.js';

const EXAMPLE =
  /(?<=^ *```(?:[cm]?[jt]sx?|javascript|typescript|html|py|python)\b.*\n)[^]*?(?=^ *```$)/gm;
const EXPORTED_NAME = /(?<=^export )default|(?<=^export (?:async function|function|const) )\w+/gm;

/** How many of a page's examples are run by another test than `readmes` or `alone`. */
const RUN_ELSEWHERE = {
  // apps/cli: binding-guide, own-agent, plugin-examples, reset-connection, toy-log and interop.
  // Here: frameworks
  'docs/kit/own-agent.md': 4,
  'docs/kit/write-a-binding.md': 6,
  'docs/kit/write-a-log.md': 2,
  'docs/reference/compatibility.md': 2,
  'packages/plugin/README.md': 4,
  // docs/examples/support-chat
  'docs/kit/manager-approval.md': 1,
  'docs/kit/support-chat.md': 3,
  // packages/ai-sdk: chat
  'packages/ai-sdk/README.md': 4,
  // packages/monitor: adapters
  'docs/contributing/adapters.md': 1,
  // packages/server: frameworks, recipes-browser, next and components. Here: recipes and runtimes
  'docs/kit/nextjs.md': 1,
  'docs/kit/recipes.md': 3,
  'packages/binding-http/README.md': 3,
  'packages/binding-sse/README.md': 5,
  'packages/binding-ws/README.md': 3,
  'packages/client/README.md': 1,
  'packages/server/README.md': 4,
  // tools/network: guides
  'docs/kit/export.md': 1,
  'docs/kit/partitions.md': 1,
  // tools/scripts: walkthroughs
  'README.md': 1,
  'docs/kit/first-steps.md': 3,
  'docs/kit/process-events.md': 5,
  'docs/kit/subscriptions.md': 2,
  // tools/site: schemas
  'docs/reference/http.md': 1,
};

/** Returns the files of a walkthrough that a command runs, and those that they import. */
function runByReadmes(each: Published): string[] {
  const { files = [], steps = [] } = readWalkthrough(readReadme(each)) ?? {};
  const named = (isUsed: (name: string) => boolean) =>
    [...files].filter(([name]) => isUsed(name)).map(([, code]) => code);
  const started = named((name) => steps.some(({ command }) => command.includes(` ${name}`)));
  return [...started, ...named((name) => started.some((code) => code.includes(`'./${name}'`)))];
}

/** Importing a program doesn't run what it exports, so the driver has to use that. */
function runByAlone(each: Published): string[] {
  const path = join(each.folder, 'test/alone.mjs');
  const words = existsSync(path) ? readFileSync(path, 'utf8').split(/\W+/) : [];
  return findPrograms(readReadme(each)).filter((program) =>
    (program.match(EXPORTED_NAME) ?? []).every((name) => words.includes(name)),
  );
}

it('every example in the documentation is run by a test', () => {
  const pages = globSync('**/*.md', { cwd: ROOT, exclude: ['api', '**/node_modules', '**/dist'] });
  const counts = pages.flatMap((page) => {
    const path = join(ROOT, page);
    const run = inject('packages')
      .filter(({ folder }) => path.startsWith(join(folder, '/')))
      .flatMap((each) => [...runByReadmes(each), ...runByAlone(each)]);
    const examples = readFileSync(path, 'utf8').match(EXAMPLE) ?? [];
    const others = examples.filter((example) => !run.some((code) => code.includes(example)));
    return others.length > 0 ? [[page, others.length] as const] : [];
  });
  expect(Object.fromEntries(counts), 'see "Write examples" in ../README.md').toEqual(RUN_ELSEWHERE);
});
