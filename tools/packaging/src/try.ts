import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { command } from './command.js';
import { projectFolder } from './lab.js';
import { plainEnvironment } from './nodes.js';
import type { Published } from './workspace.js';

/** Result of testing a package. */
export interface Tried {
  /**
   * Exports of each entry by name: the value of a constant as JSON, and the kind of anything else.
   */
  readonly entries: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** Output of the programs in the README. */
  readonly logged: readonly (readonly unknown[])[];
  /** Result of the test driver, and the result that it expected. */
  readonly result?: unknown;
  readonly expected?: unknown;
}

/** Runs an installed package with a given Node version in a new folder. */
export async function tryOn(
  node: string,
  lab: string,
  each: Published,
  program: 'run.js' | 'run.browser.js' = 'run.js',
  context: unknown = {},
): Promise<Tried> {
  mkdirSync(join(lab, 'runs'), { recursive: true });
  const cwd = mkdtempSync(join(lab, 'runs', `${each.short}-`));
  try {
    const args = [join(projectFolder(lab, each), program), JSON.stringify(context)];
    const { code, stdout, stderr } = await command(node, args, {
      cwd,
      env: plainEnvironment(node, cwd),
      timeoutMs: 60_000,
    });
    if (code !== 0) {
      throw new Error(
        `${program} of ${each.name} on ${node} ended with ${code ?? 'a signal'}:\n${stderr}${stdout}`,
      );
    }
    return JSON.parse(stdout) as Tried;
  } finally {
    rmSync(cwd, { recursive: true, force: true, maxRetries: 5 });
  }
}
