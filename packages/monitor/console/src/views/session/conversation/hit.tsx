import { escapePattern } from '@aepkit/model/activity';
import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';

import { readQuery } from '../../../lib/route.js';
import { IsWhole } from '../../../ui/text.js';

/** A step's line is truncated, and its details repeat it. */
const LABELS = '[data-row], .caption';
const INPUTS = '[aria-label=Command], [aria-label=Input]';

/** Shows the item that a search hit leads to uncut, and scrolls to the word that was found. */
export function Hit({ children }: { children: ComponentChildren }) {
  const container = useRef<HTMLDivElement>(null);
  const word = readQuery('word');
  const isResult = ['output', 'error'].includes(readQuery('place') ?? '');
  useEffect(() => {
    const root = container.current;
    if (!root || !word) return;
    let range: Range | undefined;
    const update = (): void => {
      if (range?.collapsed === false) return;
      range = findText(root, word, isResult ? `${LABELS}, ${INPUTS}` : LABELS);
      if (range) reveal(root, range);
    };
    // The text may still be loading, and syntax highlighting replaces it once more.
    const observer = new MutationObserver(update);
    observer.observe(root, { childList: true, characterData: true, subtree: true });
    update();
    return () => observer.disconnect();
  }, [word, isResult]);
  return (
    <div ref={container}>
      <IsWhole value>{children}</IsWhole>
    </div>
  );
}

/** Finds a phrase, however it's split into lines and elements. */
function findText(root: Element, phrase: string, skipped: string): Range | undefined {
  const nodes: Text[] = [];
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
    if (!node.parentElement?.closest(skipped)) nodes.push(node as Text);
  }
  const pattern = escapePattern(phrase).replace(/\s+/g, '\\s*');
  const match = new RegExp(pattern).exec(nodes.map(({ data }) => data).join(''));
  if (match === null) return undefined;

  const range = new Range();
  let start = match.index;
  for (const node of nodes) {
    const end = start + match[0].length;
    if (start >= 0 && start < node.length) range.setStart(node, start);
    if (end > 0 && end <= node.length) range.setEnd(node, end);
    start -= node.length;
  }
  return range;
}

function reveal(root: Element, range: Range): void {
  const { startContainer, startOffset, endContainer, endOffset } = range;
  getSelection()?.setBaseAndExtent(startContainer, startOffset, endContainer, endOffset);
  const scroller = root.closest('[role=region]');
  if (scroller === null) return;
  const { top, height } = scroller.getBoundingClientRect();
  scroller.scrollBy(0, Math.max(0, range.getBoundingClientRect().top - top - height / 2));
}
