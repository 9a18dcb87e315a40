import type { VNode } from 'preact';

const SHAPES = {
  'asks-you': <><path data-tone="asks" d="M8 1.8 15 14H1z" /><path stroke="var(--on-ask)" d="M8 6.4v3.4M8 11.9v.1" /></>,
  working: <><circle cx="8" cy="8" r="6.2" /><path d="M8 4.6V8l2.3 1.6" /></>,
  failed: <path d="m4 4 8 8M12 4l-8 8" />,
  'your-turn': <path d="m3 8.4 3.4 3.4L13 4.8" />,
  quiet: <path d="M3 8h.01M8 8h.01M13 8h.01" stroke-width="2.4" />,
  ended: <path d="M4 4h8v8H4z" />,
  back: <path d="M10 3 5 8l5 5" />,
  prompt: <path d="M3 8h9M8.5 4.5 12 8l-3.5 3.5" stroke-width="1.8" />,
  answer: <path d="M2.5 3.5h11v7.5H7l-3 2.5V11H2.5z" />,
  pin: <path d="M5.5 2.5h5M6.5 2.5v4L4 9.5h8L9.5 6.5v-4M8 9.5v4" />,
  close: <path d="m4 4 8 8M12 4l-8 8" />,
  fold: <path d="m6 4 4 4-4 4" />,
  open: <path d="m4 6 4 4 4-4" />,
  find: <><circle cx="7" cy="7" r="4.2" /><path d="m10.2 10.2 3.3 3.3" /></>,
} as const;

/** A shape. Without a label it is decoration, and the word beside it says the same. */
export function Icon({ shape, label }: { readonly shape: keyof typeof SHAPES; readonly label?: string }): VNode {
  const role = label === undefined ? { 'aria-hidden': true as const } : { role: 'img' as const, 'aria-label': label };
  return <svg class={`i i-${shape}`} viewBox="0 0 16 16" {...role}>{SHAPES[shape]}</svg>;
}
