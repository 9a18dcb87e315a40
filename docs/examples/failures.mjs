import { compileFilter } from '@aepkit/attr-match';
import { readJsonl } from '@aepkit/binding-jsonl';

const failures = compileFilter({ type: 'tool.failed' });
for await (const line of readJsonl(process.stdin)) {
  if (line.type === 'invalid') console.error(`Line ${line.line}: ${line.detail}`);
  if (line.type !== 'event' || !failures.matches(line.event)) continue;
  console.log(line.event.subject, line.event.data.error);
}
