// The page of the monitor in Chromium. All cases share one browser.
import { join } from 'node:path';

import { AGENT_PATIENCE_MS, SkippedScenario } from './wait.mjs';

const SCREENS = {
  phone: { width: 390, height: 844 },
  half: { width: 900, height: 900 },
  wide: { width: 1400, height: 900 },
};

let browser;

/** Options of `t.openPage` for a window with the size and the touch screen of a phone. */
export const PHONE = { viewport: SCREENS.phone, isMobile: true, hasTouch: true };

/** Returns a Playwright page in a window of its own. Skips the case if there is no Chromium. */
export async function openWindow(options = { viewport: SCREENS.wide }) {
  // Playwright is slow to load, and most cases do not need it.
  const { hasChromium, launchBrowser } = await import('@aepkit/testkit/browser');
  if (!hasChromium) throw new SkippedScenario('it needs Chromium');
  browser ??= launchBrowser();
  const page = await (await browser).newPage(options);
  page.setDefaultTimeout(AGENT_PATIENCE_MS);
  await page.addInitScript(noteIgnoredClicks);
  return page;
}

/** Runs in the page. */
function noteIgnoredClicks() {
  const note = ({ target }) => {
    globalThis.wasClickIgnored = target.closest('[role=group][aria-disabled]') !== null;
  };
  globalThis.addEventListener('click', note, { capture: true });
}

/** Ends the browser, if a case has started it. */
export async function closeBrowser() {
  await (await browser)?.close();
}

// Selectors for `t.shows`, by role and name.
export const CARD = 'role=article';
export const CONVERSATION = 'role=region[name="Conversation"]';
export const DETAILS = 'role=complementary[name="Details"]';

/**
 * Clicks the button with exactly this name. A card ignores clicks for a moment after it moves. If
 * that begins between Playwright's check and its click, this clicks again, as a person would.
 */
export async function click(t, name) {
  const button = t.page.getByRole('button', { name, exact: true });
  await button.click();
  // The click may have left the page.
  const wasIgnored = await t.page.evaluate(() => globalThis.wasClickIgnored).catch(() => false);
  if (wasIgnored) await button.click();
}

/** Follows the first link whose name matches. */
export const follow = (t, name) => t.page.getByRole('link', { name }).first().click();

/** Opens a session from Now: the one with this title, or else the first. */
export const openSession = (t, name = /./) =>
  t.page.getByRole('main').getByRole('region').getByRole('link', { name }).first().press('Enter');

/** Chooses an item in the menu of a session. */
export async function choose(t, name) {
  await click(t, 'More actions');
  await t.page.getByRole('menuitem', { name, exact: true }).click();
}

const folder = process.env.PICTURES;

/** Whether the variable `PICTURES` names a folder. An ordinary run takes no pictures. */
export const wantsPictures = folder !== undefined;

/** Saves the page in each width and theme, if pictures are wanted. */
export async function takePictures(page, view, screens = Object.keys(SCREENS)) {
  if (!wantsPictures) return;
  const before = page.viewportSize();
  await page.mouse.move(0, 0);
  for (const screen of screens) {
    await page.setViewportSize(SCREENS[screen]);
    await page.evaluate('new Promise(requestAnimationFrame)');
    for (const colorScheme of ['dark', 'light']) {
      await page.emulateMedia({ colorScheme });
      const path = join(folder, `${view}-${colorScheme}-${screen}.png`);
      await page.screenshot({ path, animations: 'disabled' });
    }
  }
  await page.setViewportSize(before);
}
