// WebKit, the engine of Safari, as WebKitGTK. Playwright needs a build of its own, so this file
// speaks the few commands of WebDriver that tests need.
import { spawn, spawnSync } from 'node:child_process';
import { text } from 'node:stream/consumers';

import { vi } from 'vitest';

import { reservePort } from './ports.js';
import { tempDir } from './process.js';

const MAX_WAIT_MS = 60_000;

/** Whether this machine has the Debian packages `webkit2gtk-driver` and `xvfb`. */
export const hasWebKit: boolean = ['WebKitWebDriver', 'Xvfb'].every(
  (program) => spawnSync('which', [program]).status === 0,
);

/** A window of WebKit. `await using` closes it. */
export interface WebKit extends AsyncDisposable {
  goto(url: string): Promise<unknown>;
  /** Returns the value of an expression in the page. */
  evaluate(expression: string): Promise<unknown>;
}

/** Starts WebKit with an empty profile, on a screen of its own. */
export async function launchWebKit(): Promise<WebKit> {
  await using stack = new AsyncDisposableStack();
  const home = stack.use(await tempDir());
  const port = await reservePort();
  const env = {
    PATH: process.env.PATH,
    HOME: home.path,
    DISPLAY: await startScreen(stack),
    // A container may not allow the sandbox, and has no graphics card.
    WEBKIT_DISABLE_SANDBOX_THIS_IS_DANGEROUS: '1',
    WEBKIT_DISABLE_COMPOSITING_MODE: '1',
    NO_AT_BRIDGE: '1',
  };
  const driver = spawn('WebKitWebDriver', [`--port=${port}`], { env, stdio: 'ignore' });
  stack.defer(() => void driver.kill());

  const url = `http://127.0.0.1:${port}`;
  await vi.waitFor(() => send('GET', `${url}/status`), MAX_WAIT_MS);
  const created = await send('POST', `${url}/session`, { capabilities: {} });
  const session = `${url}/session/${(created as { sessionId: string }).sessionId}`;
  stack.defer(async () => {
    await send('DELETE', session);
  });

  const resources = stack.move();
  return {
    goto: (address) => send('POST', `${session}/url`, { url: address }),
    evaluate: (expression) =>
      send('POST', `${session}/execute/sync`, { script: `return ${expression}`, args: [] }),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

/** Starts Xvfb, and returns its value for `DISPLAY`. */
async function startScreen(stack: AsyncDisposableStack): Promise<string> {
  const args = ['-displayfd', '1', '-nolisten', 'tcp', '-screen', '0', '1440x900x24'];
  const screen = spawn('Xvfb', args, { stdio: ['ignore', 'pipe', 'ignore'] });
  stack.defer(() => void screen.kill());
  // It prints the number of a free display when it is ready, and closes the output.
  return `:${(await text(screen.stdout)).trim()}`;
}

async function send(method: string, url: string, body?: object): Promise<unknown> {
  const response = await fetch(url, { method, body: body ? JSON.stringify(body) : null });
  const { value } = (await response.json()) as { value: unknown };
  if (!response.ok) throw new Error(`${method} ${url}: ${JSON.stringify(value)}`);
  return value;
}
