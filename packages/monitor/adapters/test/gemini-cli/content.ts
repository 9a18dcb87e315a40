/** Members with names and ids, which are not content. */
const STRUCTURAL = new Set([
  'session_id',
  'hook_event_name',
  'timestamp',
  'source',
  'tool_name',
  'trigger',
  'reason',
  'notification_type',
]);

/** The same deeper in: names of the model and of who spoke. */
const NESTED = new Set(['model', 'role']);

/** Members whose content is allowed from `redacted` on, after redaction. */
const REDACTED = new Set(['cwd', 'prompt', 'message', 'tool_input', 'tool_response', 'details']);

export interface Content {
  readonly text: string;
  /** The lowest level at which an Event may hold the text; `never`: at no level. */
  readonly level: 'redacted' | 'never';
}

/**
 * Every text of a payload that is content, as opposed to identifiers and structural words: keys of
 * foreign objects too.
 */
export function contentOf(payload: Readonly<Record<string, unknown>>): Content[] {
  const found: Content[] = [];
  const walk = (value: unknown, level: Content['level']): void => {
    if (typeof value === 'string') found.push({ text: value, level });
    else if (typeof value === 'object' && value !== null) {
      for (const [name, item] of Object.entries(value)) if (!NESTED.has(name)) walk(item, level);
    }
  };
  for (const [name, value] of Object.entries(payload)) {
    if (!STRUCTURAL.has(name)) walk(value, REDACTED.has(name) ? 'redacted' : 'never');
  }
  const shown = found.filter(({ level }) => level === 'redacted').map(({ text }) => text);
  // A string of up to four letters can also be a word of the adapter.
  return found
    .map(({ text, level }): Content => ({
      text: text.trim(),
      level: shown.some((whole) => whole.includes(text.trim())) ? 'redacted' : level,
    }))
    .filter(({ text }) => text.length > 4);
}

/** Returns a string as it appears in JSON. */
export function inJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}
