import { h, type VNode } from 'preact';

import { classes } from '../lib/utils.js';

const SHAPE = /<(\w+) ([^<>]*)\/>/g;
const ATTRIBUTE = /([\w-]+)="([^"]*)"/g;

const cache = new Map<string, readonly VNode[]>();

/** Parses an icon into virtual nodes, since the content security policy forbids `innerHTML`. */
function toShapes(svg: string): readonly VNode[] {
  return Array.from(svg.matchAll(SHAPE), ([, tag = '', attributes = '']) => {
    const pairs = [...attributes.matchAll(ATTRIBUTE)];
    return h(tag, Object.fromEntries(pairs.map(([, name = '', value]) => [name, value])));
  });
}

interface IconProps {
  /** An export of icons.ts. */
  readonly svg: string;
  /** The accessible name. Omit it for decorative icons. */
  readonly label?: string | undefined;
  readonly class?: string | undefined;
}

export function Icon({ svg, label, class: className }: IconProps) {
  if (!cache.has(svg)) cache.set(svg, toShapes(svg));
  return (
    <svg
      class={classes('icon', className)}
      viewBox="0 0 24 24"
      role="img"
      aria-label={label}
      aria-hidden={label === undefined}
    >
      {cache.get(svg)}
    </svg>
  );
}
