// One row of a turn: a call, a fold, a question, a pause, or a gap of missing Events. A fold stands
// for several quick calls of the same tool. `data-row` marks a row for keyboard navigation. A link
// with `data-replace` adds no step for the back button.
import { shortenPaths } from '@aepkit/activity';
import type { Call, Request, TurnRow } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';
import type { Signal } from '@preact/signals';

import { CALL_ICONS, describeRequest } from '../conversation/parts.js';
import { DiffCounts } from '../diff.js';
import { block, clamp, Icon, type Span, type Tone } from '../drawing.js';
import { formatCallDuration, formatDuration, timeWithSeconds, visible } from '../format.js';
import { now } from '../live.js';
import { describeApprover } from '../requests.js';
import { callAddress, chosenCall } from '../route.js';
import { toPlainLine } from '../text.js';

const BAR_WIDTH = 144;
/** Number of inputs that a fold shows. */
const FOLD_TEXTS = 3;
/** The folders in front of a file name. */
const FOLDERS = /^\S*[\\/](?=[^\\/\s]+$)/;

interface RowProps<Kind = TurnRow['kind']> {
  readonly row: TurnRow & { readonly kind: Kind };
  /** Folder of the session. Paths are shown relative to it. */
  readonly folder: string | null;
  /** Time of the whole turn. The bar of a row shows its part of it. */
  readonly span: Span;
  /** Numbers of the folds whose calls are shown. */
  readonly openFolds: Signal<readonly number[]>;
}

/** A row of any kind. */
export function RowView({ row, ...props }: RowProps) {
  if (row.kind === 'call') return <CallRow row={row} {...props} />;
  if (row.kind === 'fold') return <FoldRow row={row} {...props} />;
  return (
    <div class={`row cells ${row.kind}`}>
      <time class="desktop">{timeWithSeconds(row.at)}</time>
      {row.kind === 'request' ? <SettledQuestion request={row.request} /> : <i />}
      {row.kind === 'pause' && <span class="note">{formatDuration(row.ms)} quiet</span>}
      {row.kind === 'gap' && (
        <span class="note">
          {formatCount(row.events, 'event')} missing until {timeWithSeconds(row.until)}
        </span>
      )}
    </div>
  );
}

function CallRow({ row: { call, sameAs, request }, folder, span }: RowProps<'call'>) {
  // The session was deleted or rebuilt during the request.
  if (call === undefined) return <div class="row" />;

  const { number, startedAt, outcome, tool, ms } = call;
  const isChosen = number === chosenCall.value;
  const icon = CALL_ICONS[outcome];
  const endedAt = outcome === 'running' ? now.value : (call.endedAt ?? startedAt);
  return (
    <a
      data-row
      data-replace
      class="row cells"
      aria-current={isChosen || undefined}
      href={callAddress(call)}
    >
      <time class="desktop">{timeWithSeconds(startedAt)}</time>
      {icon ? <Icon shape={icon} label={outcome} /> : <i />}
      <span class="mono quiet cut">{visible(tool)}</span>
      <CallSummary {...{ call, sameAs, request, folder }} />
      <span class="num note">
        {outcome === 'running'
          ? formatDuration(endedAt - startedAt)
          : ms !== null && formatCallDuration(ms)}
      </span>
      <Bar
        part={[startedAt, endedAt]}
        span={span}
        tone={outcome === 'failed' ? 'failed' : 'grey'}
      />
    </a>
  );
}

interface CallSummaryProps extends Pick<RowProps, 'folder'> {
  readonly call: Call;
  readonly sameAs: number | undefined;
  readonly request: Request | undefined;
}

function CallSummary({ call, sameAs, request, folder }: CallSummaryProps) {
  const { text, outcome, linesAdded, linesRemoved } = call;
  return (
    <span class="summary line">
      {text !== null && <span class="mono cut">{visible(shortenPaths(text, folder))}</span>}
      <DiffCounts linesAdded={linesAdded ?? 0} linesRemoved={linesRemoved ?? 0} />
      <BySubagent call={call} />
      {sameAs !== undefined && <small>same as {timeWithSeconds(sameAs)}</small>}
      {text === null && outcome === 'failed' && <small class="fail">failed</small>}
      {request && <Decision request={request} />}
      {outcome === 'denied' && request?.decision !== 'deny' && <small>denied</small>}
      {outcome === 'unfinished' && <small>no end reported</small>}
    </span>
  );
}

/** An indent would mislead: the calls of a subagent in the background can follow any other call. */
function BySubagent({ call }: { call: Call | undefined }) {
  return call?.subagent ? <small>subagent</small> : null;
}

function FoldRow({
  row: { at, until, number, count, different, calls, ms },
  span,
  openFolds,
}: RowProps<'fold'>) {
  const isOpen = openFolds.value.includes(number);
  const toggle = (): void => {
    const others = openFolds.value.filter((each) => each !== number);
    openFolds.value = isOpen ? others : [...others, number];
  };
  const texts = calls.slice(0, FOLD_TEXTS).flatMap(({ text }) => text?.replace(FOLDERS, '') ?? []);
  const inputs = different === count ? 'all different' : `${different} different`;
  return (
    <button data-row class="row cells" aria-expanded={isOpen} onClick={toggle}>
      <time class="desktop">{timeWithSeconds(at)}</time>
      <Icon shape={isOpen ? 'open' : 'fold'} />
      <span class="mono quiet cut">{visible(calls[0]?.tool ?? '')}</span>
      <span class="summary line">
        {texts.length === 0 ? (
          <small>
            ×{count}, {inputs}
          </small>
        ) : (
          <span class="mono cut">{visible(texts.join(', '))}</span>
        )}
        {texts.length > 0 && (
          <small title={`${count} calls, ${inputs}`}>
            {count > texts.length && `${count - texts.length} more`}
          </small>
        )}
        <BySubagent call={calls[0]} />
      </span>
      <span class="num note">{formatCallDuration(ms)}</span>
      <Bar part={[at, until]} span={span} tone="grey" />
    </button>
  );
}

function SettledQuestion({ request }: { request: Request }) {
  return (
    <>
      <i />
      <span class="note line">
        <span class="cut">Asked: {toPlainLine(request.text ?? request.tool ?? '')}</span>
        <Decision request={request} />
      </span>
      <span class="num note">
        {request.settledAt !== null && formatCallDuration(request.settledAt - request.askedAt)}
      </span>
    </>
  );
}

function Decision({ request }: { request: Request }) {
  return <small>{describeRequest(request, describeApprover(request))}</small>;
}

/**
 * Shows when a call ran within its turn. Three vertical lines in the background divide the turn
 * into quarters.
 */
function Bar({
  part: [from, to],
  span: [start, end],
  tone,
}: {
  part: Span;
  span: Span;
  tone: Tone;
}) {
  const turnMs = Math.max(1, end - start);
  // A bar is at least two units wide, also at the right edge.
  const x = clamp(((from - start) / turnMs) * BAR_WIDTH, 0, BAR_WIDTH - 2);
  const width = clamp(((to - from) / turnMs) * BAR_WIDTH, 2, BAR_WIDTH - x);
  return (
    <svg
      class="ribbon desktop"
      viewBox={`0 -19 ${BAR_WIDTH} 30`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      <path class="base" d="M36 11v-30M72 11v-30M108 11v-30" />
      <path data-tone={tone} d={block(Math.round(x), Math.round(x + width), 8)} />
    </svg>
  );
}
