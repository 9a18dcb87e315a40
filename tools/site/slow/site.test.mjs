// Builds the whole site below a base path, as on GitHub Pages, and uses it in a browser.
import { globSync, readFileSync } from 'node:fs';

import { eventSchema } from '@aepkit/envelope';
import { payloadSchemas } from '@aepkit/taxonomy';
import { tempDir } from '@aepkit/testkit';
import { hasChromium, launchBrowser, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { borrowEnv } from '@aepkit/testkit/commands';
import { REAL_HOME_ENV } from '@aepkit/testkit/home';
import { skipUnless } from '@aepkit/testkit/system';
import { afterAll, beforeAll, expect, it } from 'vitest';

import { OPENAPI } from '../src/openapi.mjs';
import { serveSite } from '../src/serve.mjs';
import { buildSite } from '../src/site.mjs';

const folder = await tempDir();
const server = await serveSite(folder.path, { port: 0, pathname: '/aepkit/' });
const read = (pattern) => readFileSync(globSync(folder.file(pattern))[0], 'utf8');

let problems;
beforeAll(async () => {
  const repository = 'https://github.com/example/aepkit';
  // The build installs VitePress.
  using _env = borrowEnv(REAL_HOME_ENV);
  problems = await buildSite(folder.path, { url: new URL(server.url), repository });
}, 900_000);

afterAll(async () => {
  await server[Symbol.asyncDispose]();
  await folder.remove();
});

it('no link is broken', () => {
  expect(problems).toEqual([]);
});

it('the references are generated from the TSDoc, the routes and the help', () => {
  expect(read('api/functions/envelope.parseEvent.html')).toContain('tsd-comment');
  expect(read('api/classes/*ReplayBuffer.html')).toMatch(
    /href="[^"]*envelope\.PositionInput\.html"/,
  );
  expect(read('reference/openapi.md')).toContain('### GET /api/sessions\n');
  expect(read('reference/commands.md')).toMatch(/#### aep history import\n[^#]*--from/);
});

it("the home page has the support chat's example", () => {
  expect(read('index.md')).toContain('client.respond(');
});

it('the schemas are served as files', async () => {
  const get = async (file) => (await fetch(`${server.url}schemas/0.1/${file}`)).json();
  expect(await get('aep-event.schema.json')).toEqual(eventSchema);
  expect(await get('types/tool.failed.schema.json')).toEqual(payloadSchemas['tool.failed']);
  expect(await get('openapi.json')).toEqual(OPENAPI);
  expect(read('reference/http.html')).toContain('schemas/0.1/types/tool.failed.schema.json');
});

it('every link in llms.txt leads to the Markdown of a page', async () => {
  const links = read('llms.txt').match(/(?<=\]\()[^)]+/g);
  expect(links).toContain(`${server.url}monitor/requests.md`);
  for (const link of links) expect(await (await fetch(link)).text(), link).toMatch(/^# /);
});

it('80 columns of code fit on a screen of 1,280 pixels', async () => {
  skipUnless(hasChromium, NO_CHROMIUM);
  await using browser = await launchBrowser();
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  await page.goto(`${server.url}packages/envelope/`, { waitUntil: 'networkidle' });
  const overflow = await page
    .locator('.vp-doc pre')
    .first()
    .evaluate((pre) => {
      pre.firstChild.textContent = 'x'.repeat(80);
      return pre.scrollWidth - pre.clientWidth;
    });
  expect(overflow).toBe(0);
});

it('a visitor searches the site and answers a request in the demo, with no monitor', async () => {
  skipUnless(hasChromium, NO_CHROMIUM);
  await using browser = await launchBrowser();
  const context = await browser.newContext({ viewport: { width: 1400, height: 900 } });
  context.setDefaultTimeout(90_000);
  const unexpected = [];
  context.on('weberror', (error) => unexpected.push(error.error().message));
  context.on('response', (response) => {
    if (response.status() >= 400) unexpected.push(`${response.status()} ${response.url()}`);
  });
  context.on('request', (request) => {
    const url = request.url();
    if (url.startsWith('http') && !url.startsWith(server.url)) unexpected.push(url);
  });

  const page = await context.newPage();
  await page.goto(server.url, { waitUntil: 'networkidle' });
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByRole('searchbox').fill('pair phone');
  await page.getByRole('link', { name: /Pair your phone$/ }).click();
  await page.getByRole('heading', { name: /^Get notified/ }).waitFor();

  await page.getByRole('link', { name: 'Live demo' }).click();
  await page.getByRole('link', { name: 'Add fixed-amount coupons' }).click();
  await page.getByRole('button', { name: 'Allow', exact: true }).click();
  await page.getByText('All 43 tests pass').first().waitFor();
  expect(unexpected).toEqual([]);
}, 300_000);
