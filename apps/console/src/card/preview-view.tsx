// The input of a call: commands, files, plans and arguments.
import type { BlockType } from '@aepkit/preview';
import type { Line } from '@aepkit/preview/lines';
import type { ComponentChildren, ComponentType } from 'preact';
import { useEffect, useState } from 'preact/hooks';

import { Diff, DiffCounts } from '../diff.js';
import { MarkedText } from '../marked-text.js';
import type { Part } from './parts.js';

/** Words for the header of a file, if its lines do not say what happens to it. */
const FILE_NOTES: Partial<Record<BlockType, string>> = {
  delete: 'deleted',
  replace: 'replaced',
  write: 'whole file',
};

/** A box with the parts of a preview. `children` are the collector's remarks below them. */
export function PreviewView({
  parts,
  children,
}: {
  parts: readonly Part[];
  children: ComponentChildren;
}) {
  return (
    <div class="patch">
      {parts.map((part, index) => (
        <PartView key={index} {...part} />
      ))}
      {children}
    </div>
  );
}

function PartView({ block: { type, name }, lines, shown }: Part) {
  const text = shown.map((line) => line.text).join('\n');
  if (type === 'plan') return <Plan text={text} />;
  if (type === 'command') {
    return (
      <p class="well mono">
        <MarkedText text={text} />
      </p>
    );
  }
  if (type === 'argument') {
    return (
      <dl class="argument">
        <dt>
          <MarkedText text={name} />
        </dt>
        <dd class="mono">
          <MarkedText text={text === '' ? '""' : text} />
        </dd>
      </dl>
    );
  }
  return (
    <>
      <header class="line">
        <code class="grow">
          <MarkedText text={name} />
        </code>
        {type in FILE_NOTES && <small>{FILE_NOTES[type]}</small>}
        <DiffCounts linesAdded={count(lines, 'added')} linesRemoved={count(lines, 'removed')} />
      </header>
      {shown.length > 0 && <Diff lines={shown} />}
    </>
  );
}

function count(lines: readonly Line[], type: Line['type']): number {
  return lines.filter((line) => line.type === type).length;
}

/** Shows the source of a plan until the script for Markdown has loaded, or if that fails. */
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
    <div class="markdown">
      <View text={text} />
    </div>
  );
}
