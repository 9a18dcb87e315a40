import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';

import { readQuery } from '../../../lib/route.js';
import { IsWhole } from '../../../ui/text.js';

/** Shows the item that a search hit leads to uncut, and scrolls to the word that was found. */
export function Hit({ children }: { children: ComponentChildren }) {
  const container = useRef<HTMLDivElement>(null);
  const word = readQuery('word');
  useEffect(() => {
    const root = container.current;
    if (!root || !word) return;
    // The text that has the word may still be loading.
    const observer = new MutationObserver(() => reveal(root, word) && observer.disconnect());
    const changes = { childList: true, characterData: true, subtree: true };
    if (!reveal(root, word)) observer.observe(root, changes);
    return () => observer.disconnect();
  }, [word]);
  return (
    <div ref={container}>
      <IsWhole value>{children}</IsWhole>
    </div>
  );
}

/** Selects the first occurrence of a word, and centers it. Returns whether there was one. */
function reveal(root: Element, word: string): boolean {
  const scroller = root.closest('[role=region]');
  const nodes = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  for (let node = nodes.nextNode(); node !== null && scroller; node = nodes.nextNode()) {
    const start = node.nodeValue?.indexOf(word) ?? -1;
    // A step's line is truncated, and its details repeat it.
    if (start < 0 || node.parentElement?.closest('[data-row]')) continue;
    const range = new Range();
    range.setStart(node, start);
    range.setEnd(node, start + word.length);
    getSelection()?.setBaseAndExtent(node, start, node, range.endOffset);
    const { top, height } = scroller.getBoundingClientRect();
    scroller.scrollBy(0, Math.max(0, range.getBoundingClientRect().top - top - height / 2));
    return true;
  }
  return false;
}
