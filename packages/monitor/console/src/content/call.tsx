// A call's input and output. HTML exports use this, so it can't read the URL or live data.
import { findToolAction, formatData, formatResult, splitInput } from '@aepkit/model/activity';
import type { CallDetails } from '@aepkit/model/api';
import { ownString } from '@aepkit/utils';
import { useContext } from 'preact/hooks';

import { HasScript } from '../markdown/code-block.js';
import { CopyButton } from '../ui/button.js';
import { IsWhole, Output } from '../ui/text.js';

const EXIT_LINE = /^(?:Exit code:?|Process exited with code) (\d+)(?:\n|$)/;

export function CallSections({ call, input, error, output, missing }: CallDetails) {
  const { command, rest } = splitInput(call.tool, input);
  const showsRest = useContext(IsWhole) || command === undefined;
  const isFileLeftOut = findToolAction(call.tool) === 'read' && input !== null;
  const message = ownString(error, 'message') ?? call.error;
  return (
    <>
      {command !== undefined && <Section title="Command" text={command} isCommand />}
      {showsRest && rest !== undefined && <Section title="Input" text={formatData(rest)} />}
      {message !== null && (
        <Result title="Error" text={formatResult(call.tool, message)} exitCode={call.exitCode} />
      )}
      {output !== null && (
        <Result
          title="Output"
          text={output.text}
          exitCode={message === null ? call.exitCode : null}
        />
      )}
      {output?.isCut && <p class="dim">The output is longer than the page can show.</p>}
      {missing.length > 0 && (
        <p class="dim">
          The {missing.join(' and ')} of this call {missing.length > 1 ? 'weren’t' : 'wasn’t'}{' '}
          saved.
          {isFileLeftOut && ' Copies of files are left out of the history.'}
        </p>
      )}
    </>
  );
}

interface ResultProps {
  readonly title: string;
  readonly text: string;
  readonly exitCode: number | null;
}

/** Shows an error or an output. A failing exit code moves from its first line to its title. */
function Result({ title, text, exitCode }: ResultProps) {
  const exit = exitCode ? `, exit code ${exitCode}` : '';
  const rest = text.replace(EXIT_LINE, (line, code) =>
    exitCode && Number(code) === exitCode ? '' : line,
  );
  if (rest === '') return <p class="dim">No output{exit}</p>;
  return <Section title={title + exit} text={rest} />;
}

function Section({ title, ...output }: { title: string; text: string; isCommand?: boolean }) {
  const hasScript = useContext(HasScript);
  return (
    <section aria-label={title}>
      <h3 class="caption">
        {title}
        {hasScript && <CopyButton text={output.text} class="end" />}
      </h3>
      <div class="well">
        <Output {...output} />
      </div>
    </section>
  );
}
