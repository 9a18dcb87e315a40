// Remarks of the collector about the input of a call. An agent cannot write in these footers.
import { describeObstacle, leavesSandbox, type Preview, SANDBOX_WARNING } from '@aepkit/preview';
import { shownIn } from '@aepkit/taxonomy';

import type { Question } from '../live.js';

const IN_TERMINAL = 'You can allow this only in the terminal, where you see all of it.';

/** Why a permission cannot be given here, and where it can. */
interface DisabledReason {
  readonly text: string;
  readonly remedy: string;
}

/** Returns why this page cannot show all of a permission prompt. Undefined if it can. */
export function findDisabledReason(
  { kind, command, question }: Question,
  preview: Preview | null | undefined,
): DisabledReason | undefined {
  if (kind !== 'permission') return undefined;
  if (command === null) return { text: 'The text was not stored.', remedy: IN_TERMINAL };
  if (preview?.obstacle !== undefined) {
    return { text: describeObstacle(preview.obstacle), remedy: IN_TERMINAL };
  }
  const place = shownIn(question);
  if (place === 'terminal') return { text: 'A part of this is hidden.', remedy: IN_TERMINAL };
  if (place !== 'preview' || preview) return undefined;
  return {
    text: 'This is only a part of the call.',
    remedy: 'Allow it in its terminal, or in aepkit on the machine of the agent.',
  };
}

interface RemarksProps {
  readonly question: Question;
  readonly preview: Preview | null | undefined;
  readonly disabledReason: DisabledReason | undefined;
}

/** The footers of a call: its warning, and what is hidden. */
export function Remarks({ question, preview, disabledReason }: RemarksProps) {
  return (
    <>
      {leavesSandbox(question.question) && <footer class="note warning">{SANDBOX_WARNING}</footer>}
      {disabledReason !== undefined && preview !== undefined && (
        <footer class="note">
          <b>{disabledReason.text}</b> {disabledReason.remedy}
        </footer>
      )}
    </>
  );
}
