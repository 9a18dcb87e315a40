// The card of one question. An agent can send any payload, so nothing in it is trusted.
import { isKeyless } from '@aepkit/access/principal';
import type { Session } from '@aepkit/api';
import { ownString } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { type Payload } from './api.js';
import { hasBrowserKey } from './browser-key.js';
import { CopyButton } from './controls.js';
import { DecisionForm, readItems } from './decision-form.js';
import { formatDuration, visible } from './format.js';
import {
  agents,
  connection,
  describeSession,
  isNameShared,
  now,
  type Question,
  sessions,
  settled,
} from './live.js';
import { useAction } from './load.js';
import { team } from './senders.js';
import { SessionName } from './strip.js';
import { beginning, More, Text } from './text.js';

/** A card shows this much of a command, until a person asks for the rest. */
const FIRST_LINES = 12;
const FIRST_CHARS = 600;
/**
 * The agent words its reason freely. A long one must not push the command out of sight of the
 * buttons.
 */
const MAX_REASON_CHARS = 400;

interface RequestCardProps {
  readonly question: Question;
  /** Sends a decision. Rejects if the collector cannot be reached or does not accept it. */
  readonly onDecide: (decision: Payload) => Promise<void>;
}

/** One question of an agent, answered in place. */
export function RequestCard({ question, onDecide }: RequestCardProps) {
  const { run, isBusy, alert } = useAction();
  const [isOpen, setOpen] = useState(false);
  const open = (): void => setOpen(true);

  const isReadable = hasContent(question);
  // `control` means that the agent accepts a decision from aepkit, not only from its terminal.
  // Nobody can allow what they cannot read.
  const mayDecide = question.respondVia === 'control' && hasBrowserKey() && isReadable;
  const isCommand = question.kind === 'permission' && isReadable;

  const text = question.command ?? questionText(question);
  const shown = isOpen ? text : beginning(text, FIRST_LINES, FIRST_CHARS);
  const rest = text.slice(shown.length);
  // The form shows its labels, and the same words need not appear twice.
  const formHasText = mayDecide && text === firstLabel(question);

  return (
    <article
      class={isOpen ? 'card box wrap whole' : 'card box wrap'}
      tabIndex={-1}
      aria-busy={isBusy}
    >
      <CardHeader question={question} />
      {!formHasText && (
        <p class={isCommand ? 'well mono' : undefined}>
          <Text text={shown} />
        </p>
      )}
      <More rest={rest} onClick={open} />
      {question.reason !== null && <Reason text={question.reason} />}
      {question.failedBefore !== null && <FailedBefore {...question.failedBefore} />}
      {mayDecide && (
        <DecisionForm
          question={question}
          onDecide={(decision) => run(() => onDecide(decision))}
          onShowRest={rest === '' ? undefined : open}
        />
      )}
      {alert}
      <p class="note">
        <HowToAnswer question={question} isReadable={isReadable} />
      </p>
    </article>
  );
}

function firstLabel({ question }: Question): string | undefined {
  return readItems(question?.fields)[0]?.label;
}

function hasContent(question: Question): boolean {
  const content = question.text ?? ownString(question.question, 'prompt') ?? firstLabel(question);
  return content !== undefined;
}

function CardHeader({ question }: { question: Question }) {
  const { sessionId, name, tool } = question;
  const session = sessions.value.get(sessionId);
  // If sessions share a name, `SessionName` adds the id. The shorter verb then keeps the tool in
  // sight.
  const verb = isNameShared(name) ? 'wants' : 'wants to use';
  return (
    <>
      <header class="line">
        <h3>
          <a class="link line" href={`s/${sessionId}`} tabIndex={-1}>
            <SessionName name={name} id={sessionId} />
          </a>
        </h3>
        <span class="quiet cut">
          {question.kind === 'permission' ? `${verb} ${visible(tool ?? 'a tool')}` : 'asks'}
        </span>
        <b class="ask num push">{formatDuration(now.value - question.askedAt)}</b>
      </header>
      {session && (isNameShared(name) || team.value) && <WhichSession session={session} />}
      {session && isKeyless(session.sender) && (
        <p class="note fail">Sent without a key. Any user of that machine can have written this.</p>
      )}
    </>
  );
}

function Reason({ text }: { text: string }) {
  const shown = text.length > MAX_REASON_CHARS ? `${text.slice(0, MAX_REASON_CHARS)} …` : text;
  return (
    <p>
      <Text text={shown} />
    </p>
  );
}

/**
 * Says which session asks, where the name is not enough: what it works on, its agent and its start.
 */
function WhichSession({ session }: { session: Session }) {
  return (
    <div class="context">
      {session.turn?.prompt && (
        <p class="cut">
          <span class="quiet">Prompt:</span> {visible(session.turn.prompt)}
        </p>
      )}
      <p class="note cut">{describeSession(session)}</p>
    </div>
  );
}

/**
 * Names the call that failed before this question. Its text gets one line, so that it cannot push
 * the command out of sight.
 */
function FailedBefore({ tool, text, times }: NonNullable<Question['failedBefore']>) {
  return (
    <p class="note context line">
      Before this, <code class="cut">{visible(text ?? tool)}</code> failed
      {times > 1 && ` ${times} times`}.
    </p>
  );
}

function HowToAnswer({
  question: { respondVia, expiresAt, agent },
  isReadable,
}: {
  question: Question;
  isReadable: boolean;
}) {
  if (!hasBrowserKey()) return 'This browser may look, not answer.';
  const command = `npx --no aep hooks install ${agent} --hold 60`;
  // `control` means that aepkit can answer. If that was true for a recent question of this agent,
  // the person has run `command` already.
  const knowsCommand = settled.value.some(
    (question) => question.agent === agent && question.respondVia === 'control',
  );
  if (respondVia !== 'control' && agents.value.get(agent)?.needsHold === true && !knowsCommand) {
    return (
      <>
        Answer it in its terminal. To answer such questions here, run <code>{command}</code>{' '}
        <CopyButton text={command} />
      </>
    );
  }
  if (respondVia !== 'control' || !isReadable) return 'Answer it in its terminal.';
  if (!connection.value.live) return 'Not connected. Answer it in its terminal.';
  return expiresAt === null
    ? 'Also asked in its terminal.'
    : `Its terminal asks in ${formatDuration(expiresAt - now.value)}.`;
}

/** Text of a question: the whole one if it was stored. */
function questionText({ question, text }: Question): string {
  return (
    ownString(question, 'prompt') ?? text ?? (hasBrowserKey() ? 'The question was not stored.' : '')
  );
}
