import { LOCAL_PROGRAMS, OWNER } from '@aepkit/access/internal/principal';
import { AGENTS } from '@aepkit/agents';
import type { Redaction } from '@aepkit/endpoint/plugins';
import { type AepEvent, createId } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import {
  describeGuardrailReason,
  describeWork,
  findTitle,
  GUARDRAIL_OPTIONS,
  GUARDRAIL_SUBJECT,
  nameGuardrailOption,
  nameProjects,
  type Outcome,
  phraseWant,
  pickWork,
  readGuardrailReason,
  readPermission,
  readRequestText,
  toOutcome,
  visibleText,
  type Work,
} from '@aepkit/model/activity';
import { keepWordOrder, listWarnings, toMarkedString } from '@aepkit/model/preview';
import { isShownWhole } from '@aepkit/taxonomy/internal';
import { cutText, elementsOf, own } from '@aepkit/utils';

import type { Trigger } from './triggers.js';

/** A notification. Webhooks and commands get it as JSON. */
export interface Message {
  /** Stays the same across retries. */
  readonly id: string;
  /**
   * Besides the triggers and `test`:
   *
   * - `limit`: a usage limit is nearly or fully used.
   * - `too-late`: a button's decision didn't count.
   * - `not-confirmed`: the agent never confirmed a button's decision.
   */
  readonly reason: Trigger['reason'] | 'limit' | 'test' | 'too-late' | 'not-confirmed';
  readonly title: string;
  /** The title to show with `summary`. It never comes from a prompt. */
  readonly summaryTitle: string;
  /** One sentence without content, such as `Claude Code wants to run a command.` */
  readonly summary: string;
  /** The summary. With `notify-text`, the command, answer or error follows it. */
  readonly text: string;
  readonly agent?: string;
  readonly session?: string;
  readonly project?: string | undefined;
  /** At the end of a turn, its outcome and the session's test and change counts. */
  readonly outcome?: Outcome | null;
  readonly work?: Work;
  /** The link to the session, if there's a `public-url`. */
  readonly url?: string | undefined;
  /** To press a button, POST its `body` to its `url`. */
  readonly buttons: readonly {
    readonly label: string;
    readonly url: string;
    readonly body: string;
  }[];
}

/** A phone shows about this much of a notification. */
const MAX_CHARS = 300;
/** A secret that starts in the visible part may end much later. */
const MAX_SEARCHED_CHARS = 16_384;
const MAX_LINES = 5;
const MAX_NAME_CHARS = 60;

/** Returns a message that is not about a session. */
export function createMessage(reason: Message['reason'], title: string, text: string): Message {
  return { id: createId(), reason, title, summaryTitle: title, summary: text, text, buttons: [] };
}

/** An answer that gets a button. The label is ours, since an agent's could mislead. */
export interface Option {
  readonly id: string;
  readonly label: string;
}

const ALLOW_OR_DENY: readonly Option[] = [
  { id: 'allow', label: 'Allow' },
  { id: 'deny', label: 'Deny' },
];

/** Returns the message for a trigger, and the options that may get buttons. */
export async function composeMessage(
  {
    history,
    redaction,
  }: { readonly history: Pick<History, 'event'>; readonly redaction: Redaction },
  trigger: Trigger,
  values: { readonly 'notify-text': boolean },
) {
  const { reason, activity, sessionId, name } = trigger;
  const agent = await findAgentTitle(activity.agent);
  // A notification passes through other people's servers, even if the history is stored at `full`.
  const origin = { session: activity.session, sender: trigger.sender };
  const redact = (text: string): string => redaction.hideSecrets(text, origin);
  // A title taken from a prompt would reveal that prompt's text.
  const safeTitle = shortenName(
    redact(findTitle({ ...activity, firstPrompt: null }, sessionId, name)),
  );
  const session = values['notify-text']
    ? shortenName(redact(findTitle(activity, sessionId, name)))
    : safeTitle;
  const project = nameProject(activity.project, redact);
  const location = project === undefined || project === session ? '' : ` in ${project}`;
  const details = await readDetails(history, trigger);
  const { titleEnd, action, content, options } = details;
  const { warning = '', isPartial = false, needsContent = true } = details;

  const fullText = values['notify-text'] ? content : '';
  const { snippet, isCut } = fitContent(fullText, { mark: chooseMark(trigger), redact, isPartial });
  const isWhole = !needsContent || (values['notify-text'] && !isCut && !isPartial);

  const summary = `${agent}${location}${describeSender(trigger.sender)} ${action}.`;
  const text = [summary, warning, snippet, isCut ? '… Open aepkit to see the rest.' : '']
    .filter((line) => line !== '')
    .join('\n')
    .toWellFormed();
  return {
    message: {
      ...createMessage(reason, `${session}${titleEnd}`, summary),
      summaryTitle: safeTitle + titleEnd,
      text,
      agent: activity.agent,
      session: activity.session,
      project,
      ...('turn' in trigger && {
        outcome: toOutcome(trigger.turn.outcome),
        work: pickWork(activity),
      }),
    },
    // Part of a call can look harmless, so only a message that shows all of it gets Allow.
    options: isWhole ? options : options.filter(({ id }) => id === 'deny'),
  };
}

type Redact = (text: string) => string;
type Mark = (text: string) => string;

function nameProject(project: string | null, redact: Redact): string | undefined {
  const [name] = project === null ? [] : nameProjects([project]).values();
  return name === undefined ? undefined : shortenName(redact(name));
}

/** Returns how to show a text so that it can't mislead. */
function chooseMark(trigger: Trigger): Mark {
  if (trigger.reason !== 'asks-you') return visibleText;
  if (trigger.request.kind !== 'permission') return toMarkedString;
  return (text) => keepWordOrder(toMarkedString(text));
}

/** Returns the part of the content that a notification shows, and whether there is more. */
function fitContent(
  fullText: string,
  { mark, redact, isPartial }: { mark: Mark; redact: Redact; isPartial: boolean },
) {
  const excerpt = cutText(redact(cutText(fullText, MAX_SEARCHED_CHARS)), MAX_CHARS);
  // Escaping invisible characters lengthens the text, so truncate it again.
  const escapedText = mark(excerpt);
  const snippet = cutText(escapedText, MAX_CHARS).split('\n', MAX_LINES).join('\n');
  const isCut = excerpt !== fullText || snippet !== escapedText || (isPartial && snippet !== '');
  return { snippet, isCut };
}

/** Any sender can call itself Claude Code, so a message says when it isn't from your own agent. */
function describeSender(sender: string): string {
  if (sender === OWNER) return '';
  return ` (sent by ${sender === LOCAL_PROGRAMS ? 'a local program' : sender})`;
}

export async function findAgentTitle(agent: string): Promise<string> {
  const definition = await AGENTS.get(agent)?.();
  return definition?.hookSettings.title ?? shortenName(agent);
}

interface Details {
  /** Follows the session's name in the title. */
  readonly titleEnd: string;
  /** Follows the agent's name in the summary. */
  readonly action: string;
  readonly content: string;
  readonly options: readonly Option[];
  /** A sentence without content, for the line after the summary. */
  readonly warning?: string;
  /** Whether the call can do more than `content` shows. */
  readonly isPartial?: boolean;
  /** Whether the user has to see `content` to say yes, which is the default. */
  readonly needsContent?: boolean;
}

/** For a turn that has gone wrong: the end of the title, and what the agent did. */
const FAILURE_PHRASES = new Map<Outcome | null, readonly [titleEnd: string, verb: string]>([
  ['failed', [' failed', 'stopped with an error']],
  ['crashed', [' crashed', 'exited unexpectedly']],
  ['limited', [': limit reached', 'reached a usage limit']],
]);

function describeTurnEnd(trigger: Exclude<Trigger, { reason: 'asks-you' }>): Details {
  const { outcome, error, answer } = trigger.turn;
  const [titleEnd, verb] = FAILURE_PHRASES.get(toOutcome(outcome)) ?? [': your turn', 'finished'];
  // These are only numbers, so they need no `notify-text`.
  const work = describeWork(trigger.activity).join(', ');
  return {
    titleEnd,
    action: work === '' ? verb : `${verb}: ${work}`,
    content: (outcome === 'finished' ? answer : error) ?? '',
    options: [],
  };
}

async function readDetails(history: Pick<History, 'event'>, trigger: Trigger): Promise<Details> {
  if (trigger.reason !== 'asks-you') return describeTurnEnd(trigger);

  const { kind, tool, event, respondVia } = trigger.request;
  // `trigger.request` has only the beginning of the prompt, so read the whole Event.
  const stored = await history.event(trigger.activity.source, event);
  const { options } = stored?.event.data ?? {};
  const isPermission = kind === 'permission';
  const guardrail = kind === 'other' ? readGuardrailReason(stored?.event.data) : undefined;
  // `control` means that the agent accepts an answer from aepkit, not only from its terminal.
  const isAnswerable = (isPermission || guardrail !== undefined) && respondVia === 'control';
  const optionIds = isAnswerable ? elementsOf(options).map((option) => own(option, 'id')) : [];
  if (guardrail !== undefined) {
    return {
      titleEnd: ' is paused',
      action: phraseWant({ kind, tool: GUARDRAIL_SUBJECT }),
      warning: describeGuardrailReason(guardrail),
      content: '',
      needsContent: false,
      options: GUARDRAIL_OPTIONS.filter((id) => optionIds.includes(id)).map((id) => ({
        id,
        label: nameGuardrailOption(id, guardrail),
      })),
    };
  }
  return {
    titleEnd: ' needs you',
    action: phraseWant({ kind, tool: tool === null ? null : shortenName(tool) }),
    content: stored === undefined ? '' : readContent(stored.event),
    options: ALLOW_OR_DENY.filter(({ id }) => optionIds.includes(id)),
    ...(isPermission && describeCall(stored?.event)),
  };
}

/** Returns a command untruncated, so that the caller can tell whether all of it is shown. */
function readContent(request: AepEvent): string {
  const { kind, prompt } = request.data ?? {};
  if (kind === 'form') return readRequestText(request) ?? '';
  return typeof prompt === 'string' ? readPermission(prompt).what : '';
}

/** Returns what a stored permission prompt doesn't reveal about its call. */
function describeCall(request: AepEvent | undefined): Pick<Details, 'warning' | 'isPartial'> {
  const { data, capture } = request ?? {};
  const hasText = capture === 'redacted' || capture === 'full';
  return {
    warning: listWarnings(data).join('\n'),
    isPartial: !hasText || !isShownWhole(data),
  };
}

/** Fits a name safely on one short line. Senders choose agent, session and tool names freely. */
function shortenName(name: string): string {
  return cutText(visibleText(name.replace(/\s+/g, ' ')), MAX_NAME_CHARS).toWellFormed();
}
