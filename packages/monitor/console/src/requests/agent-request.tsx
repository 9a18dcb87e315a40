// Shows an agent's request and the decisions that are safe to offer. Allow is only available once
// the whole input is visible.
import { isGeneralPrompt } from '@aepkit/model/activity';
import {
  ALWAYS_ALLOW,
  type Block,
  describeObstacle,
  findRule,
  listWarnings,
  type Preview,
} from '@aepkit/model/preview';
import { shownIn } from '@aepkit/taxonomy/internal';
import { ownString } from '@aepkit/utils';
import type { ComponentChildren } from 'preact';
import { useMemo, useState } from 'preact/hooks';

import { connection, type SessionRequest, withAgentName } from '../data/live.js';
import { isPaired } from '../data/source.js';
import { settingHref } from '../shell/settings-tabs.js';
import { Button } from '../ui/button.js';
import { Icon } from '../ui/icon.js';
import * as icons from '../ui/icons.js';
import { Text } from '../ui/text.js';
import { Actions, useCard } from './actions.js';
import { Fields, readItems } from './fields.js';
import { AnswerSetting, TerminalDirections } from './in-terminal.js';
import { Options, type ShowMore } from './options.js';
import { type Part, toParts, truncateParts } from './parts.js';
import { Argument, PreviewView } from './preview-view.js';
import { mayDecide, toUnredactedRequest } from './use-preview.js';

/** The agent controls this text, and could use a long reason to push the input out of view. */
const MAX_REASON_CHARS = 400;
/** The form for a question that has neither options nor fields. */
const FREE_TEXT = [{ id: 'text', label: 'Your answer', required: true }];
const IN_TERMINAL = 'so it can’t be allowed from here. Review it in the terminal, or deny it.';

/** Undefined while loading, and null if the monitor has no preview. */
type MaybePreview = Preview | null | undefined;

export function AgentRequest(props: { stored: SessionRequest; preview: MaybePreview }) {
  const { stored, preview } = props;
  const [isExpanded, setExpanded] = useState(false);
  const { isUnreachable } = useCard();
  // Expand automatically while the form is disabled, since that includes the "Show more" button.
  const showsAll = isExpanded || isUnreachable || connection.value.hasFailed === true;
  const request = useMemo(() => toUnredactedRequest(stored, preview), [stored, preview]);
  const allParts = useMemo(() => toParts(getBlocks(request, preview)), [request, preview]);
  const { parts, rest } = showsAll ? { parts: allParts, rest: undefined } : truncateParts(allParts);
  const more =
    rest === undefined ? undefined : { label: `Show ${rest}`, show: () => setExpanded(true) };

  const canAnswer = mayDecide(stored);
  const blocker = canAnswer ? getDenyOnlyReason(stored, preview) : undefined;
  return (
    <>
      <div class="request-input stack">
        {request.kind === 'permission' ? (
          <PreviewView parts={parts} />
        ) : (
          <Prompt request={request} parts={parts} hasForm={canAnswer} />
        )}
        {more && (!canAnswer || blocker !== undefined) && (
          <Button onClick={more.show}>{more.label}</Button>
        )}
        <Warnings request={request} preview={preview} />
        <Reason request={request} />
        {blocker !== undefined && !isUnreachable && preview !== undefined && (
          <>
            <p class="dim">{blocker}</p>
            <TerminalDirections request={request} />
          </>
        )}
        {!canAnswer && <TerminalOnly request={request} />}
      </div>
      {canAnswer ? (
        <Answers {...{ request, preview, more }} isBlocked={blocker !== undefined} />
      ) : (
        <Actions step="terminal" />
      )}
    </>
  );
}

function TerminalOnly({ request }: { request: SessionRequest }) {
  if (!isPaired()) return null;
  return (
    <div class="labeled-command">
      <b>Answer this in the terminal</b>
      <TerminalDirections request={request} />
      <AnswerSetting request={request} />
    </div>
  );
}

interface AnswersProps {
  readonly request: SessionRequest;
  readonly preview: MaybePreview;
  readonly isBlocked: boolean;
  readonly more: ShowMore | undefined;
}

function Answers({ request, preview, isBlocked, more }: AnswersProps) {
  const { decide } = useCard();
  const { payload } = request;
  const { blocks } = preview ?? { blocks: [] };
  const isFromHook = shownIn(payload) !== undefined;
  const offeredOptions = readItems(payload?.options).filter(
    ({ id }) => !isFromHook || id !== ALWAYS_ALLOW,
  );
  const fields = readItems(payload?.fields);
  const isPlan = blocks[0]?.type === 'plan';

  if (isBlocked || more !== undefined) {
    const options = offeredOptions.filter(({ id }) => id === 'deny');
    return <Options options={options} isPlan={isPlan} more={isBlocked ? undefined : more} />;
  }
  if (fields.length > 0 || (request.kind === 'form' && offeredOptions.length === 0)) {
    return (
      <Fields fields={fields} blocks={blocks} onSubmit={(values) => decide({ values })}>
        {offeredOptions.map(({ id, label }) => (
          <Button key={id} onClick={() => decide({ option: id })}>
            <Text text={label} />
          </Button>
        ))}
      </Fields>
    );
  }
  if (offeredOptions.length === 0 && request.kind !== 'permission') {
    return <Fields fields={FREE_TEXT} blocks={[]} onSubmit={decide} />;
  }
  // A rule can only be saved through the monitor that holds the preview.
  const rule = isFromHook && preview ? findRule(payload) : undefined;
  return <Options options={offeredOptions} isPlan={isPlan} rule={rule} more={more} />;
}

/** Explains why a request can't be shown in full, in which case it can only be denied. */
function getDenyOnlyReason(stored: SessionRequest, preview: MaybePreview): ComponentChildren {
  const { kind, command, payload } = stored;
  const setting = (
    <a class="address" href={settingHref('Save conversations')}>
      Your privacy setting
    </a>
  );
  if (kind !== 'permission') {
    const isStored = getPrompt(stored) !== undefined || readItems(payload?.fields).length > 0;
    return isStored ? undefined : [setting, ' hides the question. Answer it in the terminal.'];
  }
  if (command === null) return [setting, ` hides the details, ${IN_TERMINAL}`];
  if (preview?.obstacle !== undefined) {
    return describeObstacle(preview.obstacle).replace(/\.$/, `, ${IN_TERMINAL}`);
  }
  const location = shownIn(payload);
  if (location === 'nowhere') {
    return 'Part of this is hidden, so you can only deny it. To show email addresses and phone numbers, set piiInQuestions in the program that asks.';
  }
  if (location === 'terminal') return `Part of this is hidden, ${IN_TERMINAL}`;
  if (location !== 'preview' || preview) return undefined;
  return 'This is only part of the call. Allow it in the terminal, or in aepkit on the agent’s machine.';
}

function getPrompt({ payload, text }: SessionRequest): string | undefined {
  return ownString(payload, 'prompt') ?? text ?? undefined;
}

/** Returns a permission prompt's preview, falling back to the stored text. */
function getBlocks(request: SessionRequest, preview: MaybePreview): readonly Block[] {
  const isPermission = request.kind === 'permission';
  if (isPermission && preview && preview.blocks.length > 0) return preview.blocks;
  const text = isPermission ? request.command : getPrompt(request);
  return typeof text === 'string' && isPaired() ? [{ type: 'command', name: '', text }] : [];
}

interface PromptProps {
  readonly request: SessionRequest;
  readonly parts: readonly Part[];
  readonly hasForm: boolean;
}

function Prompt({ request, parts, hasForm }: PromptProps) {
  const text = parts.flatMap((part) => part.visibleLines.map((line) => line.text)).join('\n');
  // Skip a prompt that would only repeat the form's labels.
  const labels = readItems(request.payload?.fields).map(({ label }) => label);
  const isRedundant = text === labels[0] || isGeneralPrompt(text, request.agent);
  if (text === '' || (hasForm && labels.length > 0 && isRedundant)) return null;
  return (
    <p class="request-prompt">
      <Text text={withAgentName(text, request.agent)} />
    </p>
  );
}

function Warnings({ request, preview }: { request: SessionRequest; preview: MaybePreview }) {
  return (
    <>
      {listWarnings(request.payload).map((warning) => (
        <p key={warning} class="inline bad">
          <Icon svg={icons.shield} />
          {warning}
        </p>
      ))}
      {preview?.detours?.map(({ text, path }, index) => (
        <Argument key={index} name={text === '' ? 'Runs in' : `${text} leads to`} value={path} />
      ))}
    </>
  );
}

function Reason({ request: { reason } }: { request: SessionRequest }) {
  if (reason === null) return null;
  const isTruncated = reason.length > MAX_REASON_CHARS;
  return (
    <p class="dim">
      Agent’s reason: <Text text={isTruncated ? `${reason.slice(0, MAX_REASON_CHARS)}…` : reason} />
    </p>
  );
}
