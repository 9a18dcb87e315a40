// Components shared by a session's tabs.
import { OWNER } from '@aepkit/access/internal/principal';
import { describeWant } from '@aepkit/model/activity';
import type { ChangedFiles, Conversation, Session, Turn } from '@aepkit/model/api';
import type { ComponentChildren } from 'preact';

import { aep } from '../../../data/aep-command.js';
import { openRequests } from '../../../data/live.js';
import type { Loaded } from '../../../data/load.js';
import { navigate, sessionHref } from '../../../lib/route.js';
import { ReplyBox } from '../../../reply/reply-box.js';
import { Button } from '../../../ui/button.js';
import * as icons from '../../../ui/icons.js';
import { useKeys } from '../../../ui/keys.js';
import { StateMark } from '../../../ui/marks.js';
import { Empty } from '../../../ui/states.js';

export const MAX_CHANGED_FILES = 5000;

export interface TabProps {
  /** A new object means that the session has changed. */
  readonly session: Session;
  /** The most recent turns, newest first. */
  readonly turns: readonly Turn[];
  readonly files: Loaded<ChangedFiles>;
}

interface NoTextProps {
  readonly state: Exclude<Conversation['textState'], 'shown'>;
}

/** Says why a tab is empty. */
export function NoText({ state }: NoTextProps) {
  const title =
    state === 'hidden' ? 'This browser can’t read conversations' : 'This session has no saved text';
  return (
    <Empty title={title}>
      <Remedy state={state} />
    </Empty>
  );
}

/** Says why turns and calls have no text. */
export function NoTextNote({ state }: NoTextProps) {
  return (
    <p class="no-text dim">
      <Remedy state={state} />
    </p>
  );
}

function Remedy({ state }: NoTextProps) {
  return state === 'hidden' ? (
    <>
      To see the text, pair this browser with <code>{aep.value} open</code>.
    </>
  ) : (
    <>
      Only names, times and counts were stored for this session.{' '}
      <a class="address" href="settings?tab=privacy">
        Open Privacy settings
      </a>
    </>
  );
}

interface RequestLinkProps {
  readonly sessionId: number;
  /** Overrides the default action, which opens the Conversation tab. */
  readonly onJump?: () => void;
}

/** A button that jumps to an off-screen request. */
export function RequestLink({ sessionId, onJump }: RequestLinkProps) {
  const request = openRequests.value.find((each) => each.sessionId === sessionId);
  const jump =
    onJump ?? (() => navigate(sessionHref(sessionId, { tab: 'conversation' }), { replace: true }));
  useKeys({ a: request && jump });
  if (request === undefined) return null;
  const { verb, object } = describeWant(request);
  return (
    <Button class="request-link" onClick={jump}>
      <StateMark state="needs-you" />
      {verb} {object}
    </Button>
  );
}

/** A button that scrolls to the newest content. */
export function LatestButton({ count, onClick }: { count: number; onClick: () => void }) {
  return (
    <Button icon={icons.arrowDown} onClick={onClick}>
      {count > 0 ? `${count} new` : 'Latest'}
    </Button>
  );
}

/** A tab's footer. `children` float above it, so they don't shift the layout when they appear. */
export function Footer({ session, children }: { session?: Session; children: ComponentChildren }) {
  return (
    <div class="session-footer">
      <div class="floating">{children}</div>
      {/* Only the owner's sessions run on the monitor's machine. */}
      {session?.sender === OWNER && <ReplyBox session={session} />}
    </div>
  );
}
