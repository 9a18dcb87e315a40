// A session as one HTML file, without script. The page and `aep show` both run this file.
import { describeWork, OUTCOME_NAMES } from '@aepkit/activity';
import type { Call, ChangedFile, ConversationItem } from '@aepkit/api';
import {
  type Client,
  countMissingLines,
  describeSequence,
  SHELL_EDITS_NOTE,
} from '@aepkit/api/client';
import { formatCount } from '@aepkit/utils';
import { renderToString } from 'preact-render-to-string';

import { Commits, EditDiff, FileTitle } from '../changes/parts.js';
import {
  CallLine,
  FoldLine,
  isAnswerBefore,
  isMessage,
  Message,
  MoreSteps,
  TodoList,
} from '../conversation/parts.js';
import { callCount, formatClock, visible } from '../format.js';
import { HasScript, loadHighlighter } from '../markdown/code-block.js';
import { Markdown } from '../markdown/markdown.js';
import { toPlainLine } from '../text.js';
import { type Content, loadContent, type Selection } from './load.js';
import styles from './styles.css?inline';

/** Even if a text of an agent became HTML, it could run and load nothing. */
const POLICY = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'";

/** Returns the HTML of a session or turn. Rejects with ApiError. */
export async function renderDocument(
  client: Pick<Client, 'call'>,
  selection: Selection,
): Promise<string> {
  const content = await loadContent(client, selection);
  await loadHighlighter();
  return `<!doctype html>\n${renderToString(<Document {...content} />)}\n`;
}

function Document(content: Content) {
  const { session, agent, items, todos, calls, changes } = content;
  const title = visible(session.name);
  const started = `${new Date(session.startedAt).toDateString()}, ${formatClock(session.startedAt)}`;
  const about = [session.folder, agent, session.model, session.branch && `on ${session.branch}`];
  const result = [session.outcome && OUTCOME_NAMES[session.outcome], ...describeWork(session)];
  const hasText = changes.textState === 'shown';
  return (
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta http-equiv="content-security-policy" content={POLICY} />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <title>{title}</title>
        <style dangerouslySetInnerHTML={{ __html: styles }} />
      </head>
      <body>
        <main class="exported stack">
          <header>
            <h1 class="large">{title}</h1>
            <p class="quiet">{visible([...about, started].filter(Boolean).join(', '))}</p>
            <p>{result.filter(Boolean).join(' · ')}</p>
          </header>
          <nav class="wrap apart" aria-label="Parts">
            <a class="text-btn" href="#conversation">
              Conversation
            </a>
            <a class="text-btn" href="#changes">
              Changes {changes.total}
            </a>
            <a class="text-btn" href="#calls">
              Calls {calls.length}
            </a>
          </nav>
          <section id="conversation" class="talk sheet" aria-label="Conversation">
            <HasScript value={false}>{hasText && drawItems(items)}</HasScript>
            {!hasText && <p class="nothing">Prompts, answers and edits are not available.</p>}
          </section>
          {todos.length > 0 && <h2>Tasks</h2>}
          {todos.length > 0 && <TodoList todos={todos} />}
          <h2 id="changes">Changes</h2>
          {hasText && <Changes {...content} />}
          <h2 id="calls">Calls</h2>
          <Calls calls={calls} items={items} />
        </main>
      </body>
    </html>
  );
}

function drawItems(items: readonly ConversationItem[]) {
  const folds = Map.groupBy(items, ({ fold }) => fold?.id);
  return items.map((item, index) => {
    if (item.fold === undefined) return drawItem(item, items[index + 1]);
    return (
      item.fold.id === item.id && (
        <details>
          <summary class="fold cells">
            <MoreSteps steps={item.fold.steps} />
          </summary>
          {folds.get(item.id)?.map((step) => drawItem(step))}
        </details>
      )
    );
  });
}

function drawItem(item: ConversationItem, next?: ConversationItem) {
  const text = 'text' in item && item.text !== null && <Markdown text={item.text} />;
  if (isMessage(item)) {
    return (
      <Message item={item} isAnswer={isAnswerBefore(next)}>
        {text}
      </Message>
    );
  }

  const line = <FoldLine item={item} isOpen={false} />;
  if (text === false) return <div class="fold cells">{line}</div>;
  return (
    <details>
      <summary class="fold cells">{line}</summary>
      <div class="inside markdown">{text}</div>
    </details>
  );
}

function Changes({ changes }: Content) {
  return (
    <>
      {changes.mayMissShellEdits && <p class="note">{SHELL_EDITS_NOTE}</p>}
      <Commits {...changes} />
      {changes.files.map((file) => (
        <FileEdits file={file} />
      ))}
    </>
  );
}

function FileEdits({ file }: { file: ChangedFile }) {
  const sequence = describeSequence(file);
  return (
    <section class="sheet">
      <div class="file-head line">
        <FileTitle file={file} />
      </div>
      {sequence !== undefined && <p class="nothing">{sequence}</p>}
      {file.diffs.map((edit) => (
        <div class="edit">
          <EditDiff edit={edit} showsOld />
          {countMissingLines(edit) > 0 && (
            <p class="nothing">{formatCount(countMissingLines(edit), 'more line')}</p>
          )}
        </div>
      ))}
    </section>
  );
}

function Calls({ calls, items }: { calls: readonly Call[]; items: Content['items'] }) {
  const prompts = new Map<number | null, string | null>();
  for (const item of items) {
    if (item.kind === 'prompt' && item.startsTurn) prompts.set(item.turn, item.text);
  }
  return [...Map.groupBy(calls, ({ turn }) => turn)].map(([turn, ofTurn]) => {
    const failedCalls = ofTurn.filter(({ outcome }) => outcome === 'failed').length;
    return (
      <details class="box calls">
        <summary>
          {toPlainLine(prompts.get(turn) ?? `Turn ${turn ?? 1}`)}{' '}
          <small>{callCount({ calls: ofTurn.length, failedCalls })}</small>
        </summary>
        {ofTurn.map((call) => (
          <div class="row cells">
            <CallLine call={call} />
          </div>
        ))}
      </details>
    );
  });
}
