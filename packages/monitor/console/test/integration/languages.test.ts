import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Locator, Page } from 'playwright-core';
import { expect } from 'vitest';

import { it } from '../browser/support/fixtures.js';
import { button, heading, link, role } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

const [ALEF, BET] = ['\u05d0', '\u05d1'];
/** In this order, a browser would put the semicolon before the `#`. */
const FALSE_COMMENT = `echo ${ALEF}# ;${BET} ; rm keep.txt`;

/** Returns some words of an element as they stand on the screen, from left to right. */
function sortByPlace(element: Locator, words: readonly string[]): Promise<string[]> {
  return element.evaluate((root, all) => {
    const findLeft = (word: string): number => {
      const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
      while (walker.nextNode()) {
        const start = walker.currentNode.textContent?.indexOf(word) ?? -1;
        if (start < 0) continue;
        const range = new Range();
        range.setStart(walker.currentNode, start);
        range.setEnd(walker.currentNode, start + word.length);
        return range.getBoundingClientRect().left;
      }
      throw new Error(`"${word}" isn't shown`);
    };
    return all.toSorted((a, b) => findLeft(a) - findLeft(b));
  }, words);
}

async function expectOrder(element: Locator, ...words: readonly string[]): Promise<void> {
  expect(await sortByPlace(element, words.toReversed())).toEqual(words);
}

/** Presses a key as any layout or input method could report it. */
async function pressRaw(page: Page, key: string, code: string, windowsVirtualKeyCode = 0) {
  const session = await page.context().newCDPSession(page);
  for (const type of ['rawKeyDown', 'keyUp'] as const) {
    await session.send('Input.dispatchKeyEvent', { type, key, code, windowsVirtualKeyCode });
  }
}

it('a request shows commands and arguments in the order in which they are read', async ({
  monitor,
  open,
  page,
}) => {
  const inOrder = ['echo', ALEF, '#', ';', BET, 'rm'];
  await open();
  const command = monitor.ask('shell', FALSE_COMMENT);
  await expectOrder(page.locator('pre.command'), ...inOrder);
  await expectOrder(page.locator('.row code'), ...inOrder);
  await button(page, 'Deny').click();
  await command;

  const tool = monitor.askToUse('tool', 'mcp__ssh__run', {
    script: FALSE_COMMENT,
    why: 'קודם לבדוק',
  });
  await expectOrder(page.locator('.argument pre', { hasText: 'echo' }), ...inOrder);
  await expectOrder(page.locator('.argument pre', { hasText: 'קודם' }), 'לבדוק', 'קודם');
  await button(page.getByRole('article').filter({ hasText: 'ssh' }), 'Deny').click();
  await tool;
});

it('a conversation runs from right to left where its language does, but its commands never do', async ({
  monitor,
  open,
  page,
}) => {
  const sentence = 'קודם React ואז Vue';
  const tool = { name: 'Bash', call_id: 'c' };
  await monitor.send('rtl', 'run.started', { prompt: sentence });
  await monitor.send('rtl', 'tool.requested', {
    tool,
    args_redacted: { command: `cp ${ALEF} ${BET}` },
  });
  const summary = `${sentence}\n\n- English\n- ${sentence}\n\nمن می\u200cخواهم 👩\u200d💻`;
  await monitor.send('rtl', 'run.finished', { summary });
  await open(`/s/${await monitor.idOf('rtl')}`);

  for (const selector of ['.prompt h2', '.prose p', '.prose li:last-child']) {
    await expectOrder(page.locator(selector).first(), 'Vue', 'ואז', 'React', 'קודם');
  }
  expect(await page.locator('.prose').innerText()).not.toContain('\\u200');
  await expectOrder(button(page, /^cp/), 'cp', ALEF, BET);
  await button(page, /^cp/).click();
  await expectOrder(role(page, 'region', 'Command').locator('pre'), 'cp', ALEF, BET);
});

it('the Enter and Esc of an input method trigger nothing', async ({ monitor, open, page }) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await monitor.idOf('first');
  await open('/sessions');
  await link(page, /Say hello/).waitFor();
  const box = page.getByRole('searchbox');
  const hasFocus = () => box.evaluate((element) => element === document.activeElement);
  await box.focus();
  // Safari has already ended the composition by then.
  await pressRaw(page, 'Enter', 'Enter', 229);
  await pressRaw(page, 'Escape', 'Escape', 229);
  await box.dispatchEvent('keydown', { key: 'Enter', isComposing: true });
  expect(await hasFocus()).toBe(true);
  await page.keyboard.press('Enter');
  expect(await hasFocus()).toBe(false);
});

it('shortcuts go by the place of a key in other scripts, and by its letter in Latin ones', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await open(`/s/${await monitor.idOf('first')}`);
  await heading(page, 'Say hello').last().waitFor();
  const tab = () => new URL(page.url()).searchParams.get('tab') ?? 'conversation';
  // Russian, Hindi and Dvorak
  for (const [key, code, next] of [
    ['м', 'KeyV', 'changes'],
    ['\u0940', 'KeyV', 'conversation'],
    ['k', 'KeyV', 'conversation'],
    ['v', 'Period', 'changes'],
  ] as const) {
    await pressRaw(page, key, code);
    await page.evaluate('new Promise(requestAnimationFrame)');
    await expect.poll(tab).toBe(next);
  }
});
