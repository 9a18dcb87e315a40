// Frameworks are large, so only these tests install them, in a project outside the workspace.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { launch, tempDir } from '@aepkit/testkit';
import { expect } from 'vitest';

export const ROOT = join(import.meta.dirname, '../../..');
export const VERSIONS = { next: '16.5.3', react: '19.3.1', 'react-dom': '19.3.1', ai: '7.1.30' };

export const readExample = (path: string) =>
  readFileSync(join(ROOT, 'docs/examples', path), 'utf8');

type Env = Record<string, string | undefined>;

export async function createProject(projectEnv: Env) {
  const dir = await tempDir();
  // create-next-app refuses a name with capital letters.
  const cwd = dir.file('my-app');
  mkdirSync(cwd);

  function write(files: Record<string, string>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true });
      writeFileSync(join(cwd, name), text);
    }
  }

  function start(script: string, ownEnv?: Env) {
    const env = { ROOT, INIT_CWD: cwd, NEXT_TELEMETRY_DISABLED: '1', ...projectEnv, ...ownEnv };
    return launch('sh', { args: ['-ec', script], cwd, env });
  }

  async function run(script: string): Promise<string> {
    const { code, stdout, stderr } = await start(script).exit;
    expect(code, stdout + stderr).toBe(0);
    return stdout;
  }

  const shell = (line: string, env?: Env) => start(`exec ${line}`, env);
  return { write, shell, run, remove: dir.remove };
}
