import { readFileSync } from 'node:fs';

const SAMPLES: Readonly<Record<string, string>> = {
  a: 'q7Gw2ZtK9vXb4LmR1sYc8PnH5dJf3AeU6iVoT0',
  x: '4f9a1c07e8b25d36fa90bc714de582a3',
  u: 'Q7GW2ZTK9VXB4LMR1SYC8PNH5DJF3AEU6',
};
const CONTROLS: Readonly<Record<string, string>> = {
  '⏎': '\n',
  '␍': '\r',
  '␉': '\t',
  '␛': '\u001b',
};

/**
 * An example with its samples: `{a20}` becomes 20 letters and digits, `x` hexadecimal digits, `u`
 * capitals and digits.
 */
export function example(line: string): {
  text: string;
  secrets: string[];
  redacted(replacement: string): string;
} {
  const marked = line
    .replace(/\{([axu])(\d{1,3})\}/g, (_, kind: string, length: string) =>
      SAMPLES[kind]!.repeat(4).slice(0, Number(length)),
    )
    .replace(/[⏎␍␉␛]/g, (symbol) => CONTROLS[symbol]!);
  return {
    text: marked.replace(/[⟦⟧]/g, ''),
    secrets: [...marked.matchAll(/⟦([^⟧]*)⟧/g)].map((match) => match[1]!),
    redacted: (replacement) => marked.replace(/⟦[^⟧]*⟧/g, replacement),
  };
}

/** The lines of `secret.txt` or `harmless.txt`, where `⏎␍␉␛` stand for control characters. */
export const examplesOf = (file: string): ReturnType<typeof example>[] =>
  readFileSync(new URL(file, import.meta.url), 'utf8')
    .trimEnd()
    .split('\n')
    .map(example);
