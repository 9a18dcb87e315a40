// Takes you from a session in the page back to its agent's terminal.
import { useState } from 'preact/hooks';

import { offlineReason } from '../data/live.js';
import { useLoad } from '../data/load.js';
import { api, isPaired } from '../data/source.js';
import { visible } from '../lib/format.js';
import { useAction } from '../ui/action.js';
import { announce } from '../ui/announce.js';
import { Button, CopyButton } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import * as icons from '../ui/icons.js';

const RELOAD_MS = 1000;

/**
 * `open` focuses the session's terminal, and is undefined if that's unknown. Callers must render
 * `feedback`, which shows errors, or how to attach to a detached pane.
 */
export function useTerminal(sessionId: number | undefined, revision?: unknown) {
  const refresh = { revision, throttleMs: RELOAD_MS };
  const input = sessionId === undefined ? undefined : { sessionId };
  const { data, error, isStale } = useLoad(
    'GET /api/sessions/{sessionId}/terminal',
    input,
    refresh,
  );
  const { run, alert } = useAction();
  const [command, setCommand] = useState<string | null>(null);
  const terminal = isPaired() && !isStale ? data?.terminal : undefined;

  const focus = async (): Promise<void> => {
    if (input === undefined) return;
    const result = await api.call('POST /api/sessions/{sessionId}/terminal/focus', input);
    if (result.shown) announce('Opened the terminal');
    else setCommand(result.attachCommand);
  };
  const dialog = terminal && command !== null && (
    <Dialog
      title="This terminal isn’t on screen"
      actions={<CopyButton variant="primary" text={command} />}
      onClose={() => setCommand(null)}
    >
      <p>The agent is running in {visible(terminal.name)}. To attach to it, run:</p>
      <pre class="well">{visible(command)}</pre>
    </Dialog>
  );
  return {
    open: terminal ? () => run(focus) : undefined,
    resumeCommand: data?.resumeCommand ?? undefined,
    isInBackground: data?.isInBackground === true,
    isLoading: isStale && error === undefined,
    feedback: [alert, dialog],
  };
}

export function TerminalButton(props: { class?: string; onClick: () => void }) {
  return (
    <Button {...props} icon={icons.terminal} disabledReason={offlineReason()}>
      Open terminal
    </Button>
  );
}

/** Renders nothing if the terminal is unknown. */
export function OpenTerminal({ sessionId }: { sessionId: number }) {
  const { open, feedback } = useTerminal(sessionId);
  return (
    <>
      {open && <TerminalButton onClick={open} />}
      {feedback}
    </>
  );
}
