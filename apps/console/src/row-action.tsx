// The button beside a session's row, which opens a floating box.
import type { Session } from '@aepkit/api';
import type { ComponentType } from 'preact';
import { useRef, useState } from 'preact/hooks';

import { hasBrowserKey } from './browser-key.js';
import { FloatingBox, type RowBoxProps } from './floating-box.js';
import { visible } from './format.js';
import { agents } from './live.js';
import { useAction } from './load.js';

interface Action {
  readonly label: string;
  /** Whether the button shows only while the row has the pointer or the focus. */
  readonly isHoverOnly: boolean;
  /** Loads the content on demand, to keep the first view small. */
  readonly load: () => Promise<{ readonly RowBox: ComponentType<RowBoxProps> }>;
}

function findAction({ agent, state, inferred, sender, phase }: Session): Action | undefined {
  if (state === 'working' && sender === 'owner' && agents.value.get(agent)?.canStop === true) {
    const isPaused = phase?.name === 'paused';
    const load = () => import('./steering/row-box.js');
    return { label: isPaused ? 'Resume' : 'Stop', isHoverOnly: !isPaused, load };
  }
  const isIdle = state === 'your-turn' || state === 'failed' || (state === 'quiet' && !inferred);
  if (isIdle && sender === 'owner' && agents.value.get(agent)?.takesReplies === true) {
    return {
      label: 'Reply',
      isHoverOnly: state === 'quiet',
      load: () => import('./reply/row-box.js'),
    };
  }
  return undefined;
}

/** The action in the row of a session. An open box stays if the state changes. */
export function RowAction({ session }: { session: Session }) {
  const [open, setOpen] = useState<{ Box: ComponentType<RowBoxProps>; at: number }>();
  const button = useRef<HTMLButtonElement>(null);
  const { run, alert } = useAction();
  const action = hasBrowserKey() ? findAction(session) : undefined;
  const show = async ({ load }: Action): Promise<void> =>
    setOpen({ Box: (await load()).RowBox, at: Date.now() });
  const close = (): void => {
    setOpen(undefined);
    button.current?.focus();
  };
  return (
    <>
      {action && (
        <button
          ref={button}
          class={action.isHoverOnly ? 'act text-btn hover-only' : 'act text-btn'}
          aria-label={`${action.label}: ${visible(session.name)}`}
          aria-expanded={open !== undefined}
          onClick={({ detail }) => {
            if (detail > 1) return;
            if (open === undefined) run(() => show(action));
            else close();
          }}
        >
          {action.label}
        </button>
      )}
      {open && <FloatingBox {...open} session={session} onClose={close} />}
      {alert}
    </>
  );
}
