import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { succeed } from './command.js';
import { projectFolder } from './lab-paths.js';
import { plainEnvironment } from './nodes.js';
import type { Published } from './workspace.js';

/** Result of testing a package. */
export interface TrialResult {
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

/** Options of {@link tryOn}. */
interface TryOptions {
  /** Path of Node, Bun or Deno. Default: the Node that runs the tests. */
  readonly node?: string;
  /** Arguments of that runtime before the program. */
  readonly flags?: readonly string[];
  readonly program?: './main.js' | './main.browser.js';
  /** Passed to the test driver. */
  readonly context?: object;
}

/** Runs an installed package in a new folder. */
export async function tryOn(
  lab: string,
  each: Published,
  { node = process.execPath, flags = [], program = './main.js', context = {} }: TryOptions,
): Promise<TrialResult> {
  mkdirSync(join(lab, 'runs'), { recursive: true });
  const cwd = mkdtempSync(join(lab, 'runs', `${each.short}-`));
  try {
    const args = [join(projectFolder(lab, each), 'run.mjs'), program, JSON.stringify(context)];
    const env = plainEnvironment(node, cwd);
    return JSON.parse(
      await succeed(node, [...flags, ...args], { cwd, env, timeoutMs: 60_000 }),
    ) as TrialResult;
  } finally {
    rmSync(cwd, { recursive: true, force: true, maxRetries: 5 });
  }
}
