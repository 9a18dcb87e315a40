// Titles, error lines and diffs are cut from Events, and part of a secret is no longer recognized.
// So an export hides the secrets in a session's Events, and derives everything else from those.
import type { WireEvent } from '@aepkit/envelope';
import type { HistoryReader, SessionSummary } from '@aepkit/history';
import type { MemoryHistory } from '@aepkit/history/memory';
import { createRedactor, type RedactorOptions, type RememberingRedactor } from '@aepkit/redaction';
import { defined, parseExactJson, stringifyExactJson } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';
import { Slices } from '@aepkit/utils/slices';

/** The copy is held in memory. */
const MAX_SESSION_CHARS = 500_000_000;
const BATCH_EVENTS = 50;

/** What to hide besides the secrets that the built-in rules find. */
export interface Secrets {
  readonly options?: RedactorOptions | undefined;
  /** Found while the session was captured, perhaps in text that wasn't stored. */
  readonly known?: Iterable<string> | undefined;
}

/**
 * Copies a session without its secrets, whatever its capture level. Home folders and personal data
 * are kept. Returns a redactor that knows the session's secrets.
 */
export async function copyWithoutSecrets(
  { from, to }: { readonly from: HistoryReader; readonly to: MemoryHistory },
  { source, session }: SessionSummary,
  { options, known = [] }: Secrets,
): Promise<RememberingRedactor> {
  const redactor = createRedactor({ ...options, homes: false, pii: false }).remembering();
  for (const secret of known) redactor.memory.add(secret);
  const slices = new Slices();

  // A secret can appear before the line that names it.
  let chars = 0;
  for await (const { event, json } of from.events({ source, session })) {
    chars += json.length;
    if (chars > MAX_SESSION_CHARS) {
      throw new RouteError(413, 'too-large', 'the session is too large. Use: aep history export');
    }
    redactor.learn([event.subject, event.data]);
    await slices.next();
  }

  const batch: WireEvent[] = [];
  for await (const stored of from.events({ source, session })) {
    batch.push(redactData(stored, redactor));
    if (batch.length === BATCH_EVENTS) await to.append(batch.splice(0));
    await slices.next();
  }
  await to.append(batch);
  return redactor;
}

/** Leaves the other attributes alone, or a "secret" such as `tool.requested` could hide calls. */
function redactData(stored: WireEvent, redactor: RememberingRedactor): WireEvent {
  const event = parseExactJson(stored.json) as WireEvent['event'];
  const subject = defined({ subject: event.subject && redactor.text(event.subject) });
  const data = event.data && parseExactJson(redactor.text(stringifyExactJson(event.data)));
  const json = stringifyExactJson({ ...event, ...subject, ...defined({ data }) });
  return { event: { ...stored.event, ...subject }, json };
}
