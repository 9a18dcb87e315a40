// Sends all review comments as a single reply, and tracks its delivery.
import type { Reply, ReplyState, Session, Turn } from '@aepkit/model/api';
import { MAX_REPLY_CHARS } from '@aepkit/model/api/client';
import { formatCount } from '@aepkit/utils';
import { useEffect, useState } from 'preact/hooks';

import { offlineReason } from '../../../data/live.js';
import type { Loaded } from '../../../data/load.js';
import { api } from '../../../data/source.js';
import { useReply } from '../../../reply/use-reply.js';
import { useAction } from '../../../ui/action.js';
import { announce } from '../../../ui/announce.js';
import { Button, CopyButton, Key } from '../../../ui/button.js';
import { Dialog } from '../../../ui/dialog.js';
import { MOD } from '../../../ui/keys.js';
import { formatReview, REVIEW_HEADING } from './comment.js';
import type { Draft, OpenDraft } from './draft.js';

const UNCONFIRMED =
  'Your comments may not have arrived. Check the terminal before you resend them.';

interface SendBarProps {
  readonly session: Session;
  readonly turns: readonly Turn[];
  readonly review: OpenDraft;
  readonly onSent: () => Promise<unknown>;
}

export function SendBar({ session, turns, review, onSent }: SendBarProps) {
  const { sessionId } = session;
  const { data, error, reload, withdraw } = useReply(session);
  const { run, isBusy, alert } = useAction();
  const [showsPreview, setPreview] = useState(false);
  const [deliveryError, setDeliveryError] = useReviewDelivery(review, { data, reload }, turns);
  const { id, message, sent, comments: allComments } = review.draft;

  const comments = allComments.filter(({ text }) => text.trim() !== '');
  const text = formatReview(message, comments);
  const send = async (): Promise<void> => {
    if (!data?.channel) return;
    const { turn, latest } = data;
    setPreview(false);
    setDeliveryError(undefined);
    try {
      const body = { id, text, turn, after: latest?.id ?? null };
      await api.call('POST /api/sessions/{sessionId}/replies', { sessionId, body });
      review.markSent({ message, comments }, { id, turn });
      await onSent();
    } finally {
      await reload();
    }
  };

  const count = formatCount(comments.length, 'comment');
  const copyReason = getCopyOnlyReason(data, error, text);
  const action =
    copyReason === undefined ? (
      <Button
        variant="primary"
        disabled={!data?.channel || isBusy}
        disabledReason={offlineReason()}
        onClick={() => run(send)}
      >
        Send {count} <Key>{MOD} ↵</Key>
      </Button>
    ) : (
      <CopyButton variant="primary" text={text}>
        Copy {count}
      </CopyButton>
    );
  if (comments.length === 0 && !sent) return <CopyOnly reason={copyReason} />;
  return (
    <section class="send-bar" aria-label="Your review" aria-busy={isBusy}>
      {sent && (
        <PendingReview
          count={sent.comments.length}
          reply={data?.latest?.id === sent.id ? data.latest : undefined}
          onWithdraw={(reply) => run(() => withdraw(reply, 'discard'))}
        />
      )}
      {alert}
      {comments.length > 0 && (
        <>
          <p class="small dim" role="status">
            {deliveryError && <span class="bad">{deliveryError} </span>}
            {offlineReason() ?? copyReason ?? describeChannel(data)}
          </p>
          <input
            class="field not-phone"
            aria-label="Message"
            placeholder="Add a message (optional)"
            value={message}
            onInput={({ currentTarget }) => review.writeMessage(currentTarget.value)}
          />
          <Button variant="ghost" onClick={() => setPreview(true)}>
            Preview
          </Button>
          {action}
        </>
      )}
      {showsPreview && (
        <Dialog
          title="Preview"
          class="review-preview"
          onClose={() => setPreview(false)}
          actions={action}
        >
          <pre class="well" role="region" aria-label="Text of the reply" tabIndex={0}>
            {text}
          </pre>
          <Button
            variant="ghost"
            onClick={() => {
              setPreview(false);
              review.clear();
            }}
          >
            Delete {count}
          </Button>
        </Dialog>
      )}
    </section>
  );
}

/** Warns before anyone writes a review that can't be sent. */
function CopyOnly({ reason }: { reason: string | undefined }) {
  if (reason === undefined) return null;
  return (
    <div class="send-bar">
      <p class="small dim">Comments can be copied, but not sent. {reason}</p>
    </div>
  );
}

/** Tracks a sent review. If it isn't delivered, restores the draft and returns the reason. */
function useReviewDelivery(
  review: OpenDraft,
  { data, reload }: Pick<Loaded<ReplyState>, 'data' | 'reload'>,
  turns: readonly Turn[],
) {
  const { sent } = review.draft;
  const sentId = sent?.id;
  const [deliveryError, setDeliveryError] = useState<string>();
  // Ignore any state that was loaded before the review was sent, possibly from another tab.
  const [refreshedId, setRefreshedId] = useState<string>();
  useEffect(() => {
    if (sentId !== undefined) void reload().then(() => setRefreshedId(sentId));
  }, [sentId, reload]);

  const finalState =
    sent && data && refreshedId === sentId ? getFinalState(sent, data, turns) : undefined;
  useEffect(() => {
    if (finalState === undefined) return;
    if (finalState === 'arrived') {
      review.clearSent();
      announce('Comments sent');
    } else {
      review.restoreSent();
    }
    setDeliveryError(describeFailure(finalState, data?.latest));
  }, [finalState, review, data]);
  return [deliveryError, setDeliveryError] as const;
}

type FinalState = Exclude<Reply['state'], 'queued' | 'sending'>;

/** Returns a reply's final state, or undefined while it's in flight. */
function getFinalState(
  sent: NonNullable<Draft['sent']>,
  { latest }: ReplyState,
  turns: readonly Turn[],
): FinalState | undefined {
  const state = latest?.state;
  // A queued reply gets merged into the next one, which has a different id.
  if (latest?.id === sent.id || latest?.text?.includes(REVIEW_HEADING)) {
    return state === 'queued' || state === 'sending' ? undefined : state;
  }
  const hasTurn = turns.some(
    ({ number, prompt }) => number > sent.turn && prompt?.includes(REVIEW_HEADING),
  );
  return hasTurn ? 'arrived' : 'unconfirmed';
}

function describeFailure(
  finalState: FinalState,
  latest: Reply | null | undefined,
): string | undefined {
  if (finalState === 'not-sent') return `Not sent. ${latest?.obstacle?.message ?? ''}`;
  return finalState === 'unconfirmed' ? UNCONFIRMED : undefined;
}

function getCopyOnlyReason(state: ReplyState | undefined, error: unknown, text: string) {
  if (state === undefined && error !== undefined) return 'Replies aren’t available here.';
  if (text.length > MAX_REPLY_CHARS) {
    return 'This review is too long for one reply. Copy it, and paste it into the terminal.';
  }
  const obstacle = state?.obstacle;
  return obstacle?.isLasting ? obstacle.message : undefined;
}

function describeChannel(state: ReplyState | undefined): string | undefined {
  return state?.channel?.when === 'after-turn'
    ? 'Sent when this turn ends.'
    : state?.obstacle?.message;
}

interface PendingReviewProps {
  readonly count: number;
  readonly reply: Reply | undefined;
  readonly onWithdraw: (reply: Reply) => void;
}

function PendingReview({ count, reply, onWithdraw }: PendingReviewProps) {
  const isQueued = reply?.state === 'queued';
  return (
    <div class="inline">
      <p role="status">
        {isQueued ? 'Queued' : 'Sending'} {formatCount(count, 'comment')}
        {!isQueued && '…'}
      </p>
      {isQueued && (
        <Button class="end" disabledReason={offlineReason()} onClick={() => onWithdraw(reply)}>
          Remove from queue
        </Button>
      )}
    </div>
  );
}
