import { signal } from '@preact/signals';
import { createContext } from 'preact';
import { useContext, useEffect, useMemo } from 'preact/hooks';

import { CopyButton } from '../controls.js';
import { MarkedText, OnCard } from '../marked-text.js';
import type { highlight } from './highlight.js';

/** False in an exported file, where a button would do nothing. */
export const HasScript = createContext(true);

const highlighter = signal<typeof highlight | undefined>(undefined);

/** Loads the script that colours code. Until then, code has no colours. */
export async function loadHighlighter(): Promise<void> {
  highlighter.value = (await import('./highlight.js')).highlight;
}

/** A block of code. `info` is the text after its opening fence, which starts with the language. */
export function CodeBlock({ code, info }: { code: string; info: string }) {
  const hasScript = useContext(HasScript);
  // On a card, code that only looks like a comment must not become pale.
  const isOnCard = useContext(OnCard);
  const language = isOnCard ? undefined : /^[\w+#-]+/.exec(info)?.[0];

  useEffect(() => {
    if (language !== undefined) loadHighlighter().catch(() => undefined);
  }, [language]);
  const coloured = useMemo(
    () => (language === undefined ? undefined : highlighter.value?.(code, language)),
    [code, language, highlighter.value],
  );

  return (
    <div class="code well">
      <p class="line">
        <small>
          <MarkedText text={info} />
        </small>
        {hasScript && !isOnCard && <CopyButton text={code} />}
      </p>
      <pre>{coloured ?? <MarkedText text={code} />}</pre>
    </div>
  );
}
