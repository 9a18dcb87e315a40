import type { VNode } from 'preact';
import { useState } from 'preact/hooks';

import { closeDialog, Dialog } from '../dialog.js';
import { agentLimits, agentName } from '../live.js';

/** A button that shows what aepkit cannot see of an agent. Nothing for programs without an adapter. */
export function AgentLimits({ agent }: { readonly agent: string }): VNode | null {
  const [isOpen, setOpen] = useState(false);
  const limits = agentLimits.value.get(agent) ?? [];
  if (limits.length === 0) return null;
  return (
    <>
      <button type="button" class="say" onClick={() => setOpen(true)}>What is missing?</button>
      {isOpen && (
        <Dialog title={`Limits with ${agentName(agent)}`} onClose={() => setOpen(false)}>
          {limits.map((limit) => <p key={limit}>{limit}</p>)}
          <button type="button" class="btn" onClick={closeDialog}>Close</button>
        </Dialog>
      )}
    </>
  );
}
