// At `full`, an adapter redacts nothing. But the user's own secrets must stay out of the spool, and
// a monitor doesn't know those that are listed in the agent's environment.
import type { HookRecord } from '@aepkit/adapters/kit';
import { hasListedSecrets, type redactorOptions } from '@aepkit/config/internal/redaction';
import { createSecretRemover } from '@aepkit/redaction/internal';
import { findStaleDigests } from '@aepkit/taxonomy/internal';
import { defined } from '@aepkit/utils';

/** Returns a function that removes listed secrets from a record's Events. */
export function createRecordFilter(
  options: ReturnType<typeof redactorOptions>,
): (record: HookRecord) => HookRecord {
  if (!hasListedSecrets(options)) return (record) => record;
  const remover = createSecretRemover(options);

  function filterEvent(event: HookRecord['events'][number]): typeof event {
    const { data, prompt, fields } = event;
    const texts = JSON.stringify([data, prompt, fields]);
    const replaced = remover.listed(texts);
    if (replaced === texts) return event;

    const [newData, newPrompt, newFields] = JSON.parse(replaced) as [
      data: typeof data,
      prompt: typeof prompt,
      fields: typeof fields,
    ];
    const stale = findStaleDigests(data, newData);
    const members = Object.entries(newData ?? {}).filter(([name]) => !stale.includes(name));
    return defined({
      ...event,
      data: data && Object.fromEntries(members),
      prompt: prompt && newPrompt,
      fields: fields && newFields,
    });
  }
  return (record) => ({ ...record, events: record.events.map(filterEvent) });
}
