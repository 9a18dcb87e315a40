// Standalone request cards: inline in a conversation, or as a sheet on phones.
import './request.css';

import type { Session } from '@aepkit/model/api';
import type { ComponentChildren } from 'preact';

import { now } from '../data/live.js';
import { formatAge, visible } from '../lib/format.js';
import { sessionHref } from '../lib/route.js';
import { Button, LinkButton } from '../ui/button.js';
import { Modal } from '../ui/dialog.js';
import * as icons from '../ui/icons.js';
import { Agent, ProjectLabel } from '../ui/labels.js';
import { StateMark } from '../ui/marks.js';
import type { Slot } from './queue-state.js';
import { RequestBody } from './request-body.js';
import { formatTimeLeft } from './wording.js';

function formatWaitTime({ request }: Slot, prefix = ''): string {
  const deadline = formatTimeLeft(request);
  if (deadline !== undefined) {
    return request.disabledReason ? deadline : `${deadline} to answer here`;
  }
  return prefix + formatAge(now.value - request.askedAt);
}

export function RequestCard({ slot }: { slot: Slot }) {
  const header = (title: ComponentChildren) => (
    <header class="inline">
      <StateMark state="needs-you" />
      <h2>{title}</h2>
      <span class="number end small ask">{slot.result === undefined && formatWaitTime(slot)}</span>
    </header>
  );
  return (
    <article class="request" aria-label="Request" tabIndex={-1} data-keys>
      <RequestBody slot={slot} header={header} />
    </article>
  );
}

interface RequestSheetProps {
  readonly slot: Slot;
  readonly session: Session | undefined;
  readonly onClose: () => void;
}

export function RequestSheet({ slot, session, onClose }: RequestSheetProps) {
  const { name, sessionId } = slot.request;
  const header = (title: ComponentChildren) => (
    <header class="inline">
      <StateMark state="needs-you" />
      <div>
        <h2>{title}</h2>
        <p>{visible(name)}</p>
        <p class="wrap small dim">
          <ProjectLabel path={session?.project ?? null} />
          {session?.branch && <span class="cut">{visible(session.branch)}</span>}
          <Agent agent={slot.request.agent} />
          <span>{formatWaitTime(slot, 'Waiting ')}</span>
        </p>
      </div>
      <Button variant="ghost" class="end" icon={icons.x} label="Close" onClick={onClose} />
    </header>
  );
  return (
    <Modal label="Request" class="request sheet" onClose={onClose}>
      <RequestBody slot={slot} header={header} hasContext>
        <LinkButton variant="ghost" href={sessionHref(sessionId)}>
          Open session
        </LinkButton>
      </RequestBody>
    </Modal>
  );
}
