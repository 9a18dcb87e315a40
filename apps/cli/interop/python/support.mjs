import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';

import { launch } from '@aepkit/testkit';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { beforeAll, expect, inject, onTestFinished } from 'vitest';

const python = inject('python');

export const read = (path) => readFileSync(new URL(path, import.meta.url), 'utf8');

/** Skips a file's tests without Python. In CI, it fails them instead. */
export function needsPython() {
  needs('POSIX paths');
  const reason = 'needs python3 3.11 or later, with venv. On Debian: apt-get install python3-venv';
  if (process.env.CI) beforeAll(() => void expect(python, reason).toBeDefined());
  else skipUnless(python !== undefined, reason);
}

/** Returns the first match in the docs, with `url` in place of the default address. */
export function fromDocs(pattern, url) {
  const pages = ['kit/own-agent.md', 'reference/compatibility.md'];
  const text = pages.map((page) => read(`../../../../docs/${page}`)).join('');
  const [found] = pattern.exec(text) ?? expect.fail(`Nothing in the docs matches ${pattern}`);
  return found.replaceAll('http://127.0.0.1:8787', url);
}

/** Runs a program that has to succeed, and returns its output. `variables` are `NAME=value`. */
export async function runPython(code, variables) {
  // Inherit nothing: a developer's variables could turn on tracing to LangSmith, or name a proxy.
  const args = ['-i', `HOME=${homedir()}`, ...variables, python, '-c', read('offline.py') + code];
  const program = launch('env', { args, cwd: homedir() });
  onTestFinished(() => program.stop('SIGKILL'));
  const exit = await program.exit;
  expect(exit.code, exit.stderr).toBe(0);
  return exit.stdout;
}
