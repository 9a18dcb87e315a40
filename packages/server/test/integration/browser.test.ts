import { connect } from '@aepkit/client/http';
import { buildEvent, reservePort } from '@aepkit/testkit';
import { hasChromium, launchBrowser, NO_CHROMIUM, openBlankPage } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

import { createServer } from '../../src/index.js';

const token = 'a-token-of-the-tests';
const inRepository = (path: string) => new URL(`../../../../${path}`, import.meta.url);

const PROGRAM = `
  import { connect } from '@aepkit/client/http';

  async function showEvents(url, token) {
    const show = (text) => document.body.append(text + ' ');
    function onStatus({ type, detail, reason }) {
      if (type === 'open') show('Live');
      if (type === 'closed') show('Offline: ' + (detail ?? reason));
    }
    try {
      for await (const event of connect(url, { token }).subscribe({ from: 'all', onStatus })) {
        show(event.agent + ': ' + event.data.message);
      }
    } catch (error) {
      show('Refused: ' + error.message);
    }
  }
`;

/** Runs the program, and returns the page's text once it matches `until`. */
const MAIN = `
  export async function main({ url, token, until }) {
    document.body.replaceChildren();
    const { promise, resolve } = Promise.withResolvers();
    const check = () => new RegExp(until).test(document.body.innerText) && resolve(document.body.innerText);
    new MutationObserver(check).observe(document.body, { subtree: true, childList: true });
    showEvents(url, token);
    return promise;
  }
`;

/** Bundles a program, with a client's source in place of the one that it imports. */
async function bundle(contents: string, entry: string): Promise<string> {
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: import.meta.dirname },
    alias: { '@aepkit/client/http': inRepository(`packages/client/src/${entry}`).pathname },
    bundle: true,
    format: 'esm',
    write: false,
  });
  return outputFiles[0]!.text;
}

describe('in Chromium', () => {
  skipUnless(hasChromium, NO_CHROMIUM);
  let browser: Awaited<ReturnType<typeof launchBrowser>>;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  describe.each([
    ['HTTP', 'http/index.ts'],
    ['WebSocket', 'index.ts'],
  ])('a page on another origin, over %s', (_transport, entry) => {
    async function show(given: { allows?: boolean; url?: string; token?: string; until: string }) {
      await using page = await openBlankPage(browser);
      const allowedOrigins = given.allows === false ? [] : [page.origin];
      await using aep = createServer({ basePath: '/aep', token, allowedOrigins });
      const base = await aep.listen(0);
      const data = { message: '<b>Hello</b>' };
      const event = buildEvent({ type: 'progress.status', capture: 'redacted', data });
      await connect(base, { token }).send(event);

      const url = new URL(given.url ?? base, base).href;
      const text = await page.run(await bundle(PROGRAM + MAIN, entry), { token, ...given, url });
      return String(text).replace(page.origin, 'ORIGIN');
    }

    it('lists Events as text', async () => {
      expect(await show({ until: 'Hello|Refused' })).toMatch(/^Live\s+\S+: <b>Hello<\/b>$/);
    });

    it('names the origin that the server has to allow', async () => {
      expect(await show({ allows: false, until: 'Refused' })).toMatch(/CORS.* add ORIGIN to/);
    });

    it('names a wrong token', async () => {
      expect(await show({ token: `wrong-${token}`, until: 'Refused' })).toMatch(/token/);
    });

    it('names a wrong path', async () => {
      expect(await show({ url: '/elsewhere', until: 'Refused' })).toMatch(/path/);
    });

    it("doesn't blame CORS for a server that is down", async () => {
      const url = `http://127.0.0.1:${await reservePort()}`;
      expect(await show({ url, until: 'Offline' })).toContain("that it's running");
    });
  });

  it('send names the origin that the server has to allow', async () => {
    await using page = await openBlankPage(browser);
    await using aep = createServer();
    const program = `import { connect } from '@aepkit/client/http';
      export const main = ({ url, event }) => connect(url).send(event).catch((error) => error.message);`;
    const context = { url: await aep.listen(0), event: buildEvent() };
    expect(await page.run(await bundle(program, 'http/index.ts'), context)).toContain(page.origin);
  });
});
