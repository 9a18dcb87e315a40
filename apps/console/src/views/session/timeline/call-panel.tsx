// Shows the selected call beside the list, or in a dialog if the window is narrow.
import type { Call, Session } from '@aepkit/api';

import { useLoad } from '../../../data/load.js';
import { formatCallDuration, formatSeconds, nameTool } from '../../../lib/format.js';
import { isNarrow } from '../../../lib/hooks.js';
import { ROOT, sessionHref, setQuery, toLocation } from '../../../lib/route.js';
import { Button, CopyButton, LinkButton } from '../../../ui/button.js';
import { Dialog } from '../../../ui/dialog.js';
import * as icons from '../../../ui/icons.js';
import { Await } from '../../../ui/states.js';
import { CallDetails } from '../shared/call-details.js';
import { callHref } from './row.js';

const CALLS = 'GET /api/sessions/{sessionId}/calls';
const MAX_REPEATS = 12;
const OUTCOMES = {
  running: 'Running',
  held: 'On hold',
  completed: 'Took',
  failed: 'Failed after',
  denied: 'Denied',
  unfinished: 'Didn’t finish',
};

function close(): void {
  setQuery({ call: null });
}

export function CallPanel({ session, number }: { session: Session; number: number }) {
  const input = { sessionId: session.sessionId, after: number - 1, limit: 1 };
  const loaded = useLoad(CALLS, input, { revision: session });
  const call = loaded.data?.rows.find((each) => each.number === number);
  const title = call ? nameTool(call.tool) : 'Tool call';
  const content = (
    <Await what="this tool call" loaded={loaded}>
      {() => (call ? <Content call={call} /> : <p class="dim">This tool call doesn’t exist.</p>)}
    </Await>
  );
  if (isNarrow.value) {
    return (
      <Dialog title={title} onClose={close}>
        {content}
      </Dialog>
    );
  }
  return (
    <aside class="rail call-panel stack" aria-label="Tool call">
      <header class="inline">
        <h2 class="cut">{title}</h2>
        <Button variant="ghost" class="end" icon={icons.x} label="Close" onClick={close} />
      </header>
      {content}
    </aside>
  );
}

function Content({ call }: { call: Call }) {
  const { sessionId, number, startedAt, outcome, ms } = call;
  const isTimed = outcome === 'completed' || outcome === 'failed';
  return (
    <>
      <p class="dim">
        {formatSeconds(startedAt)} · {OUTCOMES[outcome]} {isTimed && formatCallDuration(ms ?? 0)}
      </p>
      <Repeats call={call} />
      <CallDetails call={call} />
      <div class="wrap">
        <LinkButton href={sessionHref(sessionId, { tab: 'conversation', call: number })}>
          Show in conversation
        </LinkButton>
        <CopyButton text={new URL(toLocation(callHref(call)), ROOT).href}>Copy link</CopyButton>
      </div>
    </>
  );
}

/** Lists the calls with the same input, which can mean that the agent is stuck in a loop. */
function Repeats({ call }: { call: Call }) {
  const { sessionId, inputDigest, tool, outcome, error } = call;
  const input =
    inputDigest === null ? undefined : { sessionId, input: inputDigest, limit: MAX_REPEATS };
  // Different tools can have the same input.
  const repeats = useLoad(CALLS, input, { revision: outcome }).data?.rows.filter(
    (each) => each.tool === tool,
  );
  if (repeats === undefined || repeats.length < 2) return null;

  const isSameError = repeats.every((each) => each.outcome === 'failed' && each.error === error);
  return (
    <div class="well">
      <b>
        Same input{isSameError && ' and error'}, {repeats.length}
        {repeats.length === MAX_REPEATS && ' or more'} times
      </b>
      <p class="wrap repeats">
        {repeats.map((each) => (
          <a
            key={each.number}
            href={callHref(each)}
            aria-current={each.number === call.number}
            data-replace
          >
            {formatSeconds(each.startedAt)}
          </a>
        ))}
      </p>
    </div>
  );
}
