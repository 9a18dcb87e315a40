// Follows the walkthrough of a README in a shell, where its package is installed from the tarball.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { symlink, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';

import { reservePort, tempDir } from '@aepkit/testkit';
import { startFakeOpenAi } from '@aepkit/testkit/fake-openai';
import { expect, vi } from 'vitest';

import { plainEnvironment } from '../src/nodes.js';
import type { Walkthrough } from '../src/walkthrough.js';

/** The ports that READMEs use. A free one takes their place. */
const PORT = /\b(?:3000|8787)\b/g;
/** Follows the output of each command, with its exit status. */
const STATUS = /<status (\d+)>/;
/** On a slow machine, `aep tail` says that it's still connecting. */
const SLOW_NOTICE = /^waiting for http.*\n/m;
const PATIENT = { timeout: 30_000, interval: 10 };

/**
 * Saves the files in a new folder, types the commands, and compares their output.
 *
 * @param project the folder with the `node_modules` to use
 * @param runtime the program, with its first arguments, that `node` stands for
 */
export async function follow(
  { files, steps }: Walkthrough,
  project: string,
  runtime: readonly string[] = [process.execPath],
): Promise<void> {
  const port = await reservePort();
  const withPort = (text: string): string => text.replace(PORT, String(port));

  await using folder = await tempDir();
  for (const name of ['node_modules', 'package.json']) {
    await symlink(join(project, name), folder.file(name));
  }
  for (const [name, code] of files) await writeFile(folder.file(name), withPort(code));
  // curl shows a progress meter if its output isn't a terminal.
  await writeFile(folder.file('.curlrc'), 'silent\nshow-error\n');
  const quoted = runtime.map((word) => `'${word}'`).join(' ');
  await writeFile(folder.file('node'), `#!/bin/sh\nexec ${quoted} "$@"\n`, { mode: 0o755 });

  await using model = await startFakeOpenAi(Array<string>(10).fill('Hello!'));
  await using shell = openShell(folder.path, {
    ...plainEnvironment(folder.file('node'), folder.path),
    NO_COLOR: '1',
    OPENAI_BASE_URL: model.url,
    OPENAI_API_KEY: 'none',
  });

  for (const { command, output } of steps) {
    // A reader is slow enough for a server to start, or to stop, before the next command.
    const wait = command.startsWith('kill ') ? ' && { wait $! 2>/dev/null || true; }' : '';
    await shell.type(withPort(command) + wait, withPort(output));
    // A program that prints something has shown that it's ready, and may have no TCP port.
    if (command.endsWith(' &') && output === '') await shell.waitForPort(port);
  }
}

function openShell(cwd: string, env: NodeJS.ProcessEnv) {
  const child = spawn('sh', { cwd, env, detached: true, stdio: ['pipe', 'pipe', 'inherit'] });
  const closed = once(child, 'close');
  let printed = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (printed += text));
  // If the tests are killed, the shell's input ends, and it takes its servers with it.
  child.stdin.write("exec 2>&1; trap 'kill -9 0' EXIT\n");

  return {
    /** Resolves once the command has succeeded, and it or a server has printed `output`. */
    async type(command: string, output: string): Promise<void> {
      child.stdin.write(`${command}\nprintf '<status %s>' $?\n`);
      await vi.waitFor(() => {
        expect(printed, command).toMatch(STATUS);
        const shown = printed.replace(STATUS, '').replace(SLOW_NOTICE, '').trim();
        if (!toPattern(output).test(shown)) expect(shown, command).toBe(output.trim());
      }, PATIENT);
      expect(STATUS.exec(printed)?.[1], `the exit status of ${command}`).toBe('0');
      printed = '';
    },
    async waitForPort(port: number): Promise<void> {
      await vi
        .waitFor(() => reach(port), PATIENT)
        .catch(() => expect.fail(`the server didn't start: ${printed}`));
    },
    async [Symbol.asyncDispose]() {
      // The shell leads a process group, which includes its servers.
      process.kill(-child.pid!, 'SIGKILL');
      await closed;
    },
  };
}

/** In the output shown, `…` stands for any text within a line. */
function toPattern(output: string): RegExp {
  const escaped = output.trim().replace(/[$()*+.?[\\\]^{|}]/g, '\\$&');
  return new RegExp(`^${escaped.replaceAll('…', '.*')}$`);
}

async function reach(port: number): Promise<void> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  socket.destroy();
}
