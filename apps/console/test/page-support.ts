import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';

import { proveOwner } from '@aepkit/access/owner-token';
import { digest } from '@aepkit/envelope';
import { pageAddress } from '@aepkit/plugin-core';
import { ownerTokenFile } from '@aepkit/storage/data-folder';
import { buildWire, reservePort, tempDir } from '@aepkit/testkit';
import { launchBrowser } from '@aepkit/testkit/browser';
import { stubHome } from '@aepkit/testkit/system';
import type { Browser, Page } from 'playwright-core';
import { vi } from 'vitest';

import { type Collector, startCollector } from './support.js';
import { asOwner, ndjson, post } from './support.js';

/**
 * A page, and what its browser complained about: errors, requests to others, and violations of the
 * policy.
 */
export interface OpenPage {
  readonly page: Page;
  readonly problems: string[];
}

/** Size of the window, unless a test changes it. */
export const WIDE = { width: 1440, height: 900 };

/**
 * Time zone in which the tests begin at 00:01. So every run sees the same times of day, with the
 * long labels of yesterday.
 */
const TIME_ZONE = `GMT-${new Date(Date.now() - 60_000).toISOString().slice(11, 16)}`;

/** Starts a collector that may change the settings of agents in a folder. */
function start(dir: Awaited<ReturnType<typeof tempDir>>, port: number): Promise<Collector> {
  const program = {
    sources: { userConfig: dir.file('config.toml') },
    hookCommand: import.meta.filename,
    main: '/aep.js',
  };
  return startCollector({ port, data: dir.path, 'shutdown-ms': 100 }, { program });
}

/** A collector and a browser that looks at it. */
export class PageTest {
  collector: Collector;
  readonly browser: Browser;
  /** Home of the person, and data folder. */
  readonly dir: Awaited<ReturnType<typeof tempDir>>;
  #tab: OpenPage | undefined;

  private constructor(
    dir: Awaited<ReturnType<typeof tempDir>>,
    collector: Collector,
    browser: Browser,
  ) {
    this.dir = dir;
    this.collector = collector;
    this.browser = browser;
  }

  static async start(): Promise<PageTest> {
    const dir = await tempDir();
    stubHome(dir.path);
    vi.stubEnv('AEP_STATE', dir.file('state'));
    vi.stubEnv('CLAUDE_CONFIG_DIR', undefined);
    const collector = await start(dir, await reservePort());
    return new PageTest(dir, collector, await launchBrowser());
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
    return (await proveOwner(ownerTokenFile(this.dir.path)))?.token ?? '';
  }

  /**
   * Loads the page in the tab that tests share, with the key of the owner. `prepare` runs before.
   */
  async open(path = '/', prepare?: (page: Page) => Promise<unknown>): Promise<OpenPage> {
    const { hash } =
      this.#tab === undefined
        ? new URL(await pageAddress({ url: this.collector.url, token: await this.token() }))
        : { hash: '' };
    this.#tab ??= await this.#createTab();
    await prepare?.(this.#tab.page);
    await this.#tab.page.goto(`${this.collector.url}${path}${hash}`);
    return this.#tab;
  }

  /** Goes to a view as a link does. This is much cheaper than loading the page. */
  async visit(path = '/'): Promise<OpenPage> {
    await this.#tab?.page.evaluate(
      `history.pushState(null, '', '${path}'); dispatchEvent(new Event('popstate')); scrollTo(0, 0)`,
    );
    return this.#tab ?? this.open(path);
  }

  /** Undoes the routes and the window size of a test, and forgets its problems. */
  async reset(): Promise<void> {
    await this.#tab?.page.setViewportSize(WIDE);
    await this.#tab?.page.unrouteAll({ behavior: 'ignoreErrors' });
    this.#tab?.problems.splice(0);
  }

  async #createTab(): Promise<OpenPage> {
    const context = await this.browser.newContext({ viewport: WIDE, timezoneId: TIME_ZONE });
    const page = await context.newPage();
    const problems: string[] = [];
    page.on('pageerror', ({ message }) => problems.push(message));
    page.on('console', (message) => message.type() === 'error' && problems.push(message.text()));
    page.on(
      'request',
      (request) =>
        request.url().startsWith(this.collector.url) ||
        request.url().startsWith('blob:') ||
        problems.push(request.url()),
    );
    await page.addInitScript(
      `addEventListener('securitypolicyviolation', (event) => console.error(event.violatedDirective))`,
    );
    return { page, problems };
  }

  /** Imports Events. */
  async import(events: readonly object[]): Promise<void> {
    for (let at = 0; at < events.length; at += 100) {
      const body = events
        .slice(at, at + 100)
        .map((event) => `${JSON.stringify(event)}\n`)
        .join('');
      const response = await fetch(`${this.collector.url}/api/import/events`, {
        method: 'POST',
        body,
        headers: {
          'aep-version': '0.1',
          'content-type': 'application/x-ndjson',
          ...(await asOwner(this.collector)),
        },
      });
      if (!response.ok) throw new Error(await response.text());
    }
  }

  /** Returns the number of a session by its id. */
  async keyOf(id: string): Promise<number> {
    for (;;) {
      const response = await fetch(`${this.collector.url}/api/sessions?prefix=${id}`);
      const [session] = ((await response.json()) as { sessions: { sessionId: number }[] }).sessions;
      if (session !== undefined) return session.sessionId;
    }
  }

  /** Sends one Event of a session. */
  async tell(
    session: string,
    type: string,
    data: object = {},
    seq = 0,
    more: object = {},
  ): Promise<Response> {
    return post(
      this.collector.url,
      ndjson([
        buildWire({
          session,
          seq,
          type,
          run: 'r',
          capture: 'redacted',
          data,
          time: new Date().toISOString(),
          ...more,
        }),
      ]),
      await asOwner(this.collector),
    );
  }

  /** Asks for permission as Claude Code does, and waits for the answer. */
  ask(session: string, command: string): Promise<string> {
    return this.askToUse(session, 'Bash', { command });
  }

  /** As {@link ask}, for any tool. The agent then confirms the answer. */
  async askToUse(session: string, tool: string, input: object): Promise<string> {
    const use = { tool_name: tool, tool_input: input };
    const response = await this.hook(session, 'PermissionRequest', use);
    await this.hook(session, response.includes('"deny"') ? 'Stop' : 'PostToolUse', use);
    return response;
  }

  /** Sends a hook call of Claude Code about the use of a tool, and returns the response. */
  async hook(session: string, hook: string, use: object): Promise<string> {
    const call = {
      session_id: session,
      // Each use has a turn of its own.
      prompt_id: digest(JSON.stringify(use)),
      hook_event_name: hook,
      ...use,
    };
    const response = await fetch(`${this.collector.url}/hooks/claude-code`, {
      method: 'POST',
      body: JSON.stringify(call),
      headers: {
        'content-type': 'application/json',
        'aep-hold': '120000',
        ...(await asOwner(this.collector)),
      },
    });
    return response.text();
  }
}

/** Presses a key, and waits until an element has the focus and shows it. */
export async function press(page: Page, key: string, selector: string): Promise<void> {
  await page.keyboard.press(key);
  await page.locator(`${selector}:focus-visible`).waitFor();
  const isSeen = await page.evaluate(`(() => {
    const { outlineStyle, boxShadow } = getComputedStyle(document.activeElement);
    const { x, y, width, height } = document.activeElement.getBoundingClientRect();
    return (outlineStyle !== 'none' || boxShadow.includes('inset')) && document.activeElement.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  })()`);
  if (isSeen !== true) throw new Error(`the focus on ${selector} cannot be seen`);
}

const require = createRequire(import.meta.url);

interface Violation {
  readonly id: string;
  readonly nodes: readonly { readonly html: string; readonly failureSummary: string }[];
}

/**
 * Finds text that leaves the window or is cut off. Text may end in an ellipsis, or scroll in a
 * panel.
 */
const CUT_TEXTS = `[...document.querySelectorAll('body *:not(.sr-only, .sr-only *, svg *)')].filter((element) => {
  if (element.textContent === '' || !element.checkVisibility({ visibilityProperty: true })) return false;
  const { overflowX, textOverflow } = getComputedStyle(element);
  if (overflowX === 'hidden' && textOverflow !== 'ellipsis' && element.scrollWidth > element.clientWidth + 1) return true;
  for (let outer = element.parentElement; outer !== null; outer = outer.parentElement) if (getComputedStyle(outer).overflowX !== 'visible') return false;
  return element.getBoundingClientRect().right > innerWidth + 1;
}).map((element) => element.outerHTML.slice(0, 100))`;

/**
 * Returns violations of WCAG 2.2 AA in a part of the page. Checks it in both themes, on a wide
 * screen and on a phone, at 200 % and at 320 px.
 */
export async function accessibilityIssues(page: Page, selector = 'html'): Promise<string[]> {
  const issues: string[] = [];
  const resize = (width: number, height: number): Promise<unknown> =>
    page
      .setViewportSize({ width, height })
      .then(() => page.evaluate('new Promise(requestAnimationFrame)'));
  if (await page.evaluate<boolean>('globalThis.axe === undefined')) {
    await page.evaluate(await readFile(require.resolve('axe-core/axe.min.js'), 'utf8'));
  }
  // A window of 1440 × 900 has half as many pixels at 200 %.
  for (const [width, height] of [
    [320, 700],
    [720, 450],
  ] as const) {
    await resize(width, height);
    if (await page.evaluate<boolean>('document.documentElement.scrollWidth > innerWidth')) {
      issues.push(`${width} px: scrolls sideways`);
    }
    issues.push(
      ...(await page.evaluate<string[]>(CUT_TEXTS)).map((html) => `${width} px: cuts ${html}`),
    );
  }
  // A theme changes only colours.
  const rules = {
    dark: ['color-contrast', 'link-in-text-block'],
    light: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'],
  };
  for (const width of [390, 1440]) {
    await resize(width, 900);
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      const options = JSON.stringify({
        runOnly: rules[colorScheme],
        resultTypes: ['violations'],
        preload: false,
        selectors: false,
        iframes: false,
      });
      const violations = await page.evaluate<Violation[]>(
        `axe.run('${selector}', ${options}).then(({ violations }) => violations)`,
      );
      issues.push(
        ...violations.map(
          ({ id, nodes: [node] }) =>
            `${width} px, ${colorScheme}: ${id} ${node?.html.slice(0, 200)} ${node?.failureSummary}`,
        ),
      );
    }
  }
  return issues;
}
