// Renders a call's input: commands, files, plans and arguments.
import type { BlockType } from '@aepkit/model/preview';
import type { Line } from '@aepkit/model/preview/lines';
import type { ComponentType } from 'preact';
import { useEffect, useState } from 'preact/hooks';

import { Diff, FilePath } from '../ui/diff.js';
import { MarkedText } from '../ui/marked-text.js';
import { LineCounts } from '../ui/work.js';
import type { Part } from './parts.js';

/** Labels for the file operations that aren't obvious from the diff. */
const FILE_TAGS: Partial<Record<BlockType, string>> = {
  create: 'New',
  delete: 'Will be deleted',
  replace: 'Will be replaced',
  write: 'Whole file',
};

export function PreviewView({ parts }: { parts: readonly Part[] }) {
  return parts.map((part, index) => <PartView key={index} {...part} />);
}

function PartView({ block: { type, name }, lines, visibleLines }: Part) {
  const text = visibleLines.map((line) => line.text).join('\n');
  if (type === 'plan') return <Plan text={text} />;
  if (type === 'command') {
    return (
      <pre class="well command">
        <MarkedText text={text} />
      </pre>
    );
  }
  if (type === 'argument') return <Argument name={name} value={text === '' ? '""' : text} />;
  return (
    <div class="file">
      <header>
        <FilePath path={name} />
        {type in FILE_TAGS && <span class="tag">{FILE_TAGS[type]}</span>}
        <span class="end small">
          <LineCounts
            linesAdded={countLines(lines, 'added')}
            linesRemoved={countLines(lines, 'removed')}
          />
        </span>
      </header>
      <Diff lines={visibleLines} path={name} />
    </div>
  );
}

export function Argument({ name, value }: { name: string; value: string }) {
  return (
    <dl class="argument">
      <dt class="dim">
        <MarkedText text={name} />
      </dt>
      <dd>
        <pre>
          <MarkedText text={value} />
        </pre>
      </dd>
    </dl>
  );
}

function countLines(lines: readonly Line[], type: Line['type']): number {
  return lines.filter((line) => line.type === type).length;
}

/** Falls back to plain text while the Markdown renderer loads, or if it fails to. */
function Plan({ text }: { text: string }) {
  const [{ View }, setView] = useState<{ View: ComponentType<{ text: string }> }>({
    View: MarkedText,
  });
  useEffect(() => {
    import('../markdown/markdown.js').then(
      ({ Markdown }) => setView({ View: Markdown }),
      () => undefined,
    );
  }, []);
  return (
    <div class="markdown request-prompt" role="document" aria-label="Plan">
      <View text={text} />
    </div>
  );
}
