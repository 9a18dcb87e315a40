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
  '␀': '\0',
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
    .replace(/[⏎␍␉␛␀]/g, (symbol) => CONTROLS[symbol]!);
  return {
    text: marked.replace(/[⟦⟧]/g, ''),
    secrets: [...marked.matchAll(/⟦([^⟧]*)⟧/g)].map((match) => match[1]!),
    redacted: (replacement) => marked.replace(/⟦[^⟧]*⟧/g, replacement),
  };
}

const read = (file: string): string =>
  readFileSync(new URL(file, import.meta.url), 'utf8').replace(/\n$/, '');

/** The lines of `secret.txt` or `harmless.txt`, where `⏎␍␉␛␀` stand for control characters. */
export const examplesOf = (file: string): ReturnType<typeof example>[] =>
  read(file).split('\n').map(example);

/**
 * The paragraphs of `rules.txt`. Each has a heading such as `secret: GitHub tokens`, examples whose
 * secrets are in `⟦…⟧`, and lookalikes that must stay as they are.
 */
export const RULES = read('rules.txt')
  .split('\n\n')
  .map((paragraph) => {
    const [, kind, finds] = /^(\w+): (.+)/.exec(paragraph)!;
    const examples = paragraph.split('\n').slice(1).map(example);
    return {
      finds: finds!,
      replacement: kind === 'home' ? '~' : `[REDACTED:${kind}]`,
      secret: examples.filter(({ secrets }) => secrets.length > 0),
      harmless: examples.filter(({ secrets }) => secrets.length === 0),
    };
  });

/** Turns `a⟨b¦c⟩` into `ab` and `ac`. */
function expand(line: string): string[] {
  const [choice, alternatives] = /⟨([^⟩]*)⟩/.exec(line) ?? [];
  if (choice === undefined) return [line];
  return alternatives!.split('¦').flatMap((one) => expand(line.replace(choice, () => one)));
}

const REPLACEMENTS: Readonly<Record<string, string>> = {
  'home folders': '~',
  'personal data': '[REDACTED:pii]',
};

/**
 * The paragraphs of `alternatives.txt`. Each example depends on one alternative of a pattern, or
 * just misses it. Its secret is a plain word wherever another rule would catch a random one.
 */
export const ALTERNATIVES = read('alternatives.txt')
  .split('\n\n')
  .map((paragraph) => {
    const [heading, ...lines] = paragraph.split('\n');
    const subject = heading!.replace('## ', '');
    const replacement = REPLACEMENTS[subject] ?? '[REDACTED:secret]';
    return { subject, replacement, examples: lines.flatMap(expand).map(example) };
  });
