import { spawn } from 'node:child_process';
import { accessSync, constants, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';

const NAMES = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];
const ELSEWHERE = [
  '/Applications/Chromium.app/Contents/MacOS/Chromium',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
];

const FLAGS = [
  '--headless',
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--disable-dev-shm-usage',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--disable-extensions',
];

function runs(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Path of the browser: `AEPKIT_CHROMIUM`, or an installed one. */
export function findChromium(): string | undefined {
  const named = process.env.AEPKIT_CHROMIUM;
  if (named !== undefined && named !== '') return runs(named) ? named : undefined;
  const folders = (process.env.PATH ?? '').split(delimiter);
  return [
    ...folders.flatMap((folder) => NAMES.map((name) => join(folder, name))),
    ...ELSEWHERE,
  ].find(runs);
}

/** An open browser and its error output. */
export interface OpenBrowser {
  /** Resolves when the browser ends without `close`. */
  readonly ended: Promise<string>;
  close(): Promise<void>;
}

/** Opens a page in a separate browser process with its own profile. */
export function openChromium(path: string, url: string): OpenBrowser {
  const profile = mkdtempSync(join(tmpdir(), 'aepkit-chromium-'));
  // The pipe keeps the browser open: without one, a headless browser can exit immediately.
  const child = spawn(
    path,
    [...FLAGS, '--remote-debugging-pipe', `--user-data-dir=${profile}`, url],
    {
      stdio: ['ignore', 'ignore', 'pipe', 'pipe', 'pipe'],
      detached: process.platform !== 'win32',
      env: { ...process.env, HOME: profile },
    },
  );
  let complaints = '';
  child.stderr
    ?.setEncoding('utf8')
    .on('data', (text: string) => (complaints = (complaints + text).slice(-4_000)));
  const ended = new Promise<string>((resolve) => {
    child.on('error', (error) => resolve(error.message));
    child.on('close', (code) => resolve(`${path} ended with ${code ?? 'a signal'}\n${complaints}`));
  });
  const close = async (): Promise<void> => {
    // The helper processes form a process group, which we can stop together.
    if (child.pid !== undefined && child.exitCode === null) {
      try {
        process.kill(process.platform === 'win32' ? child.pid : -child.pid, 'SIGKILL');
      } catch {
        // The process has already ended.
      }
    }
    await ended;
    rmSync(profile, { recursive: true, force: true, maxRetries: 10 });
  };
  return { ended, close };
}
