import { compileFilter } from '@aepkit/attr-match';
import { readJsonl } from '@aepkit/binding-jsonl';
import { createRedactor } from '@aepkit/redaction';

const toolCalls = compileFilter({ type: 'tool.requested' });
const redactor = createRedactor();

for await (const line of readJsonl(process.stdin)) {
  if (line.type !== 'event' || !toolCalls.matches(line.event)) continue;
  console.log(redactor.value(line.event.data.args));
}
