import type { Locator, Page } from 'playwright-core';

// By default, Playwright matches a name anywhere in the text, so "More" would also find "and 3
// more" once that has loaded. These locators match a string exactly. Otherwise, pass a pattern.

export function button(scope: Page | Locator, name: string | RegExp): Locator {
  return scope.getByRole('button', { name, exact: true });
}

export function link(scope: Page | Locator, name: string | RegExp): Locator {
  return scope.getByRole('link', { name, exact: true });
}

export function heading(scope: Page | Locator, name: string | RegExp): Locator {
  return scope.getByRole('heading', { name, exact: true });
}

/** Waits until the page receives changes from the collector. */
export function untilLive(page: Page): Promise<void> {
  return page.getByText('Live', { exact: true }).waitFor();
}

/** Goes to a view as a link does, without loading the page again. */
export async function navigate(page: Page, path: string): Promise<void> {
  await page.evaluate((href) => {
    history.pushState(null, '', href);
    dispatchEvent(new Event('popstate'));
  }, path);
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
