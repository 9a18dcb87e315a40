import { createContext } from 'preact';
import { useContext, useMemo } from 'preact/hooks';

import type { Token } from '../syntax/highlight.js';
import { useTokenizer } from '../syntax/syntax.js';
import { CopyButton } from '../ui/button.js';
import { MarkedCode, MarkedText, OnCard } from '../ui/marked-text.js';
import { Text } from '../ui/text.js';

/** False in an exported file, where a button would do nothing. */
export const HasScript = createContext(true);

/** `info` is the fence's info string, which starts with the language. */
export function CodeBlock({ code, info }: { code: string; info: string }) {
  const hasScript = useContext(HasScript);
  // Request cards highlight suspicious characters instead of syntax.
  const isOnCard = useContext(OnCard);
  const tokenize = useTokenizer(isOnCard ? undefined : /^[\w+#-]+/.exec(info)?.[0]);
  const lines = useMemo(() => tokenize?.(code), [tokenize, code]);
  return (
    <div class="code well">
      <p class="inline small dim">
        <span>
          <MarkedText text={info} />
        </span>
        {hasScript && !isOnCard && <CopyButton text={code} class="not-phone" />}
      </p>
      <pre>{lines?.map(renderLine) ?? <MarkedCode text={code} />}</pre>
    </div>
  );
}

function renderLine(tokens: readonly Token[], index: number) {
  const spans = tokens.map(({ text, kind }) => (
    <span class={kind}>
      <Text text={text} />
    </span>
  ));
  return [index > 0 && '\n', spans];
}
