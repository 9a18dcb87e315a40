import type { Locator, Page } from 'playwright-core';

// By default, Playwright matches a name anywhere in the text, so "More" would also find "and 3
// more" once that has loaded. These locators match a string exactly. Otherwise, pass a pattern.

type Scope = Page | Locator;
type Role = Parameters<Page['getByRole']>[0];

export function role(scope: Scope, kind: Role, name: string | RegExp): Locator {
  return scope.getByRole(kind, { name, exact: true });
}

export function button(scope: Scope, name: string | RegExp): Locator {
  return role(scope, 'button', name);
}

export function link(scope: Scope, name: string | RegExp): Locator {
  return role(scope, 'link', name);
}

export function heading(scope: Scope, name: string | RegExp): Locator {
  return role(scope, 'heading', name);
}

/** The heading of the whole view. A session's first prompt can be a heading with the same text. */
export function pageTitle(page: Page, name: string): Locator {
  return page.getByRole('heading', { name, exact: true, level: 1 });
}

/** Chooses an item in the menu of a session. */
export async function choose(page: Page, item: string | RegExp): Promise<void> {
  await button(page, 'More actions').click();
  await role(page, 'menuitem', item).click();
}

/** Goes to a view as a link does, without loading the page again. */
export async function navigate(page: Page, path: string): Promise<void> {
  await page.evaluate((href) => {
    history.pushState(null, '', href);
    dispatchEvent(new Event('popstate'));
  }, path);
}

/** Presses a key, and waits until an element has the focus and shows it. */
export async function press(page: Page, key: string, target: Locator): Promise<void> {
  await page.keyboard.press(key);
  await target.and(page.locator(':focus-visible')).waitFor();
  const isSeen = await page.evaluate(`(() => {
    const element = document.activeElement;
    const hasRing = [null, '::after'].some((part) => getComputedStyle(element, part).outlineStyle !== 'none');
    const { x, y, width, height } = element.getBoundingClientRect();
    return (hasRing || element.matches('input, textarea')) && element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  })()`);
  if (isSeen !== true) throw new Error(`the focus after ${key} cannot be seen`);
}

/** Sets the scroll position of whatever scrolls an element. */
export function scrollTo(inside: Locator, top: number): Promise<void> {
  return inside.evaluate((element, wanted) => {
    let box: Element | null = element;
    while (box !== null && getComputedStyle(box).overflowY !== 'auto') box = box.parentElement;
    box?.scrollTo(0, wanted);
  }, top);
}

/** Gives imported requests their buttons, although no agent is there to take an answer. */
export async function assumeConnected(page: Page): Promise<void> {
  await page.route(/\/api\/requests(?!.*state=)/, async (route) => {
    try {
      const response = await route.fetch();
      const body = (await response.text()).replaceAll(/"disabledReason":"[^"]*",/g, '');
      await route.fulfill({ response, body });
    } catch {
      // The monitor is restarting, or the tab has closed.
      await route.abort().catch(() => undefined);
    }
  });
}
