// Renders a session as a standalone HTML file, for both the page and `aep show`.
import type { ChangedFiles, ConversationItem } from '@aepkit/model/api';
import { type Client, countMissingLines, SHELL_EDITS_NOTE } from '@aepkit/model/api/client';
import { formatCount } from '@aepkit/utils';
import { renderToString } from 'preact-render-to-string';

import { Commits, FileDiffs, FileTitle } from '../content/changes.js';
import { FoldLine, isStep, Message, StepError, StepLine } from '../content/conversation.js';
import { formatClock, formatDate, joinParts, visible } from '../lib/format.js';
import { sum } from '../lib/utils.js';
import { HasScript } from '../markdown/code-block.js';
import { Markdown } from '../markdown/markdown.js';
import { loadGrammars } from '../syntax/syntax.js';
import { type Content, loadContent, type Selection } from './load.js';
import styles from './styles.css?inline';

/** Defense in depth: even if an agent injected HTML, it couldn't run or load anything. */
const POLICY = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'";

/** Loads a session, or one of its turns, and renders it as an HTML document. */
export async function renderDocument(
  client: Pick<Client, 'call'>,
  selection: Selection,
): Promise<string> {
  const content = await loadContent(client, selection);
  await loadGrammars();
  return `<!doctype html>\n${renderToString(<Document {...content} />)}\n`;
}

function Document({ session, agent, items, changes }: Content) {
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
              {[...Map.groupBy(items, ({ id, fold }) => fold?.id ?? id).values()].map(renderGroup)}
            </section>
            {changes.textState === 'shown' && changes.total > 0 && <Changes {...changes} />}
          </HasScript>
        </main>
      </body>
    </html>
  );
}

/** Renders a single item, or a collapsed group of steps. */
function renderGroup(items: readonly ConversationItem[]) {
  const fold = items[0]?.fold;
  if (fold === undefined) return items.map(renderItem);
  return (
    <details data-item="step">
      <summary class="step">
        <FoldLine steps={fold.steps} />
      </summary>
      {items.map(renderItem)}
    </details>
  );
}

function renderItem(item: ConversationItem) {
  const text = 'text' in item && item.text !== null && <Markdown text={item.text} />;
  if (!isStep(item)) {
    return (
      <div data-item={item.kind}>
        <Message item={item}>{text}</Message>
      </div>
    );
  }
  if (text === false) {
    return (
      <div data-item="step">
        <p class="step">
          <StepLine item={item} />
        </p>
        {item.kind === 'call' && <StepError call={item.call} />}
      </div>
    );
  }
  return (
    <details data-item="step">
      <summary class="step">
        <StepLine item={item} />
      </summary>
      <div class="step-content markdown">{text}</div>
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
      <Commits {...changes} />
    </section>
  );
}
