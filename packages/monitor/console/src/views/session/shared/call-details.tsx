// A tool call's details: its diffs, or its input and output.
import type { Call, CallDetails as Details } from '@aepkit/model/api';
import { countMissingLines } from '@aepkit/model/api/client';
import { ownString } from '@aepkit/utils';
import { useState } from 'preact/hooks';

import { FileDiff } from '../../../content/changes.js';
import { useLoad } from '../../../data/load.js';
import { Button, CopyButton } from '../../../ui/button.js';
import { FilePath } from '../../../ui/diff.js';
import { Await } from '../../../ui/states.js';
import { Output } from '../../../ui/text.js';
import { LineCounts } from '../../../ui/work.js';

const FIRST_LINES = 200;
/** The largest values that the routes accept. */
const MAX_LINES = 100_000;
const MAX_CHARS = 1_048_576;

export function CallDetails({ call }: { call: Call }) {
  const hasEdits = (call.linesAdded ?? call.linesRemoved) !== null && call.outcome === 'completed';
  return (
    <div class="call-details">
      {hasEdits && <Edits call={call} />}
      {(!hasEdits || call.exitCode !== null) && <InputAndOutput call={call} />}
    </div>
  );
}

function Edits({ call: { sessionId, number } }: { call: Call }) {
  const [lines, setLines] = useState(FIRST_LINES);
  const loaded = useLoad('GET /api/sessions/{sessionId}/edits', { sessionId, call: number, lines });
  return (
    <Await what="this edit" loaded={loaded}>
      {({ edits }) =>
        edits.map((edit) => (
          <div key={edit.number} class="file">
            <header>
              <FilePath path={edit.name ?? ''} />
              <span class="end small">
                <LineCounts {...edit} />
              </span>
            </header>
            <FileDiff diff={edit} path={edit.name ?? ''} />
            {countMissingLines(edit) > 0 && lines < MAX_LINES && (
              <Button variant="ghost" onClick={() => setLines(MAX_LINES)}>
                Show {countMissingLines(edit)} more lines
              </Button>
            )}
          </div>
        ))
      }
    </Await>
  );
}

function InputAndOutput({ call: { sessionId, number, outcome } }: { call: Call }) {
  const input = { sessionId, call: number, count: MAX_CHARS };
  const loaded = useLoad('GET /api/sessions/{sessionId}/calls/{call}', input, {
    revision: outcome,
  });
  return (
    <Await what="this tool call" loaded={loaded}>
      {(details) => <Sections {...details} />}
    </Await>
  );
}

function Sections({ call, input, error, output, missing }: Details) {
  const command = ownString(input, 'command');
  const inputText = command ?? (typeof input === 'string' ? input : JSON.stringify(input, null, 2));
  const message = ownString(error, 'message') ?? call.error;
  const exit = call.exitCode ? `, exit code ${call.exitCode}` : '';
  return (
    <>
      {input !== null && input !== undefined && (
        <Section title={command === undefined ? 'Input' : 'Command'} text={inputText} />
      )}
      {message !== null && (
        <Section title={`Error${exit}`} text={message.replace(/^Exit code \d+\n/, '')} />
      )}
      {output !== null && <OutputSection {...output} />}
      {missing.length > 0 && (
        <p class="dim">
          The {missing.join(' and ')} of this call {missing.length > 1 ? 'weren’t' : 'wasn’t'}{' '}
          saved.
        </p>
      )}
    </>
  );
}

function OutputSection({ text, isCut }: NonNullable<Details['output']>) {
  return (
    <>
      {text === '' ? <p class="dim">No output</p> : <Section title="Output" text={text} />}
      {isCut && <p class="dim">The output is longer than the page can show.</p>}
    </>
  );
}

function Section({ title, text }: { title: string; text: string }) {
  return (
    <section aria-label={title}>
      <h3 class="caption">
        {title}
        <CopyButton text={text} class="end" />
      </h3>
      <div class="well">
        <Output text={text} />
      </div>
    </section>
  );
}
