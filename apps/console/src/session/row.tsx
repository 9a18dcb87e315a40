import { formatCount, formatDuration } from '@aepkit/activity';
import type { VNode } from 'preact';

import { callLength, timeWithSeconds, visible } from '../format.js';
import { Icon } from '../icons.js';
import { now } from '../live.js';
import type { HrefOf, Row } from './rows.js';

const BAR = 144;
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
  if (row.kind === 'pause') return <div class="row pause"><time>{timeWithSeconds(row.at)}</time><i /><span>{formatDuration(row.ms)} quiet</span></div>;
  if (row.kind === 'gap') return <div class="row pause gap"><time>{timeWithSeconds(row.at)}</time><i /><span>{formatCount(row.events, 'event')} missing until {timeWithSeconds(row.until)}</span></div>;
  if (row.kind === 'request') return <Answered row={row} />;
  if (row.kind === 'fold') {
    return (
      <button type="button" data-row class={`row is-completed${(row.calls[0]?.helper ?? null) === null ? '' : ' in'}`} aria-expanded={isOpen} onClick={() => onFold(row.number)}>
        <time>{timeWithSeconds(row.at)}</time>
        <Icon shape={isOpen ? 'open' : 'fold'} />
        <span class="mono cut">{visible(row.calls[0]?.tool ?? '')}</span>
        <span class="what">{foldText(row)}</span>
        <span class="len">{callLength(row.ms)}</span>
        <Bar from={row.at} to={row.until} span={span} />
      </button>
    );
  }
  const { call, sameAs } = row;
  const { startedAt, endedAt, outcome, tool, text, helper, ms, linesAdded, linesRemoved } = call;
  return (
    <a data-row data-replace class={`row is-${outcome}${helper === null ? '' : ' in'}${picked ? ' picked' : ''}`} aria-current={picked ? 'true' : undefined} href={hrefOf(call)}>
      <time>{timeWithSeconds(startedAt)}</time>
      {outcome === 'failed' || outcome === 'denied' ? <Icon shape="failed" label={outcome} /> : outcome === 'running' ? <Icon shape="working" label="running" /> : <i />}
      <span class="mono cut">{visible(tool)}</span>
      <span class="what">
        {text !== null && <span class="mono cut">{visible(text)}</span>}
        {linesAdded !== null && <small>+{linesAdded} −{linesRemoved}</small>}
        {sameAs !== undefined && <small>same as {timeWithSeconds(sameAs)}</small>}
        {text === null && outcome === 'failed' && <small class="fail">failed</small>}
        {outcome === 'denied' && <small>denied</small>}
        {outcome === 'unfinished' && <small>no end reported</small>}
      </span>
      <span class="len">{ms === null ? (outcome === 'running' ? formatDuration(now.value - startedAt) : '') : callLength(ms)}</span>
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

const ANSWERS: Readonly<Record<string, string>> = { allow: 'You allowed', deny: 'You denied' };

function Answered({ row: { at, request } }: { readonly row: Row & { readonly kind: 'request' } }): VNode {
  const said = request.outcome === 'answered' ? (ANSWERS[request.answer ?? ''] ?? 'You answered') : request.outcome === 'expired' ? 'Nobody answered' : 'Asked you';
  return (
    <div class="row asked">
      <time>{timeWithSeconds(at)}</time>
      <Icon shape="asks-you" />
      <span class="cut said">{said} <span class="mono">{visible(request.text ?? request.tool ?? '')}</span></span>
      <span class="len">{request.settledAt === null ? '' : callLength(request.settledAt - request.askedAt)}</span>
    </div>
  );
}

interface BarProps {
  readonly from: number;
  readonly to: number;
  readonly span: readonly [from: number, to: number];
  readonly failed?: boolean;
}

function Bar({ from, to, span: [start, end], failed = false }: BarProps): VNode {
  const whole = Math.max(1, end - start);
  const x = Math.min(BAR - 2, Math.max(0, ((from - start) / whole) * BAR));
  const width = Math.min(BAR - x, Math.max(2, ((to - from) / whole) * BAR));
  return <svg class="bar" viewBox={`0 0 ${BAR} 30`} aria-hidden="true"><path class="g" d="M36.5 0v30M72.5 0v30M108.5 0v30" /><path class={failed ? 'bx' : 'b'} d={`M${x.toFixed(1)} 11h${width.toFixed(1)}v8h-${width.toFixed(1)}z`} /></svg>;
}
