// The box that opens beside a session's row. It floats, so that no row moves.
import type { Session } from '@aepkit/api';
import type { ComponentType } from 'preact';
import { useRef } from 'preact/hooks';

import { useListener } from './shortcuts.js';

/** A box ignores clicks for this long after it opens: they may be the rest of a double click. */
const SETTLE_MS = 500;

/** Properties of the content of a box. */
export interface RowBoxProps {
  readonly session: Session;
  readonly onClose: () => void;
}

export function FloatingBox(props: RowBoxProps & { Box: ComponentType<RowBoxProps>; at: number }) {
  const { Box, at, session, onClose } = props;
  const box = useRef<HTMLDivElement>(null);
  useListener('pointerdown', ({ target }) => {
    if (box.current?.parentElement?.contains(target as Node) === false) onClose();
  });
  useListener('keydown', ({ key }) => {
    if (key === 'Escape') onClose();
  });
  const ignoreIfEarly = (click: Event): void => {
    if (Date.now() - at >= SETTLE_MS) return;
    click.preventDefault();
    click.stopPropagation();
  };
  return (
    <div ref={box} class="from-row overlay" onClickCapture={ignoreIfEarly}>
      <Box session={session} onClose={onClose} />
    </div>
  );
}
