import { capitalize } from '@aepkit/utils';

import { visibleText } from './visible-text.js';

/** A provider or region before the id. */
const PREFIX = /^.*\/|^(?:[a-z]+\.)+/;
/** A date, revision or context size after it. */
const SUFFIX = /(?:[-@]\d{8}(?:-v\d+(?::\d+)?)?|-latest)?(?:\[\w+\])?$/;
const VENDOR = /^(claude|gpt|gemini|kimi)-(.+)$/;
const WORD = /^(?:[a-z]+|k?\d{1,2}(?:\.\d+)?o?)$/;

/**
 * Returns a model's display name: `Sonnet 4.5` for `claude-sonnet-4-5-20250929`. An id in an
 * unknown format is only escaped.
 */
export function nameModel(id: string): string {
  const [, vendor, rest = ''] = VENDOR.exec(id.replace(PREFIX, '').replace(SUFFIX, '')) ?? [];
  const words = rest.replace(/\b(\d)-(\d)\b/, '$1.$2').split('-');
  if (vendor === undefined || !words.every((word) => WORD.test(word))) return visibleText(id);

  const name = words.map(capitalize).join(' ');
  if (vendor === 'gpt') return `GPT-${name}`;
  if (vendor !== 'claude') return `${capitalize(vendor)} ${name}`;
  // Older ids have the version before the family.
  return name.replace(/^([\d.]+) (\w+)/, '$2 $1');
}
