import { readOwnerToken } from '@aepkit/endpoint/owner-token';
import { buildWire, tempDir } from '@aepkit/testkit';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { vi } from 'vitest';

import { findChromium } from '../../../packaging/src/chromium.js';
import { ownerTokenFile } from '../src/data-folder.js';
import { type Collector, startCollector } from '../src/index.js';
import { pageAddress } from '../src/page-address.js';
import { ndjson, post } from './support.js';

export const chromiumPath: string | undefined = findChromium();

/** A page, and what its browser complained about: errors, requests to others, and violations of the policy. */
export interface OpenPage {
  readonly page: Page;
  readonly problems: readonly string[];
}

/** Time zone in which the tests begin at 00:01. So every run sees the same times of day, with the long labels of yesterday. */
const TIME_ZONE = `GMT-${new Date(Date.now() - 60_000).toISOString().slice(11, 16)}`;

/** Starts a collector that may change the settings of agents in a folder. */
function start(dir: Awaited<ReturnType<typeof tempDir>>, port: number): Promise<Collector> {
  const program = { sources: { userConfig: dir.file('config.toml') }, hookCommand: import.meta.filename, main: '/aep.js' };
  return startCollector({ port, data: dir.path, 'shutdown-ms': 100 }, undefined, program);
}

/** A collector and a browser that looks at it. */
export class PageTest {
  collector: Collector;
  readonly browser: Browser;
  /** Home of the person, and data folder. */
  readonly dir: Awaited<ReturnType<typeof tempDir>>;

  private constructor(dir: Awaited<ReturnType<typeof tempDir>>, collector: Collector, browser: Browser) {
    this.dir = dir;
    this.collector = collector;
    this.browser = browser;
  }

  static async start(): Promise<PageTest> {
    const dir = await tempDir();
    vi.stubEnv('HOME', dir.path);
    vi.stubEnv('AEP_STATE', dir.file('state'));
    vi.stubEnv('CLAUDE_CONFIG_DIR', undefined);
    const collector = await start(dir, 0);
    return new PageTest(dir, collector, await chromium.launch({ executablePath: chromiumPath!, args: ['--no-sandbox'] }));
  }

  async close(): Promise<void> {
    await this.browser.close();
    await this.collector.close();
    vi.unstubAllEnvs();
    await this.dir.remove();
  }

  /** Starts the collector again at the same address, with the same data. */
  async restart(meanwhile: () => Promise<unknown>): Promise<void> {
    const { port } = this.collector;
    await this.collector.close();
    await meanwhile();
    this.collector = await start(this.dir, port);
  }

  async token(): Promise<string> {
    return (await readOwnerToken(ownerTokenFile(this.dir.path)))?.token ?? '';
  }

  /** Opens the page as the collector's owner. */
  async open(path = '/', options: BrowserContextOptions = {}, prepare?: (page: Page) => Promise<unknown>): Promise<OpenPage> {
    const context = await this.browser.newContext({ viewport: { width: 1440, height: 900 }, timezoneId: TIME_ZONE, ...options });
    const page = await context.newPage();
    const problems: string[] = [];
    page.on('pageerror', ({ message }) => problems.push(message));
    page.on('console', (message) => message.type() === 'error' && problems.push(message.text()));
    page.on('request', (request) => request.url().startsWith(this.collector.url) || request.url().startsWith('blob:') || problems.push(request.url()));
    await prepare?.(page);
    const { hash } = new URL(await pageAddress({ url: this.collector.url, token: await this.token() }));
    await page.goto(`${this.collector.url}${path}${hash}`);
    return { page, problems };
  }

  /** Imports Events. */
  async import(events: readonly object[]): Promise<void> {
    for (let at = 0; at < events.length; at += 100) {
      const body = events.slice(at, at + 100).map((event) => `${JSON.stringify(event)}\n`).join('');
      const response = await fetch(`${this.collector.url}/api/import/events`, { method: 'POST', body, headers: { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' } });
      if (!response.ok) throw new Error(await response.text());
    }
  }

  /** Returns the number of a session by its id. */
  async keyOf(id: string): Promise<number> {
    for (;;) {
      const response = await fetch(`${this.collector.url}/api/sessions?id=${id}`);
      const [session] = ((await response.json()) as { sessions: { key: number }[] }).sessions;
      if (session !== undefined) return session.key;
    }
  }

  /** Sends one Event of a session. */
  tell(session: string, type: string, data: object = {}, seq = 0, more: object = {}): Promise<Response> {
    return post(this.collector.url, ndjson([buildWire({ session, seq, type, run: 'r', capture: 'redacted', data, time: new Date().toISOString(), ...more })]));
  }

  /** Asks for permission as Claude Code does, and waits for the answer. */
  async ask(session: string, command: string): Promise<string> {
    const question = { session_id: session, prompt_id: 'p', hook_event_name: 'PermissionRequest', tool_name: 'Bash', tool_input: { command } };
    const response = await fetch(`${this.collector.url}/hooks/claude-code`, { method: 'POST', body: JSON.stringify(question), headers: { 'content-type': 'application/json', 'aep-hold': '20000' } });
    return response.text();
  }
}
