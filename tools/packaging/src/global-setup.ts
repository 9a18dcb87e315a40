import { mkdtempSync, realpathSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import type { TestProject } from 'vitest/node';

import { buildLab } from './lab.js';
import { downloadNodes, type NodeBinary } from './nodes.js';
import type { Published } from './workspace.js';

declare module 'vitest' {
  interface ProvidedContext {
    /** The folder with all installations. */
    lab: string;
    /** Information about the installed packages. */
    packages: readonly Published[];
    /** The Node versions to test them on. */
    nodes: readonly NodeBinary[];
  }
}

/** Packs and installs all packages once for the tests of this folder. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const lab = realpathSync(mkdtempSync(join(tmpdir(), 'aepkit-lab-')));
  const remove = (): Promise<void> => rm(lab, { recursive: true, force: true, maxRetries: 5 });
  try {
    project.provide('packages', await buildLab(lab));
    project.provide('nodes', await downloadNodes(join(lab, 'nodes')));
  } catch (error) {
    await remove();
    throw error;
  }
  project.provide('lab', lab);
  return remove;
}
