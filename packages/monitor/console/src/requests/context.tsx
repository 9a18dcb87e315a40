// Shows the agent's last message and command, as context for its request.
import { findToolAction } from '@aepkit/model/activity';
import type { Call } from '@aepkit/model/api';

import { agentName, type SessionRequest } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { isPaired } from '../data/source.js';
import { visible } from '../lib/format.js';
import { CodeText, toPlainLine } from '../ui/text.js';
import { TestResult } from '../ui/work.js';

const RECENT_ITEMS = 20;
const MESSAGE_CHARS = 400;

/** Returns the latest message, finished command and failed call in the request's turn. */
export function useRecentWork({ sessionId, turn }: SessionRequest) {
  const input = isPaired() ? { sessionId, count: RECENT_ITEMS, chars: MESSAGE_CHARS } : undefined;
  const { data } = useLoad('GET /api/sessions/{sessionId}/conversation', input);
  const items = data?.items.filter((item) => item.turn === turn) ?? [];
  const calls = items.flatMap((item) => (item.kind === 'call' ? item.call : []));
  const hasRun = ({ tool, text, outcome }: Call): boolean =>
    findToolAction(tool) === 'command' &&
    text !== null &&
    ['completed', 'failed'].includes(outcome);
  return {
    message: items.findLast((item) => item.kind === 'text')?.text ?? undefined,
    command: calls.findLast(hasRun),
    failure: calls.findLast(({ outcome }) => outcome === 'failed'),
  };
}

export function RequestContext({ request }: { request: SessionRequest }) {
  const { message, command } = useRecentWork(request);
  if (message === undefined && command === undefined) return null;
  return (
    <div class="request-context stack">
      {message !== undefined && (
        <div>
          <h3 class="caption">{agentName(request.agent)} said</h3>
          <p>{toPlainLine(message)}</p>
        </div>
      )}
      {command !== undefined && (
        <div>
          <h3 class="caption">Last command</h3>
          <p class="inline">
            <code class="cut">
              <CodeText text={command.text ?? ''} />
            </code>
            <TestResult {...command} />
            {command.tests === null && command.outcome === 'failed' && (
              <span class="number bad">Failed</span>
            )}
          </p>
          {command.errorLine !== null && <pre class="dim">{visible(command.errorLine)}</pre>}
        </div>
      )}
    </div>
  );
}
