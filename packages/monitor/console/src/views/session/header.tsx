// A session's header, with its title, main action and menu.
import type { Session } from '@aepkit/model/api';
import { useState } from 'preact/hooks';

import { offlineReason } from '../../data/live.js';
import { api, isPaired } from '../../data/source.js';
import { type SessionActions, useSessionActions } from '../../launch/session-actions.js';
import { visible } from '../../lib/format.js';
import { isNarrow, isPhone } from '../../lib/hooks.js';
import { goBack, navigate, withQuery } from '../../lib/route.js';
import { usePageTitle } from '../../shell/page.js';
import { StopDialog } from '../../steering/stop-dialog.js';
import { TerminalButton, useTerminal } from '../../steering/terminal.js';
import {
  isOverdue,
  type Steering,
  useSteering,
  waitsForCall,
} from '../../steering/use-steering.js';
import { focusOnMount, useAction, withValues } from '../../ui/action.js';
import { Button, Key, useCopy } from '../../ui/button.js';
import { Dialog } from '../../ui/dialog.js';
import { Icon } from '../../ui/icon.js';
import * as icons from '../../ui/icons.js';
import { useKeys } from '../../ui/keys.js';
import { ProjectLabel } from '../../ui/labels.js';
import { Menu, MenuItem } from '../../ui/menu.js';
import { eventsHref } from '../events/link.js';
import { DeleteDialog } from './delete-dialog.js';
import { exportAsHtml, fetchMarkdown } from './export.js';
import { Details } from './shared/details.js';
import type { TabProps } from './shared/tab.js';

type DialogName = 'stop' | 'rename' | 'delete' | 'details';
type Terminal = ReturnType<typeof useTerminal>;

export function Header({ onChange, ...tab }: TabProps & { onChange: () => unknown }) {
  const { session } = tab;
  const { sessionId, state, folder } = session;
  const [dialog, setDialog] = useState<DialogName>();
  const steering = useSteering(session);
  const terminal = useTerminal(sessionId, `${state} ${folder}`);
  const actions = useSessionActions(session);
  const canStop = steering.openTurn !== undefined && Boolean(steering.abilities?.stop);
  useKeys({ t: terminal.open, 'Mod+.': canStop ? () => setDialog('stop') : undefined });

  const onClose = (): void => setDialog(undefined);
  return (
    <header class="page-header session-header inline">
      <BackButton />
      <Title session={session} />
      {steering.alert}
      {terminal.feedback}
      {actions.dialog}
      {canStop && (
        <StopButton session={session} steering={steering} onConfirm={() => setDialog('stop')} />
      )}
      {!canStop && terminal.open && <TerminalButton class="not-phone" onClick={terminal.open} />}
      <SessionMenu {...{ session, steering, terminal, actions, onChange }} onDialog={setDialog} />

      {dialog === 'stop' && <StopDialog session={session} onClose={onClose} />}
      {dialog === 'rename' && <RenameDialog {...{ session, onChange, onClose }} />}
      {dialog === 'delete' && (
        <DeleteDialog sessions={[session]} onClose={onClose} onDeleted={goBack} />
      )}
      {dialog === 'details' && (
        <Dialog title="Details" onClose={onClose}>
          <Details {...tab} onLeave={onClose} />
        </Dialog>
      )}
    </header>
  );
}

/** The session view hides a phone's tab bar, so it needs a back button. */
export function BackButton() {
  return (
    <Button
      variant="ghost"
      class="phone-only"
      icon={icons.chevronLeft}
      label="Back"
      onClick={goBack}
    />
  );
}

function Title({ session: { name, project, branch, pinned } }: { session: Session }) {
  usePageTitle(visible(name));
  return (
    <div class="session-title inline">
      <div class="inline">
        <h1 class="cut">{visible(name)}</h1>
        {pinned && <Icon svg={icons.pin} label="Pinned" class="dim" />}
      </div>
      {project !== null && (
        <p class="inline dim">
          <a href={withQuery('sessions', { project })} class="not-phone">
            <ProjectLabel path={project} />
          </a>
          <span class="not-phone" aria-hidden="true">
            /
          </span>
          <span class="inline phone-only">
            <ProjectLabel path={project} />
            <span class="cut">{visible(branch ?? '')}</span>
          </span>
        </p>
      )}
    </div>
  );
}

/** Stops immediately, but asks for confirmation on phones, where it's easy to tap by mistake. */
function StopButton(props: { session: Session; steering: Steering; onConfirm: () => void }) {
  const { session, steering, onConfirm } = props;
  const { abilities, openTurn, disabledReason, send } = steering;
  if (abilities === undefined || openTurn === undefined) return null;
  const isStopping = session.phase?.name === 'cancelling' && !isOverdue(session, abilities);
  const onClick = (): void => {
    if (isStopping) return;
    if (isPhone.value) onConfirm();
    else send('stop', openTurn);
  };
  const label =
    waitsForCall(session, abilities) && !isPhone.value ? 'Stop after this call' : 'Stop';
  return (
    <Button
      variant={isPhone.value ? 'ghost' : 'secondary'}
      icon={isPhone.value ? undefined : icons.stop}
      aria-live="polite"
      aria-disabled={isStopping}
      disabledReason={disabledReason}
      onClick={onClick}
    >
      {isStopping ? 'Stopping…' : label}
    </Button>
  );
}

interface SessionMenuProps {
  readonly session: Session;
  readonly steering: Steering;
  readonly terminal: Terminal;
  readonly actions: SessionActions;
  readonly onChange: () => unknown;
  readonly onDialog: (name: DialogName) => void;
}

function SessionMenu(props: SessionMenuProps) {
  const { session, steering, terminal, actions, onChange, onDialog } = props;
  const { sessionId, pinned } = session;
  const { resumeCommand } = terminal;
  const { run, alert } = useAction();
  const { copyText, result } = useCopy();
  const copyMarkdown = (): void => run(() => copyText(fetchMarkdown(session)));
  const togglePin = async (): Promise<void> => {
    await api.call('PUT /api/sessions/{sessionId}/marks', { sessionId, body: { pinned: !pinned } });
    onChange();
  };
  const offline = { disabledReason: offlineReason() };

  return (
    <>
      {alert}
      {result !== undefined && <span class="number small dim">{result}</span>}
      <Menu label="Session actions" button={{ icon: icons.ellipsis, label: 'More actions' }}>
        {terminal.open && (
          <MenuItem icon={icons.terminal} onChoose={terminal.open} {...offline}>
            Open terminal<Key>T</Key>
          </MenuItem>
        )}
        <PauseItem session={session} steering={steering} />
        {actions.handOff && (
          <MenuItem icon={icons.arrowRight} onChoose={actions.handOff} {...offline}>
            Continue in another agent…
          </MenuItem>
        )}
        {actions.end && (
          <MenuItem icon={icons.x} onChoose={actions.end} {...offline}>
            End session…
          </MenuItem>
        )}
        {isNarrow.value && (
          <MenuItem icon={icons.info} onChoose={() => onDialog('details')}>
            Details
          </MenuItem>
        )}
        <MenuItem icon={icons.braces} onChoose={() => navigate(eventsHref(session.session))}>
          View Events
        </MenuItem>
        <hr />
        <MenuItem icon={icons.copy} onChoose={copyMarkdown} {...offline}>
          Copy as Markdown
        </MenuItem>
        <MenuItem
          icon={icons.download}
          onChoose={() => run(() => exportAsHtml(session))}
          {...offline}
        >
          Export as HTML
        </MenuItem>
        {resumeCommand !== undefined && (
          <MenuItem icon={icons.prompt} onChoose={() => run(() => copyText(resumeCommand))}>
            Copy resume command
          </MenuItem>
        )}
        {isPaired() && (
          <>
            <hr />
            <MenuItem icon={icons.pencil} onChoose={() => onDialog('rename')} {...offline}>
              Rename
            </MenuItem>
            <MenuItem icon={icons.pin} onChoose={() => run(togglePin)} {...offline}>
              {pinned ? 'Unpin' : 'Pin'}
            </MenuItem>
            <MenuItem
              icon={icons.trash}
              isDangerous
              onChoose={() => onDialog('delete')}
              {...offline}
            >
              Delete…
            </MenuItem>
          </>
        )}
      </Menu>
    </>
  );
}

function PauseItem({ session: { phase }, steering }: { session: Session; steering: Steering }) {
  const { abilities, openTurn, disabledReason, send } = steering;
  if (!abilities?.pause || openTurn === undefined || phase?.name === 'cancelling') return null;
  return (
    <MenuItem
      icon={phase ? icons.play : icons.pause}
      disabledReason={disabledReason}
      onChoose={() => send(phase ? 'resume' : 'pause', openTurn)}
    >
      {phase ? 'Resume' : 'Pause'}
    </MenuItem>
  );
}

function RenameDialog(props: { session: Session; onChange: () => unknown; onClose: () => void }) {
  const { session, onChange, onClose } = props;
  const { run, alert } = useAction();
  const rename = async (values: FormData): Promise<void> => {
    const body = { name: (values.get('name') as string).trim() || null };
    await api.call('PUT /api/sessions/{sessionId}/marks', { sessionId: session.sessionId, body });
    onChange();
    onClose();
  };
  return (
    <Dialog title="Rename session" onClose={onClose}>
      <form class="inline rename" onSubmit={withValues((values) => run(() => rename(values)))}>
        <input
          ref={focusOnMount}
          autofocus
          class="field"
          name="name"
          aria-label="Title"
          autoComplete="off"
          defaultValue={session.name}
          maxLength={100}
        />
        <Button variant="primary" type="submit">
          Save
        </Button>
      </form>
      <p class="dim">Leave it empty to go back to the automatic title.</p>
      {alert}
    </Dialog>
  );
}
