// Syntax colours. The grammars are large, so they load when the first code is shown.
import './syntax.css';

import { signal } from '@preact/signals';
import { useEffect, useMemo } from 'preact/hooks';

import type { Token } from './highlight.js';

/** Returns the tokens of each line. Undefined if the language is unknown or the code too long. */
export type Tokenize = (code: string) => Token[][] | undefined;

const grammars = signal<(language: string, code: string) => ReturnType<Tokenize>>();

export async function loadGrammars(): Promise<void> {
  grammars.value = (await import('./highlight.js')).tokenize;
}

/** Returns undefined until the grammars have loaded. */
export function useTokenizer(language: string | undefined): Tokenize | undefined {
  useEffect(() => {
    if (language !== undefined) loadGrammars().catch(() => undefined);
  }, [language]);
  const tokenize = grammars.value;
  return useMemo(
    () => (language === undefined ? undefined : tokenize?.bind(undefined, language)),
    [tokenize, language],
  );
}
