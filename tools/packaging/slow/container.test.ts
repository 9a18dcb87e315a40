// Runs the steps of the Containerfile without an engine, with a folder in the place of `/`.
import { cpSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';

import { buildWire, launch, tempDir } from '@aepkit/testkit';
import { REAL_HOME_ENV } from '@aepkit/testkit/home';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished } from 'vitest';

import { command, succeed } from '../src/command.js';
import { ROOT } from '../src/workspace.js';

const TIMEOUT_MS = 900_000;
const TOKEN = 'token-of-the-container-0123456789';
const IGNORED = new Set(['.git', '.turbo', 'dist', 'node_modules']);

const STAGES = readFileSync(join(ROOT, 'deploy/Containerfile'), 'utf8')
  .split(/^FROM /m)
  .slice(1)
  .map((text) => {
    const [base, , name] = text.split(/\s/);
    return { base, name, text };
  });

/** Returns the arguments of a stage's instructions of one kind, including those it inherits. */
function read(stage: string | undefined, instruction: string): string[] {
  const found = STAGES.find(({ name }) => name === stage);
  if (found === undefined) return [];
  const own = found.text.match(new RegExp(`(?<=^${instruction} ).*`, 'gm')) ?? [];
  return [...read(found.base, instruction), ...own];
}

const parseCommand = (text = '[]'): string[] => JSON.parse(text.replace(/^CMD /, '')) as string[];

it.each([
  { target: 'the default target', stage: STAGES.at(-1)?.name, page: 404 },
  { target: 'the target monitor', stage: 'monitor', page: 200 },
])(
  '$target stores Events, and passes its health check',
  { timeout: TIMEOUT_MS },
  async ({ stage, page }) => {
    needs('sh');
    await using dir = await tempDir();
    const relocate = (text: string): string =>
      text.replaceAll(/(?<=[ =])\/(?=opt\/|usr\/|data\b)/g, `${dir.path}/`);
    const source = dir.file('source');
    cpSync(ROOT, source, {
      recursive: true,
      filter: (path) => path === ROOT || !IGNORED.has(basename(path)),
    });
    mkdirSync(dir.file('usr/local/bin'), { recursive: true });

    const [builder] = /(?<=--from=)\S+/.exec(read(stage, 'COPY').join()) ?? [];
    const buildEnv = { TURBO_CACHE_DIR: join(ROOT, '.turbo/cache'), ...REAL_HOME_ENV };
    for (const step of [...read(builder, 'RUN'), ...read(stage, 'RUN')]) {
      // Only the image has the user "node".
      const line = relocate(step).replace('-o node -g 0', '');
      await succeed('sh', ['-c', line], { cwd: source, env: buildEnv, timeoutMs: TIMEOUT_MS });
    }
    rmSync(source, { recursive: true });
    expect(statSync(dir.file('data')).mode & 0o777).toBe(0o770);

    const variables = read(stage, 'ENV').flatMap((line) => relocate(line).split(' '));
    const env = {
      ...Object.fromEntries(variables.map((pair) => pair.split('=') as [string, string])),
      PATH: `${dir.file('usr/local/bin')}${delimiter}${process.env.PATH}`,
      AEP_HOST: '127.0.0.1',
      AEP_PORT: '0',
      AEP_TOKEN: TOKEN,
    };
    const [program = '', ...args] = ['ENTRYPOINT', 'CMD'].flatMap((kind) =>
      parseCommand(read(stage, kind).at(-1)),
    );
    const server = launch(program, { args, env, cwd: dir.path });
    onTestFinished(async () => void (await server.stop()));
    const [url, port] = await server.output(/http:\/\/127\.0\.0\.1:(\d+)(?=\D)/);

    const headers = {
      authorization: `Bearer ${TOKEN}`,
      'aep-version': '0.1',
      'content-type': 'application/json',
    };
    const stored = await fetch(`${url}/events`, {
      method: 'POST',
      headers,
      body: buildWire().json,
    });
    const script = await fetch(`${url}/assets/main.mjs`);
    expect([stored.status, script.status]).toEqual([202, page]);
    expect(read(stage, 'USER')).toEqual(['1000']);

    const [, ...check] = parseCommand(read(stage, 'HEALTHCHECK').at(-1));
    const checkHealth = async () =>
      (await command(process.execPath, check, { cwd: dir.path, env: { AEP_PORT: port } })).code;
    expect(await checkHealth()).toBe(0);
    expect((await server.stop()).code).toBe(0);
    expect(await checkHealth()).toBe(1);
  },
);
