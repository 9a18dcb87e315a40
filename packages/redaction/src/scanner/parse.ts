/** A regex syntax tree with just enough detail to work out how its matches begin. */
export type Node =
  | { readonly kind: 'atom'; readonly source: string }
  | { readonly kind: 'assertion' }
  | { readonly kind: 'group'; readonly branches: readonly (readonly Node[])[] }
  | Repeat;

export interface Repeat {
  readonly kind: 'repeat';
  readonly node: Node;
  readonly min: number;
  readonly max: number;
}

const ESCAPE = /\\(?:u[\da-fA-F]{4}|x[\da-fA-F]{2}|[^])/;
const CLASS = /\[(?:\\[^]|[^\\\]])*\]/;
const GROUP_START = /\((?:\?(?:<?[=!]|:|<\w+>)?)?/;
const QUANTIFIER = /(?:[*+?]|\{(?<min>\d+)(?:,(?<max>\d*))?\})\??/;
const TOKEN = new RegExp(
  [ESCAPE, CLASS, GROUP_START, QUANTIFIER, /[^]/].map(({ source }) => source).join('|'),
  'g',
);
const IS_QUANTIFIER = new RegExp(`^${QUANTIFIER.source}`);
const IS_ASSERTION = /^(?:[$^]|\\[bB]|\(\?<?[=!])$/;
/** Backreferences, octal and control escapes, and unknown kinds of groups, such as `(?i:…)`. */
const IS_UNSUPPORTED = /^(?:\\[\dck]|\(\?)$/;

/** Parses a pattern, or returns `undefined` if it uses an unsupported flag or syntax. */
export function parse({ source, flags }: RegExp): Node | undefined {
  const tokens: string[] = source.match(TOKEN) ?? [];
  if (/[^dgimsy]/.test(flags) || tokens.some((token) => IS_UNSUPPORTED.test(token))) {
    return undefined;
  }
  return readGroup(tokens.reverse());
}

/** Takes tokens off a stack, up to the closing parenthesis. */
function readGroup(tokens: string[]): Node {
  let branch: Node[] = [];
  const branches = [branch];
  for (let token = tokens.pop(); token !== undefined && token !== ')'; token = tokens.pop()) {
    if (token === '|') {
      branch = [];
      branches.push(branch);
      continue;
    }
    const node: Node = token.startsWith('(') ? readGroup(tokens) : { kind: 'atom', source: token };
    branch.push(readQuantifier(IS_ASSERTION.test(token) ? { kind: 'assertion' } : node, tokens));
  }
  return { kind: 'group', branches };
}

function readQuantifier(node: Node, tokens: string[]): Node {
  const quantifier = tokens.at(-1)?.match(IS_QUANTIFIER);
  if (!quantifier) return node;
  tokens.pop();
  return { kind: 'repeat', node, ...toRange(quantifier) };
}

function toRange({ 0: source, groups = {} }: RegExpMatchArray): Pick<Repeat, 'min' | 'max'> {
  if (source.startsWith('?')) return { min: 0, max: 1 };
  if (source.startsWith('*')) return { min: 0, max: Infinity };
  if (source.startsWith('+')) return { min: 1, max: Infinity };
  const { min, max = min } = groups;
  return { min: Number(min), max: max === '' ? Infinity : Number(max) };
}
