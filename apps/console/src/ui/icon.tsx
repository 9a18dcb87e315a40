import { h, type VNode } from 'preact';

import { classes } from '../lib/utils.js';

const drawn = new Map<string, readonly VNode[]>();

/** Parses an icon into virtual nodes, since the content security policy forbids `innerHTML`. */
function toShapes(svg: string): readonly VNode[] {
  const shapes =
    drawn.get(svg) ??
    [...svg.matchAll(/<(\w+) ([^<>]*)\/>/g)].map(([, tag = '', attributes = '']) => {
      const pairs = [...attributes.matchAll(/([\w-]+)="([^"]*)"/g)];
      return h(tag, Object.fromEntries(pairs.map(([, name = '', value]) => [name, value])));
    });
  drawn.set(svg, shapes);
  return shapes;
}

interface IconProps {
  /** An export of icons.ts. */
  readonly svg: string;
  /** The accessible name. Omit it for decorative icons. */
  readonly label?: string | undefined;
  readonly class?: string | undefined;
}

export function Icon({ svg, label, class: name }: IconProps) {
  return (
    <svg
      class={classes('icon', name)}
      viewBox="0 0 24 24"
      role="img"
      aria-label={label}
      aria-hidden={label === undefined}
    >
      {toShapes(svg)}
    </svg>
  );
}
