import { compileFilter, type Filter, FilterError, parseFilter } from '@aepkit/attr-match';
import type { Values } from '@aepkit/config';
import type { Capture, WireEvent } from '@aepkit/envelope';
import { attributesOf, findImpossibleSetting } from '@aepkit/envelope/internal';
import { gateTrusted } from '@aepkit/taxonomy/internal';

import { upstreamError } from './load-upstreams.js';
import type { settings } from './settings.js';

/** The part of an upstream that a link copies. */
export interface Selection {
  /** Normalized JSON, or undefined for all Events. */
  readonly filter?: string | undefined;
  readonly capture?: Capture | undefined;
  /** Returns what may be stored of an Event, if anything. An upstream could ignore the request. */
  readonly apply: (wire: WireEvent) => WireEvent | undefined;
}

/** @throws {@link EndpointError} if the filter is invalid */
export function loadSelection({
  'upstream-filter': text = '{}',
  'upstream-capture': capture,
}: Pick<Values<typeof settings>, 'upstream-filter' | 'upstream-capture'>): Selection {
  const { text: normalized, source } = readFilter(text);
  const problem = findImpossibleSetting(source);
  if (problem !== undefined) throw upstreamError(`upstream-filter is invalid: ${problem}`);
  // A filter goes by the level at which the upstream has stored an Event, which we can't see.
  const { capture: _stored, ...visible } = source;
  const filter = compileFilter(visible);
  return {
    filter: normalized === '{}' ? undefined : normalized,
    capture: capture === 'full' ? undefined : capture,
    apply: (wire) => (filter.matches(attributesOf(wire)) ? gateTrusted(wire, capture) : undefined),
  };
}

function readFilter(text: string): Filter {
  try {
    return parseFilter(text);
  } catch (error) {
    if (!(error instanceof FilterError)) throw error;
    const example = `. Use JSON, as in '{"type":"tool.*"}'`;
    const advice = error.code === 'invalid-json' ? example : '';
    throw upstreamError(`upstream-filter is invalid: ${error.message}${advice}`);
  }
}
