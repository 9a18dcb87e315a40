// The highlighting grammars are large, so they aren't loaded until there's code to show.
import './syntax.css';

import { signal } from '@preact/signals';
import { useEffect, useMemo } from 'preact/hooks';

import type { Token } from './highlight.js';

/** Returns each line's tokens, or undefined if the language is unknown or the code is too long. */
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
