// Shared parts of charts. A path is the `d` attribute of an SVG path.
import type { VNode } from 'preact';

/** Look of a bar or block. styles/charts.css has the colours. */
export type Tone = 'dark' | 'grey' | 'pale' | 'failed' | 'waited';

/** Calls in one step of time. */
export type Bucket = readonly [step: number, calls: number, failed?: number];

/** Width of one step, in the units of the SVG. */
export const STEP = 4;

/** Returns the path of a block above the line y = 0. */
export function block(from: number, to: number, height: number): string {
  return `M${from} 0v-${height}H${to}V0z`;
}

/** Returns the path of one bar per step. `scale` is the height of one call. */
export function bars(buckets: readonly Bucket[], scale: number): string {
  return buckets.map(([step, calls]) => block(step * STEP, (step + 1) * STEP - 1, Math.max(2, Math.round(calls * scale)))).join('');
}

/** Returns the path of crosses below the steps with failures. Two neighbours share a cross, since theirs would overlap. */
export function crosses(buckets: readonly Bucket[]): string {
  return buckets.filter(([, , failed = 0]) => failed > 0).map(([step]) => `M${(step - (step % 2)) * STEP + 1.5} 4l4 4m0-4l-4 4`).join('');
}

/** Returns the nearest number from `min` to `max`. */
export function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(max, value));
}

/** Returns the place of the pointer in the element that listens: 0 at its left edge, 1 at its right edge. */
export function pointerFraction({ currentTarget, clientX }: PointerEvent): number {
  const { left, width } = (currentTarget as Element).getBoundingClientRect();
  return clamp((clientX - left) / width, 0, 1);
}

/** A bar that fills a part of its room, from 0 to 1. */
export function Meter({ part, tone }: { readonly part: number; readonly tone: Tone }): VNode {
  return <span class="meter"><i data-tone={tone} style={{ width: `${Math.max(1, 100 * part)}%` }} /></span>;
}
