// The page of the collector in Chromium. All cases share one browser.
import { AGENT_PATIENCE_MS, SkippedScenario } from './wait.mjs';

let browser;

/** Returns a Playwright page in a window of its own. Skips the case if there is no Chromium. */
export async function openWindow() {
  // Playwright is slow to load, and most cases do not need it.
  const { hasChromium, launchBrowser } = await import('@aepkit/testkit/browser');
  if (!hasChromium) throw new SkippedScenario('it needs Chromium');
  browser ??= launchBrowser();
  const page = await (await browser).newPage({ viewport: { width: 1440, height: 900 } });
  page.setDefaultTimeout(AGENT_PATIENCE_MS);
  return page;
}

/** Ends the browser, if a case has started it. */
export async function closeBrowser() {
  await (await browser)?.close();
}
