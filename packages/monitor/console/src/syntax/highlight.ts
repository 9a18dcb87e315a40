// Syntax highlighting. lowlight returns a syntax tree, so nothing is ever parsed as HTML.
import bash from 'highlight.js/lib/languages/bash';
import cpp from 'highlight.js/lib/languages/cpp';
import csharp from 'highlight.js/lib/languages/csharp';
import css from 'highlight.js/lib/languages/css';
import diff from 'highlight.js/lib/languages/diff';
import dockerfile from 'highlight.js/lib/languages/dockerfile';
import go from 'highlight.js/lib/languages/go';
import ini from 'highlight.js/lib/languages/ini';
import java from 'highlight.js/lib/languages/java';
import json from 'highlight.js/lib/languages/json';
import kotlin from 'highlight.js/lib/languages/kotlin';
import php from 'highlight.js/lib/languages/php';
import python from 'highlight.js/lib/languages/python';
import ruby from 'highlight.js/lib/languages/ruby';
import rust from 'highlight.js/lib/languages/rust';
import sql from 'highlight.js/lib/languages/sql';
import swift from 'highlight.js/lib/languages/swift';
import typescript from 'highlight.js/lib/languages/typescript';
import xml from 'highlight.js/lib/languages/xml';
import yaml from 'highlight.js/lib/languages/yaml';
import { createLowlight } from 'lowlight';

/** A run of text. `kind` is its highlight.js class name. */
export interface Token {
  readonly text: string;
  readonly kind?: string | undefined;
}

/** Some grammars take quadratic time, so longer code isn't highlighted. */
const MAX_CHARS = 10_000;
const LONG_LINE = /^.{1000}/m;

const lowlight = createLowlight({
  bash,
  cpp,
  csharp,
  css,
  diff,
  dockerfile,
  go,
  ini,
  java,
  json,
  kotlin,
  php,
  python,
  ruby,
  rust,
  sql,
  swift,
  typescript,
  xml,
  yaml,
});
lowlight.registerAlias({
  bash: ['shell'],
  cpp: ['c'],
  typescript: ['javascript', 'js', 'jsx', 'mjs', 'cjs'],
});

type Node = ReturnType<typeof lowlight.highlight>['children'][number];

/** Returns each line's tokens, or undefined if the language is unknown or the code is too long. */
export function tokenize(language: string, code: string): Token[][] | undefined {
  if (code.length > MAX_CHARS || LONG_LINE.test(code)) return undefined;
  if (!lowlight.registered(language)) return undefined;

  const lines: Token[][] = [[]];
  const visit = (node: Node, kind?: string): void => {
    if (node.type === 'element') {
      // Drop unprefixed class names such as `function_`, which could collide with the page's own.
      const [name] = node.properties.className ?? [];
      for (const child of node.children) visit(child, name?.startsWith('hljs-') ? name : kind);
    } else if (node.type === 'text') {
      node.value.split('\n').forEach((text, index) => {
        if (index > 0) lines.push([]);
        lines.at(-1)?.push({ text, kind });
      });
    }
  };
  for (const node of lowlight.highlight(language, code).children) visit(node);
  return lines;
}
