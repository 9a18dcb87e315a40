import { formatCount, formatDuration } from '@aepkit/activity';
import type { VNode } from 'preact';

import { block, clamp } from '../drawing.js';
import { callLength, timeWithSeconds, visible } from '../format.js';
import { Icon } from '../icons.js';
import { now } from '../live.js';
import { answerWord } from '../requests.js';
import type { HrefOf, Row } from './rows.js';

const BAR_WIDTH = 144;
/** Number of inputs that a fold shows. A fold is one row for several calls of the same tool. */
const FOLD_TEXTS = 3;

interface RowProps {
  readonly row: Row | undefined;
  /** Time that the bars stand for. */
  readonly span: readonly [from: number, to: number];
  readonly picked: boolean;
  readonly isOpen: boolean;
  readonly hrefOf: HrefOf;
  readonly onFold: (number: number) => void;
}

/** A row of a turn. */
export function TurnRow({ row, span, picked, isOpen, hrefOf, onFold }: RowProps): VNode {
  if (row === undefined) return <div class="row" aria-busy="true" />;
  if (row.kind === 'pause') return <div class="row cells"><time class="wide">{timeWithSeconds(row.at)}</time><i /><span class="note">{formatDuration(row.ms)} quiet</span></div>;
  if (row.kind === 'gap') return <div class="row cells gap"><time class="wide">{timeWithSeconds(row.at)}</time><i /><span class="note">{formatCount(row.events, 'event')} missing until {timeWithSeconds(row.until)}</span></div>;
  if (row.kind === 'request') return <Answered row={row} />;
  if (row.kind === 'fold') {
    return (
      <button data-row class={`row cells${(row.calls[0]?.helper ?? null) === null ? '' : ' of-helper'}`} aria-expanded={isOpen} onClick={() => onFold(row.number)}>
        <time class="wide">{timeWithSeconds(row.at)}</time>
        <Icon shape={isOpen ? 'open' : 'fold'} />
        <span class="mono quiet cut">{visible(row.calls[0]?.tool ?? '')}</span>
        <span class="what line">{foldText(row)}</span>
        <span class="num note">{callLength(row.ms)}</span>
        <Bar from={row.at} to={row.until} span={span} />
      </button>
    );
  }
  const { call, sameAs } = row;
  const { startedAt, endedAt, outcome, tool, text, helper, ms, linesAdded, linesRemoved } = call;
  return (
    <a data-row data-replace class={`row cells${helper === null ? '' : ' of-helper'}`} aria-current={picked ? 'true' : undefined} href={hrefOf(call)}>
      <time class="wide">{timeWithSeconds(startedAt)}</time>
      {outcome === 'failed' || outcome === 'denied' ? <Icon shape="failed" label={outcome} /> : outcome === 'running' ? <Icon shape="working" label="running" /> : <i />}
      <span class="mono quiet cut" title={visible(tool)}>{visible(tool)}</span>
      <span class="what line">
        {text !== null && <span class="mono cut">{visible(text)}</span>}
        {linesAdded !== null && <small>+{linesAdded} −{linesRemoved}</small>}
        {sameAs !== undefined && <small>same as {timeWithSeconds(sameAs)}</small>}
        {text === null && outcome === 'failed' && <small class="fail">failed</small>}
        {outcome === 'denied' && <small>denied</small>}
        {outcome === 'unfinished' && <small>no end reported</small>}
      </span>
      <span class="num note">{ms === null ? (outcome === 'running' ? formatDuration(now.value - startedAt) : '') : callLength(ms)}</span>
      <Bar from={startedAt} to={endedAt ?? (outcome === 'running' ? now.value : startedAt)} span={span} failed={outcome === 'failed'} />
    </a>
  );
}

function foldText({ count, different, calls }: Row & { readonly kind: 'fold' }): VNode {
  const texts = calls.slice(0, FOLD_TEXTS).flatMap(({ text }) => (text === null ? [] : [visible(text.replace(/^\S*[\\/](?=[^\\/\s]+$)/, ''))]));
  const inputs = different === count ? 'all different' : `${different} different`;
  if (texts.length === 0) return <small>×{count}, {inputs}</small>;
  return <><span class="mono cut">{texts.join(', ')}</span><small title={`${count} calls, ${inputs}`}>{count > texts.length ? `${count - texts.length} more` : ''}</small></>;
}

function Answered({ row: { at, request } }: { readonly row: Row & { readonly kind: 'request' } }): VNode {
  const said = request.outcome === 'answered' ? `You ${answerWord(request).toLowerCase()}` : request.outcome === 'expired' ? 'Nobody answered' : 'Asked you';
  return (
    <div class="row cells">
      <time class="wide">{timeWithSeconds(at)}</time>
      <Icon shape="asks-you" />
      <span class="note cut">{said} <span class="mono">{visible(request.text ?? request.tool ?? '')}</span></span>
      <span class="num note">{request.settledAt === null ? '' : callLength(request.settledAt - request.askedAt)}</span>
    </div>
  );
}

interface BarProps {
  readonly from: number;
  readonly to: number;
  readonly span: readonly [from: number, to: number];
  readonly failed?: boolean;
}

/** Shows when a call ran within its turn. */
function Bar({ from, to, span: [start, end], failed = false }: BarProps): VNode {
  const whole = Math.max(1, end - start);
  const x = clamp(((from - start) / whole) * BAR_WIDTH, 0, BAR_WIDTH - 2);
  const width = clamp(((to - from) / whole) * BAR_WIDTH, 2, BAR_WIDTH - x);
  return (
    <svg class="ribbon wide" viewBox={`0 -19 ${BAR_WIDTH} 30`} preserveAspectRatio="none" aria-hidden="true">
      <path class="base" d="M36 11v-30M72 11v-30M108 11v-30" />
      <path data-tone={failed ? 'failed' : 'grey'} d={block(Math.round(x), Math.round(x + width), 8)} />
    </svg>
  );
}
