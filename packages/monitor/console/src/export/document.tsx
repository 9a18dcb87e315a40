// Renders a session as a standalone HTML file, for both the page and `aep show`.
import type { CallDetails, ChangedFiles, SessionDocument } from '@aepkit/model/api';
import {
  type Client,
  countMissingLines,
  CUT_NOTE,
  listSteps,
  SHELL_EDITS_NOTE,
} from '@aepkit/model/api/client';
import { formatCount } from '@aepkit/utils';
import type { ComponentChildren } from 'preact';
import { renderToString } from 'preact-render-to-string';

import { CallSections } from '../content/call.js';
import { Commits, FileDiffs, FileTitle } from '../content/changes.js';
import {
  CallLine,
  isStep,
  ItemText,
  Message,
  StepError,
  StepLine,
} from '../content/conversation.js';
import { formatClock, formatDate, joinParts, visible } from '../lib/format.js';
import { sum } from '../lib/utils.js';
import { HasScript } from '../markdown/code-block.js';
import { Markdown } from '../markdown/markdown.js';
import { loadGrammars } from '../syntax/syntax.js';
import { IsWhole } from '../ui/text.js';
import styles from './styles.css?inline';

/** Defense in depth: even if an agent injected HTML, it couldn't run or load anything. */
const POLICY = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'";

/** Renders a session, or one of its turns, as HTML. Its `name` is redacted like the rest. */
export async function renderDocument(
  client: Pick<Client, 'call'>,
  selection: { readonly sessionId: number; readonly turn?: number | undefined },
): Promise<{ readonly name: string; readonly html: string }> {
  const content = await client.call('GET /api/sessions/{sessionId}/document', selection);
  // A data folder doesn't list the agents.
  const { agents } = await client.call('GET /api/agents').catch(() => ({ agents: [] }));
  const { agent, name } = content.session;
  const title = agents.find((each) => each.agent === agent)?.title ?? agent;
  await loadGrammars();
  const html = `<!doctype html>\n${renderToString(<Document {...content} agent={title} />)}\n`;
  return { name, html };
}

function Document({ session, agent, parts, isCut, changes }: SessionDocument & { agent: string }) {
  const { name, folder, branch, model, startedAt } = session;
  const started = `${formatDate(startedAt, 0)}, ${formatClock(startedAt)}`;
  return (
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta http-equiv="content-security-policy" content={POLICY} />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <title>{visible(name)}</title>
        <style dangerouslySetInnerHTML={{ __html: styles }} />
      </head>
      <body>
        <main>
          <header>
            <h1>{visible(name)}</h1>
            <p class="dim">{visible(joinParts([folder, branch, agent, model, started]))}</p>
          </header>
          <HasScript value={false}>
            {changes.textState !== 'shown' && (
              <p class="dim">The text of this session isn’t available.</p>
            )}
            <section class="thread" aria-label="Conversation">
              <IsWhole value>{parts.map(renderPart)}</IsWhole>
              {isCut && <p class="aside">{CUT_NOTE}</p>}
            </section>
            {changes.textState === 'shown' && changes.total > 0 && <Changes {...changes} />}
          </HasScript>
        </main>
      </body>
    </html>
  );
}

function renderPart(part: SessionDocument['parts'][number]) {
  const { item, calls } = part;
  const text = 'text' in item && item.text !== null && <ItemText item={item} text={item.text} />;
  if (!isStep(item)) {
    return (
      <>
        <div data-item={item.kind}>
          <Message item={item}>{text}</Message>
        </div>
        {calls.length > 0 && <div data-item="step">{calls.map(renderCall)}</div>}
      </>
    );
  }
  const line = <StepLine item={item} />;
  const isOneCall = calls.length === 1 && item.kind !== 'subagent';
  return (
    <div data-item="step">
      {text === false && calls.length === 0 ? (
        <p class="step">{line}</p>
      ) : (
        <Closed line={line}>
          {text && <div class="markdown">{text}</div>}
          {isOneCall ? calls.map(renderDetails) : listSteps(part).map(renderStep)}
        </Closed>
      )}
      {item.kind === 'call' && <StepError call={item.call} />}
    </div>
  );
}

function renderStep(step: CallDetails | string) {
  if (typeof step !== 'string') return renderCall(step);
  return (
    <div class="markdown">
      <Markdown text={step} />
    </div>
  );
}

function renderCall(details: CallDetails) {
  return <Closed line={<CallLine call={details.call} />}>{renderDetails(details)}</Closed>;
}

function renderDetails(details: CallDetails) {
  return (
    <div class="call-details">
      <CallSections {...details} />
    </div>
  );
}

function Closed({ line, children }: { line: ComponentChildren; children: ComponentChildren }) {
  return (
    <details>
      <summary class="step">{line}</summary>
      <div class="step-content">{children}</div>
    </details>
  );
}

function Changes(changes: ChangedFiles) {
  return (
    <section id="changes" class="files" aria-label="Changes">
      <h2>Changes</h2>
      {changes.mayMissShellEdits && <p class="dim">{SHELL_EDITS_NOTE}</p>}
      {changes.files.map((file) => {
        const missing = sum(file.diffs.map(countMissingLines));
        return (
          <section class="file">
            <header>
              <FileTitle file={file} />
            </header>
            <FileDiffs file={file} />
            {missing > 0 && <p>{formatCount(missing, 'more line')}</p>}
          </section>
        );
      })}
      {changes.total > changes.files.length && (
        <p class="dim">And {formatCount(changes.total - changes.files.length, 'more file')}.</p>
      )}
      <Commits {...changes} />
    </section>
  );
}
