import { expect, it } from 'vitest';

import { readResults } from '../../src/cline/messages.js';
import { SessionCalls, type TranscriptStep } from '../../src/kit/index.js';

const created = { query: 'edit:/a', result: 'File created successfully at: /a', success: true };
const failed = { query: 'edit:/a', result: '', error: 'No match', success: false };

it.for([
  [created, { hook_event_name: 'PostToolUse', tool_response: created.result }],
  [failed, { hook_event_name: 'PostToolUseFailure', error: 'No match' }],
] as const)(
  'the result of an edit of Cline counts, live and in a transcript (%#)',
  ([result, end]) => {
    for (const part of [{ output: result }, { content: JSON.stringify(result) }]) {
      const steps: TranscriptStep[] = [];
      const calls = new SessionCalls('s', (step) => steps.push(step));
      calls.startCall('c', 'editor', { path: '/a', new_text: 'x' });
      readResults(calls, { content: [{ toolCallId: 'c', ...part }] });
      expect(steps.at(-1)?.payload).toMatchObject(end);
    }
  },
);
