// The looks of the items of a conversation. An exported file has them too, so this file reads
// neither the address nor live data.
import { describeTests, findToolAction, isTrouble } from '@aepkit/activity';
import type { Call, ConversationItem, Request, Todo } from '@aepkit/api';
import { describeEnding, describeItem } from '@aepkit/api/client';
import { formatCount } from '@aepkit/utils';
import type { ComponentChildren } from 'preact';

import { DiffCounts } from '../diff.js';
import { Icon, type Shape } from '../drawing.js';
import { formatCallDuration, formatClock, visible } from '../format.js';
import { Text, toPlainLine } from '../text.js';

/** An item of some kinds. */
type Item<Kind extends ConversationItem['kind']> = Extract<ConversationItem, { kind: Kind }>;

/** An item that takes one line until a person opens it. */
export type FoldItem = Item<
  'notice' | 'thinking' | 'calls' | 'edits' | 'call' | 'subagent' | 'commit' | 'pull-request'
>;
/** An item that is always open. */
export type MessageItem = Exclude<ConversationItem, FoldItem>;

const MESSAGE_KINDS = new Set(['prompt', 'text', 'plan', 'question', 'end']);
/** A prompt of this length reads well in bold. */
const SHORT_CHARS = 160;

/** Returns whether an item is always open. */
export function isMessage(item: ConversationItem): item is MessageItem {
  return MESSAGE_KINDS.has(item.kind);
}

/** Returns whether a text is the answer of its turn, given the item after it. */
export function isAnswerBefore(next: ConversationItem | undefined): boolean {
  return next?.kind === 'end' && next.outcome === 'done';
}

interface MessageProps {
  readonly item: MessageItem;
  /** Whether it is the last item of a turn that has ended. */
  readonly isAnswer: boolean;
  /** Who decided about the plan. Default: you. */
  readonly approver?: string | undefined;
  /** The text of the item. */
  readonly children: ComponentChildren;
}

/** A prompt, a text or plan of the agent, its questions, or the end of a turn. */
export function Message({ item, isAnswer, approver, children }: MessageProps) {
  return (
    <div class={item.kind === 'prompt' ? 'message you cells' : 'message cells'}>
      <time class="desktop" title={new Date(item.time).toDateString()}>
        {formatClock(item.time)}
      </time>
      <MessageIcon item={item} isAnswer={isAnswer} />
      <div class="prose markdown">
        {item.kind === 'prompt' && <Prompt item={item}>{children}</Prompt>}
        {item.kind === 'text' && children}
        {item.kind === 'question' && <Questions item={item} />}
        {item.kind === 'plan' && (
          <div class="patch">
            <header class="line">
              <b class="grow">Plan</b>
              <small>{describeRequest(item.request, approver)}</small>
            </header>
            <div class="markdown">{children}</div>
          </div>
        )}
        {item.kind === 'plan' && typeof item.call?.error === 'string' && (
          <p>{visible(item.call.error)}</p>
        )}
        {item.kind === 'end' && (
          <>
            <p class={isTrouble(item.outcome) ? 'fail' : 'quiet'}>{describeEnding(item)}</p>
            {children}
          </>
        )}
      </div>
    </div>
  );
}

function MessageIcon({ item, isAnswer }: Pick<MessageProps, 'item' | 'isAnswer'>) {
  if (item.kind === 'prompt') return <Icon shape="prompt" label="You" />;
  if (item.kind === 'end') return <Icon shape={isTrouble(item.outcome) ? 'failed' : 'ended'} />;
  return isAnswer ? <Icon shape="answer" label="Answer" /> : <i />;
}

/** Screen readers get each prompt as a heading. */
function Prompt({ item, children }: { item: Item<'prompt'>; children: ComponentChildren }) {
  const { text, chars, turn } = item;
  if (text === null) return <h2 class="quiet">This prompt was not stored.</h2>;
  if (chars <= SHORT_CHARS && !text.includes('\n')) {
    return (
      <h2>
        <Text text={text} />
      </h2>
    );
  }
  return (
    <>
      <h2 class="sr-only">Your prompt in turn {turn}</h2>
      {children}
    </>
  );
}

function Questions({ item: { questions } }: { item: Item<'question'> }) {
  return questions.map(({ question, answer }, index) => (
    <div key={index}>
      <p>
        <Text text={question ?? 'The question was not stored.'} />
      </p>
      {answer !== null && (
        <p class="line strong">
          <Icon shape="prompt" label="Your answer" />
          <span>
            <Text text={answer} />
          </span>
        </p>
      )}
    </div>
  ));
}

const DECISIONS = new Map<string | null, string>([
  ['allow', 'allowed'],
  ['always-allow', 'allowed for good'],
  ['deny', 'denied'],
]);
const UNANSWERED: Partial<Record<Request['outcome'], string>> = {
  open: 'asks you',
  sent: 'answer sent',
  unconfirmed: 'answer not confirmed',
  expired: 'nobody answered',
};

/**
 * Returns what became of the question about a call: `you allowed`.
 *
 * @param approver who decided, such as `by kim`. Default: you
 */
export function describeRequest(request: Request | null | undefined, approver?: string) {
  if (request?.outcome !== 'answered') return request ? UNANSWERED[request.outcome] : undefined;
  const decision = DECISIONS.get(request.decision) ?? 'answered';
  return approver === undefined ? `you ${decision}` : `${decision} ${approver}`;
}

interface FoldLineProps {
  readonly item: FoldItem;
  readonly isOpen: boolean;
  /** Who decided about the call. Default: you. */
  readonly approver?: string | undefined;
  /** Replaces the numbers at the end of the line. */
  readonly note?: ComponentChildren;
}

/** The line of an item, for a parent with the classes `fold cells`. */
export function FoldLine({ item, isOpen, approver, note }: FoldLineProps) {
  const decision = 'request' in item ? describeRequest(item.request, approver) : undefined;
  return (
    <>
      <i class="desktop" />
      <Icon shape={findStateIcon(item) ?? (isOpen ? 'open' : 'fold')} />
      <span class="line">
        {item.kind === 'call' ? (
          <CallWords item={item} hasDecision={decision !== undefined} />
        ) : (
          <span class="cut">{describeFold(item, isOpen)}</span>
        )}
        {decision !== undefined && <small>{decision}</small>}
      </span>
      {note ?? <FoldNumbers item={item} />}
    </>
  );
}

/** The icon of a call that did not succeed, or not yet. */
export const CALL_ICONS: Readonly<Record<Call['outcome'], Shape | undefined>> = {
  failed: 'failed',
  denied: 'close',
  running: 'working',
  completed: undefined,
  unfinished: undefined,
};

function findStateIcon(item: FoldItem): Shape | undefined {
  if (item.kind === 'call' && item.request?.outcome === 'open') return 'asks-you';
  if (item.kind === 'call' && item.call.tests === 'failed') return 'failed';
  return 'call' in item ? CALL_ICONS[item.call.outcome] : undefined;
}

function describeFold(item: Exclude<FoldItem, Item<'call'>>, isOpen: boolean): string {
  switch (item.kind) {
    case 'thinking':
      return isOpen ? 'Thinking' : `Thinking: ${toPlainLine(item.text ?? '')}`;
    case 'notice':
      return toPlainLine(item.text ?? 'A notice');
    case 'subagent':
      return item.title === null ? 'Subagent' : `Subagent: ${toPlainLine(item.title)}`;
    default:
      // The lines of an edit have their own column.
      return describeItem(item, { code: visible, plain: visible }).replace(/ \(\+\d+ −\d+\).*/, '');
  }
}

/** Returns the folders of a path with their last separator, and the name of its file. */
export function splitPath(path: string): { readonly folder: string; readonly base: string } {
  const end = Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1;
  return { folder: path.slice(0, end), base: path.slice(end) };
}

function CallWords({ item, hasDecision }: { item: Item<'call'>; hasDecision: boolean }) {
  const { tool, text, outcome, errorLine } = item.call;
  const error = outcome === 'denied' ? item.call.error : errorLine;
  const isCommand = text !== null && findToolAction(tool) === 'command';
  const times = item.count > 1 ? ` ${item.count} times` : '';
  return (
    <>
      <span class="cut">
        {!isCommand && visible(tool)} {text !== null && <code>{visible(text)}</code>}
      </span>
      {outcome === 'running' && !hasDecision && <small class="runs">runs</small>}
      <CallResult call={item.call} times={times} />
      {outcome === 'denied' && !hasDecision && <small>denied{times}</small>}
      {error !== null && <span class="grow cut desktop">{visible(error)}</span>}
      {outcome === 'unfinished' && <small>no end reported</small>}
    </>
  );
}

/** The result of a test run, or that a call has failed. */
function CallResult({ call, times }: { call: Item<'call'>['call']; times: string }) {
  const { outcome, tests } = call;
  const result = describeTests(call) ?? (outcome === 'failed' ? outcome : undefined);
  if (result === undefined) return null;
  return (
    <small class={tests === 'passed' ? undefined : 'fail'}>
      {result}
      {tests !== null && times && ','}
      {times}
    </small>
  );
}

function FoldNumbers({ item }: { item: FoldItem }) {
  if (item.kind === 'edits') return <DiffCounts {...item} />;
  const ms = 'ms' in item ? item.ms : null;
  return (
    <small>
      {item.kind === 'subagent' && item.count > 0 && (
        <span class="desktop">
          {formatCount(item.count, 'call')}
          {Boolean(ms) && ', '}
        </span>
      )}
      {ms !== null && ms > 0 && formatCallDuration(ms)}
    </small>
  );
}

const TODO_ICONS: Readonly<Record<Todo['status'], readonly [Shape, label: string]>> = {
  pending: ['pending', 'To do'],
  'in-progress': ['working', 'In progress'],
  completed: ['your-turn', 'Done'],
  cancelled: ['close', 'Cancelled'],
};

/** The line that stands for folded steps, for a parent with the classes `fold cells`. */
export function MoreSteps({ steps }: { steps: number }) {
  return (
    <>
      <i class="desktop" />
      <Icon shape="fold" />
      <span class="line">{formatCount(steps, 'more step')}</span>
    </>
  );
}

/** The steps of a to-do list. */
export function TodoList({ todos }: { todos: readonly Todo[] }) {
  return (
    <ol class="todo">
      {todos.map(({ text, status }, index) => (
        <li key={index} class={`line is-${status}`}>
          <Icon shape={TODO_ICONS[status][0]} label={TODO_ICONS[status][1]} />
          <span>
            <Text text={text ?? `Step ${index + 1}`} />
          </span>
        </li>
      ))}
    </ol>
  );
}

/** A call within an open fold, for a parent with the classes `row cells`. */
export function CallLine({ call }: { call: Call }) {
  const { tool, text, outcome, ms, linesAdded, linesRemoved } = call;
  return (
    <>
      <span class="mono quiet cut">{visible(tool)}</span>
      <span class="line">
        {text !== null && <span class="mono cut">{visible(text)}</span>}
        <DiffCounts linesAdded={linesAdded ?? 0} linesRemoved={linesRemoved ?? 0} />
        {outcome === 'failed' && <small class="fail">failed</small>}
        {outcome === 'denied' && <small>denied</small>}
      </span>
      <span class="num note">{ms !== null && formatCallDuration(ms)}</span>
    </>
  );
}
