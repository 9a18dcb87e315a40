import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';

import type { Page } from 'playwright-core';

const require = createRequire(import.meta.url);

interface Violation {
  readonly id: string;
  readonly nodes: readonly { readonly html: string; readonly failureSummary: string }[];
}

/**
 * Finds text that leaves the window or is cut off. Text may end in an ellipsis, scroll in a
 * panel, or be folded away until its row has the pointer or the focus.
 */
const CUT_TEXTS = `[...document.querySelectorAll('body *:not(.sr-only, .sr-only *, svg *)')].filter((element) => {
  if (element.textContent === '' || !element.checkVisibility({ visibilityProperty: true })) return false;
  const { overflowX, textOverflow } = getComputedStyle(element);
  if (overflowX === 'hidden' && textOverflow !== 'ellipsis' && element.clientWidth > 0 && element.scrollWidth > element.clientWidth + 1) return true;
  for (let outer = element.parentElement; outer !== null; outer = outer.parentElement) if (getComputedStyle(outer).overflowX !== 'visible') return false;
  return element.getBoundingClientRect().right > innerWidth + 1;
}).map((element) => element.outerHTML.slice(0, 100))`;

/** The panels clip what is too wide for them, so the page itself would never scroll. */
const OVERFLOWS = `[document.documentElement, ...document.querySelectorAll('main, main *')].some((box) =>
  (box.matches('html, main') || getComputedStyle(box).overflow === 'hidden auto') && box.scrollWidth > box.clientWidth + 1)`;

/**
 * Returns violations of WCAG 2.2 AA in a part of the page. Checks it in both themes, on a wide
 * screen and on a phone, at 200 % and at 320 px.
 */
export async function accessibilityIssues(
  page: Page,
  selector = 'html',
  widths = [390, 1440],
): Promise<string[]> {
  const issues: string[] = [];
  const resize = (width: number, height: number): Promise<unknown> =>
    page
      .setViewportSize({ width, height })
      .then(() => page.evaluate('new Promise(requestAnimationFrame)'));
  if (await page.evaluate<boolean>('globalThis.axe === undefined')) {
    await page.evaluate(await readFile(require.resolve('axe-core/axe.min.js'), 'utf8'));
  }
  // A window of 1440 × 900 has half as many pixels at 200 %.
  const small = [
    [320, 700],
    [720, 450],
  ] as const;
  for (const [width, height] of widths.includes(390) ? small : []) {
    await resize(width, height);
    if (await page.evaluate<boolean>(OVERFLOWS)) {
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
  for (const width of widths) {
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
