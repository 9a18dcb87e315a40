// The body of a request card, shared by Now, the session view and the phone sheet.
import './request-body.css';

import { isTrusted } from '@aepkit/access/internal/principal';
import { readGuardrailReason } from '@aepkit/model/activity';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';

import { connection, type SessionRequest, sessions } from '../data/live.js';
import { team } from '../data/senders.js';
import type { Payload } from '../data/source.js';
import { classes } from '../lib/utils.js';
import { useAction } from '../ui/action.js';
import { MarkedText, OnCard } from '../ui/marked-text.js';
import { Boundary } from '../ui/states.js';
import { CardContext } from './actions.js';
import { AgentRequest } from './agent-request.js';
import { useClickGuard } from './click-guard.js';
import { RequestContext } from './context.js';
import { describeGuardrail, Guardrail } from './guardrail.js';
import { HowToAnswer } from './how-to-answer.js';
import { decide, type Slot } from './queue-state.js';
import { findFileVerb, getCardTitle, mayDecide, usePreview } from './use-preview.js';

interface RequestBodyProps {
  readonly slot: Slot;
  /** Renders the header. On Now, the session's row takes its place. */
  readonly header?: (title: ComponentChildren) => ComponentChildren;
  /** Adds the agent's last message and command, for a card outside its conversation. */
  readonly hasContext?: boolean;
  /** Called with `create`, `replace` or `delete` once the preview reveals the file operation. */
  readonly onVerb?: (verb: string) => void;
  /** An extra action to show after the request's own. */
  readonly children?: ComponentChildren;
}

export function RequestBody(props: RequestBodyProps) {
  // The key keeps a replacement request from inheriting its predecessor's preview or state.
  return (
    <Boundary key={props.slot.request.event} what="this request">
      <Body {...props} />
    </Boundary>
  );
}

function Body({ slot, header, hasContext = false, onVerb, children }: RequestBodyProps) {
  const { request } = slot;
  const guard = useClickGuard();
  const { run, isBusy, alert } = useAction();
  const [isSent, setSent] = useState(false);
  const reason = findGuardrailReason(request);
  const preview = usePreview(request, reason === undefined && mayDecide(request));
  const verb = findFileVerb(preview);
  useLayoutEffect(() => {
    if (verb !== undefined) onVerb?.(verb);
  }, [verb, onVerb]);

  const result = slot.result ?? (isBusy || isSent ? 'Sending…' : undefined);
  const card = {
    agent: request.agent,
    decide: (decision: Payload) => run(() => decide(request, decision).then(() => setSent(true))),
    arm: guard.arm,
    isUnreachable: request.disabledReason !== undefined,
    result,
    note: [children, <HowToAnswer request={request} reason={reason} />],
  };
  // The card for repeated failures already shows the last command.
  const showsContext = hasContext && reason?.rule !== 'failures';
  return (
    <OnCard value>
      {header?.(
        <MarkedText text={reason ? describeGuardrail(reason) : getCardTitle(request, preview)} />,
      )}
      <div class={classes('request-body', showsContext && 'has-context')} {...guard.props}>
        {showsContext && <RequestContext request={request} />}
        <fieldset class="request-form stack" disabled={!canSend(request) || result !== undefined}>
          <Sender sessionId={request.sessionId} />
          <CardContext value={card}>
            {reason ? (
              <Guardrail request={request} reason={reason} hasTitle={header !== undefined} />
            ) : (
              <AgentRequest stored={request} preview={preview} />
            )}
          </CardContext>
          {slot.result === undefined && alert}
        </fieldset>
      </div>
    </OnCard>
  );
}

/** Checks the kind, so that a permission prompt can't pose as a guardrail. */
function findGuardrailReason({ kind, payload }: SessionRequest) {
  return kind === 'other' ? readGuardrailReason(payload) : undefined;
}

function canSend({ disabledReason }: SessionRequest): boolean {
  return connection.value.live && disabledReason === undefined;
}

function Sender({ sessionId }: { sessionId: number }) {
  const sender = sessions.value.get(sessionId)?.sender;
  if (sender === undefined) return null;
  if (!isTrusted(sender)) {
    return <p class="bad">The sender isn’t verified, so anyone could have written this.</p>;
  }
  const origin = team.value?.describeSender(sender);
  return origin === undefined ? null : <p class="dim">This session is {origin}.</p>;
}
