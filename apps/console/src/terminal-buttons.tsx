// Buttons that take you from a session in the page back to its agent.
import type { Session, Terminal } from '@aepkit/api';
import { useState } from 'preact/hooks';

import { api } from './api.js';
import { CopyButton, Overlay } from './controls.js';
import { visible } from './format.js';
import { useAction, useLoad } from './load.js';

const SHOWN_MS = 3000;

/** The buttons "Go to terminal" and "Copy resume command", each only if it can work. */
export function TerminalButtons({ session: { sessionId, state, folder } }: { session: Session }) {
  const repetition = { revision: `${state} ${folder}`, pauseMs: 1000 };
  const { data } = useLoad('GET /api/sessions/{sessionId}/terminal', { sessionId }, repetition);
  if (data === undefined) return null;
  const { terminal, resumeCommand } = data;
  return (
    <>
      {terminal !== null && <GoToTerminal sessionId={sessionId} terminal={terminal} />}
      {resumeCommand !== null && <CopyButton text={resumeCommand} label="Copy resume command" />}
    </>
  );
}

/** Only the button "Go to terminal", if it can work. */
export function TerminalButton({ session: { sessionId } }: { session: Session }) {
  const { terminal } = useLoad('GET /api/sessions/{sessionId}/terminal', { sessionId }).data ?? {};
  return terminal ? <GoToTerminal sessionId={sessionId} terminal={terminal} /> : null;
}

function GoToTerminal({ sessionId, terminal }: { sessionId: number; terminal: Terminal }) {
  const { program, name } = terminal;
  const { run, alert } = useAction();
  const [isShown, setShown] = useState(false);
  const [command, setCommand] = useState<string>();
  const focus = async (): Promise<void> => {
    const result = await api.call('POST /api/sessions/{sessionId}/terminal/focus', { sessionId });
    setShown(result.shown);
    setCommand(result.shown ? undefined : (result.attachCommand ?? undefined));
    setTimeout(() => setShown(false), SHOWN_MS);
  };
  return (
    <>
      {alert}
      <button
        class="text-btn"
        aria-live="polite"
        title={`${program}, ${visible(name)}`}
        onClick={() => run(focus)}
      >
        {isShown ? `Shown in ${program}` : 'Go to terminal'}
      </button>
      {command !== undefined && (
        <Overlay
          title={`No terminal shows this ${program} pane`}
          confirm={<CopyButton text={command} className="btn primary" />}
          onClose={() => setCommand(undefined)}
        >
          <p>The agent runs in the pane {visible(name)}. To see it, run this in a terminal:</p>
          <pre class="well">{visible(command)}</pre>
        </Overlay>
      )}
    </>
  );
}

/** The folder and the id of a session, to read and to copy. */
export function SessionPlace({ session: { folder, session } }: { session: Session }) {
  const rows = [
    ['Folder', folder],
    ['Id', session],
  ] as const;
  return (
    <>
      {rows.map(
        ([label, value]) =>
          value !== null && (
            <p key={label} class="place line">
              <span class="quiet">{label}</span>
              <code class="grow">{visible(value)}</code>
              <CopyButton text={value} />
            </p>
          ),
      )}
    </>
  );
}
