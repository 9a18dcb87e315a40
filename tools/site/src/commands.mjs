// Collects the help of every command and setting from the built `aep`.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { ROOT } from './pages.mjs';

async function aep(...args) {
  const program = [join(ROOT, 'apps/cli/bin/aep.js'), ...args];
  // Help can name folders of the user, and those of whoever builds the site don't belong in it.
  const env = { HOME: '/home/you', NO_COLOR: '1' };
  return (await promisify(execFile)(process.execPath, program, { env })).stdout;
}

const listNames = (help) => help.match(/(?<=^ {2})[a-z][a-z-]*(?= )/gm) ?? [];

async function describeCommand(words) {
  const help = await aep(...words, '--help');
  const heading = '#'.repeat(words.length + 2);
  const subcommands = listNames(/^Commands:\n(?: .*\n)+/m.exec(help)?.[0] ?? '');
  const sections = subcommands
    .filter((name) => name !== 'help')
    .map((name) => describeCommand([...words, name]));
  const own = `${heading} aep ${words.join(' ')}\n\n\`\`\`text\n${help}\`\`\`\n`;
  return [own, ...(await Promise.all(sections))].join('\n');
}

/** Returns a Markdown section with every setting. */
export async function describeSettings() {
  return `\n## All settings\n\n\`\`\`text\n${await aep('config', 'list')}\`\`\`\n`;
}

/** Returns a Markdown section for each command and subcommand. */
export async function describeCommands() {
  const sections = [];
  for (const name of listNames(await aep('help', 'all'))) {
    sections.push(await describeCommand([name]));
  }
  return sections.join('\n');
}
