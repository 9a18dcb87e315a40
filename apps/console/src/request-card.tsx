// The card of one question. An agent can send any payload, so nothing in it is trusted.
import { isTrusted } from '@aepkit/access/principal';
import { type GuardrailReason, readGuardrailReason } from '@aepkit/activity';
import type { Session } from '@aepkit/api';
import type { Block, Preview } from '@aepkit/preview';
import { ownString } from '@aepkit/utils';
import { useMemo, useState } from 'preact/hooks';

import { aep } from './aep-command.js';
import { type Payload } from './api.js';
import { hasBrowserKey } from './browser-key.js';
import { describeGuardrailEnd, GuardrailQuestion } from './card/guardrail-card.js';
import { type Part, toParts, truncateParts } from './card/parts.js';
import { PreviewView } from './card/preview-view.js';
import { findDisabledReason, Remarks } from './card/remarks.js';
import { describeAction, toRealQuestion, usePreview } from './card/use-preview.js';
import { CopyButton } from './controls.js';
import { DecisionForm, readItems } from './decision-form.js';
import { formatDuration, projectName, visible } from './format.js';
import {
  agents,
  connection,
  describeSession,
  isNameShared,
  now,
  type Question,
  sessions,
  settled,
  withAgentName,
} from './live.js';
import { useAction } from './load.js';
import { OnCard } from './marked-text.js';
import { team } from './senders.js';
import { SessionName } from './strip.js';
import { Text } from './text.js';

/**
 * The agent words its reason freely. A long one must not push the command out of view of the
 * buttons.
 */
const MAX_REASON_CHARS = 400;

interface RequestCardProps {
  readonly question: Question;
  /** Sends a decision. Rejects if the collector cannot be reached or does not accept it. */
  readonly onDecide: (decision: Payload) => Promise<void>;
}

/** One question of an agent, answered in place. */
export function RequestCard(props: RequestCardProps) {
  const { kind, question } = props.question;
  // A permission prompt must never look like anything else.
  const reason = kind === 'other' ? readGuardrailReason(question) : undefined;
  return reason === undefined ? (
    <AgentCard {...props} />
  ) : (
    <GuardrailCard {...props} reason={reason} />
  );
}

function GuardrailCard({
  question,
  onDecide,
  reason,
}: RequestCardProps & { reason: GuardrailReason }) {
  const { run, isBusy, alert } = useAction();
  return (
    <article class="card box wrap" tabIndex={-1} aria-busy={isBusy}>
      <CardHeader question={question} verb="is paused by aepkit" />
      <GuardrailQuestion
        question={question}
        reason={reason}
        onDecide={(decision) => run(() => onDecide(decision))}
      />
      {alert}
      <p class="note">{describeGuardrailEnd(question, reason)}</p>
    </article>
  );
}

function AgentCard({ question: stored, onDecide }: RequestCardProps) {
  const { run, isBusy, alert } = useAction();
  const [isOpen, setOpen] = useState(false);
  const open = (): void => setOpen(true);

  const isReadable = hasContent(stored);
  // `control` means that the agent accepts a decision from aepkit, not only from its terminal.
  const mayDecide = stored.respondVia === 'control' && hasBrowserKey() && isReadable;
  const preview = usePreview(stored, mayDecide);
  const disabledReason = mayDecide ? findDisabledReason(stored, preview) : undefined;
  const question = toRealQuestion(stored, preview);

  const text = questionText(question);
  const blocks = question.kind === 'permission' ? findBlocks(question, preview) : undefined;
  const all = useMemo(() => toParts(blocks ?? [toBlock(text)]), [preview, text]);
  const { parts, rest } = isOpen ? { parts: all, rest: undefined } : truncateParts(all);
  const more = rest !== undefined && (
    <button class="more" onClick={open}>
      {rest}
    </button>
  );

  return (
    <OnCard value>
      <article
        class={isOpen ? 'card box wrap whole' : 'card box wrap'}
        tabIndex={-1}
        aria-busy={isBusy}
      >
        <CardHeader question={question} blocks={preview?.blocks} />
        {blocks === undefined ? (
          <>
            <Prompt question={question} parts={parts} hasForm={mayDecide} />
            {more}
          </>
        ) : (
          <PreviewView parts={parts}>
            {more}
            <Remarks question={question} preview={preview} disabledReason={disabledReason} />
          </PreviewView>
        )}
        <Context question={question} />
        {mayDecide && (
          <DecisionForm
            question={question}
            blocks={preview?.blocks}
            mayAllow={disabledReason === undefined}
            onDecide={(decision) => run(() => onDecide(decision))}
            onShowRest={rest === undefined ? undefined : open}
          />
        )}
        {alert}
        <p class="note">
          <HowToAnswer question={question} isReadable={isReadable} />
        </p>
      </article>
    </OnCard>
  );
}

/** Returns the blocks of a permission prompt: its preview, or else the stored text. */
function findBlocks(question: Question, preview: Preview | null | undefined) {
  if (preview && preview.blocks.length > 0) return preview.blocks;
  if (question.command !== null) return [toBlock(question.command)];
  return hasBrowserKey() ? [] : undefined;
}

function toBlock(text: string): Block {
  return { type: 'command', name: '', text };
}

interface PromptProps {
  readonly question: Question;
  readonly parts: readonly Part[];
  readonly hasForm: boolean;
}

/** The text of a question that is not about a call. */
function Prompt({ question, parts, hasForm }: PromptProps) {
  // The form shows its labels, and the same words need not appear twice.
  if (hasForm && questionText(question) === firstLabel(question)) return null;
  const lines = parts.flatMap(({ shown }) => shown.map(({ text }) => text));
  return (
    <p>
      <Text text={withAgentName(lines.join('\n'), question.agent)} />
    </p>
  );
}

function Context({ question: { reason, failedBefore } }: { question: Question }) {
  return (
    <>
      {reason !== null && <Reason text={reason} />}
      {failedBefore !== null && <FailedBefore {...failedBefore} />}
    </>
  );
}

function firstLabel({ question }: Question): string | undefined {
  return readItems(question?.fields)[0]?.label;
}

function hasContent(question: Question): boolean {
  const content = question.text ?? ownString(question.question, 'prompt') ?? firstLabel(question);
  return content !== undefined;
}

function CardHeader({
  question,
  blocks = [],
  verb = 'asks',
}: {
  question: Question;
  blocks?: readonly Block[] | undefined;
  /** Follows the name, unless the question is a permission prompt. */
  verb?: string;
}) {
  const { sessionId, name } = question;
  const session = sessions.value.get(sessionId);
  const action = describeAction(blocks) ?? describeToolUse(question);
  const project = projectName(session ?? {});
  return (
    <>
      <header class="line">
        <h3>
          <a class="link line" href={`s/${sessionId}`} tabIndex={-1}>
            <SessionName name={name} id={sessionId} />
          </a>
        </h3>
        <span class="quiet cut">
          {question.kind === 'permission' ? action : verb}
          {project !== '' && project !== name && ` in ${project}`}
        </span>
        <b class="ask num push">{formatDuration(now.value - question.askedAt)}</b>
      </header>
      {session && (isNameShared(name) || team.value?.labelSender(session.sender)) && (
        <WhichSession session={session} />
      )}
      {session && !isTrusted(session.sender) && (
        <p class="note fail">Sent without a key, so anyone could have written this.</p>
      )}
    </>
  );
}

function describeToolUse({ name, tool }: Question): string {
  if (tool === null) return 'asks for permission';
  // If sessions share a name, `SessionName` adds the id. The shorter verb then keeps the tool in
  // view.
  const wants = isNameShared(name) ? 'wants' : 'wants to use';
  return `${wants} ${visible(tool)}`;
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
 * the command out of view.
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
  question: { respondVia, expiresAt, agent, kind },
  isReadable,
}: {
  question: Question;
  isReadable: boolean;
}) {
  if (!hasBrowserKey()) return 'This browser may look, not answer.';
  const command = `${aep.value} agents connect ${agent} --hold 60`;
  // `control` means that aepkit can answer. If that was true for a recent question of this agent,
  // the person has run `command` already.
  const knowsCommand = settled.value.some(
    (question) => question.agent === agent && question.respondVia === 'control',
  );
  const needsHold = kind === 'permission' && agents.value.get(agent)?.needsHold === true;
  if (respondVia !== 'control' && needsHold && !knowsCommand) {
    return (
      <>
        Answer it in its terminal. To answer such questions here, run <code>{command}</code>{' '}
        <CopyButton text={command} />
      </>
    );
  }
  if (respondVia !== 'control' || !isReadable) return 'Answer it in its terminal.';
  if (!connection.value.live) return 'Not connected. Answer it in its terminal.';
  // Only the agents that aepkit knows also ask in a terminal.
  if (!agents.value.has(agent)) {
    return expiresAt === null ? null : `It waits ${formatDuration(expiresAt - now.value)} more.`;
  }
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
