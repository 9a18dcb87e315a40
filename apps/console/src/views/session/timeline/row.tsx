// One row of a turn: a call, a fold of quick calls, a request, a pause, or a gap in the Events.
import { shortenPaths } from '@aepkit/activity';
import type { Call, Request, TurnRow } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';
import type { Signal } from '@preact/signals';

import { CallLabel, Decision } from '../../../content/conversation.js';
import { now } from '../../../data/live.js';
import {
  formatCallDuration,
  formatDuration,
  formatSeconds,
  nameTool,
  splitPath,
  visible,
} from '../../../lib/format.js';
import { readNumber, readQuery, sessionHref } from '../../../lib/route.js';
import { clamp, classes, toggleItem } from '../../../lib/utils.js';
import { describeApprover } from '../../../requests/wording.js';
import { Icon } from '../../../ui/icon.js';
import * as icons from '../../../ui/icons.js';
import { toPlainLine } from '../../../ui/text.js';
import type { Span } from './strip.js';

interface RowProps<Kind = TurnRow['kind']> {
  readonly row: TurnRow & { readonly kind: Kind };
  /** Paths are shown relative to it. */
  readonly folder: string | null;
  /** The whole turn's time span, which each row's bar is scaled to. */
  readonly span: Span;
  /** The numbers of the expanded folds. */
  readonly openFolds: Signal<readonly number[]>;
}

export function callHref({ sessionId, turn, number }: Call): string {
  return sessionHref(sessionId, { tab: 'timeline', turn, only: readQuery('only'), call: number });
}

export function RowView({ row, ...props }: RowProps) {
  if (row.kind === 'call') return <CallRow row={row} {...props} />;
  if (row.kind === 'fold') return <FoldRow row={row} {...props} />;
  return (
    <div class="call-row">
      <time>{formatSeconds(row.at)}</time>
      <span class="step">
        {row.kind === 'request' && <RequestLabel request={row.request} />}
        {row.kind === 'pause' && `No tool calls for ${formatDuration(row.ms)}`}
        {row.kind === 'gap' && (
          <>
            <Icon svg={icons.warning} />
            {formatCount(row.events, 'event')} missing until {formatSeconds(row.until)}
          </>
        )}
      </span>
    </div>
  );
}

function RequestLabel({ request }: { request: Request }) {
  return (
    <>
      <Icon svg={icons.question} />
      <span class="cut">{toPlainLine(request.text ?? request.tool ?? 'Request')}</span>
      <Decision request={request} approver={describeApprover(request)} />
    </>
  );
}

function CallRow({ row: { call, sameAs, request }, folder, span }: RowProps<'call'>) {
  // The session was deleted or rebuilt during the request.
  if (call === undefined) return null;
  const { number, startedAt, outcome, text, subagent } = call;
  const isRunning = outcome === 'running';
  const endedAt = isRunning ? now.value : (call.endedAt ?? startedAt);
  return (
    <a
      class="call-row"
      href={callHref(call)}
      aria-current={number === readNumber('call') || undefined}
      data-row
      data-replace
    >
      <time>{formatSeconds(startedAt)}</time>
      <span class="step">
        <CallLabel
          call={{ ...call, text: text && shortenPaths(text, folder) }}
          isDecided={request?.decision === 'deny'}
        />
        {subagent !== null && <span class="tag not-phone">Subagent</span>}
        {sameAs !== undefined && (
          <span class="small not-phone" title={`First run at ${formatSeconds(sameAs)}`}>
            Rerun
          </span>
        )}
        <Decision request={request} approver={request && describeApprover(request)} />
      </span>
      <time>
        {isRunning
          ? formatDuration(endedAt - startedAt)
          : call.ms !== null && formatCallDuration(call.ms)}
      </time>
      <Bar part={[startedAt, endedAt]} span={span} hasFailed={outcome === 'failed'} />
    </a>
  );
}

function FoldRow({ row, span, openFolds }: RowProps<'fold'>) {
  const { at, until, number, count, calls, ms } = row;
  const isOpen = openFolds.value.includes(number);
  const toggle = (): void => {
    openFolds.value = toggleItem(openFolds.value, number);
  };
  const names = calls.flatMap(({ text }) =>
    text === null ? [] : text.replace(/^\S+$/, (path) => splitPath(path).base),
  );
  return (
    <button class="call-row" aria-expanded={isOpen} data-row onClick={toggle}>
      <time>{formatSeconds(at)}</time>
      <span class="step">
        <Icon svg={isOpen ? icons.chevronDown : icons.chevronRight} />
        <span class="cut tool">{nameTool(calls[0]?.tool ?? '')}</span> <span>{count} times</span>{' '}
        <code class="cut">{visible(names.join(', '))}</code>
      </span>
      <time>{formatCallDuration(ms)}</time>
      <Bar part={[at, until]} span={span} hasFailed={false} />
    </button>
  );
}

/** Shows when a call ran within its turn. */
function Bar(props: { part: Span; span: Span; hasFailed: boolean }) {
  const [start, end] = props.span;
  const [from = 0, to = 0] = props.part.map((time) =>
    clamp((time - start) / Math.max(1, end - start), 0, 1),
  );
  return (
    <span class={classes('call-bar', props.hasFailed && 'bad')}>
      <i style={{ left: `${from * 100}%`, width: `${(to - from) * 100}%` }} />
    </span>
  );
}
