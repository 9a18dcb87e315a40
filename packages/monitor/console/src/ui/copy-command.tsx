import './copy-command.css';

import { visible } from '../lib/format.js';
import { CopyButton } from './button.js';

/** A command for the user to run in a terminal. */
export function CopyCommand({ command }: { command: string }) {
  return (
    <p class="copy-command well inline">
      <code>{visible(command)}</code>
      <CopyButton text={command} />
    </p>
  );
}
