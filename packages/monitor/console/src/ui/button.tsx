import type { ButtonHTMLAttributes, ComponentChildren, Ref } from 'preact';

import { copy } from '../lib/clipboard.js';
import { useFlash } from '../lib/hooks.js';
import { classes } from '../lib/utils.js';
import { announce } from './announce.js';
import { Icon } from './icon.js';

interface BaseProps {
  /**
   * Use at most one `primary` per view, card or dialog.
   *
   * @defaultValue 'secondary'
   */
  readonly variant?: 'primary' | 'secondary' | 'ghost' | undefined;
  readonly icon?: string | undefined;
  /** Overrides the accessible name. It's also the tooltip of an icon-only button. */
  readonly label?: string | undefined;
  readonly class?: string | undefined;
  readonly children?: ComponentChildren;
}

function toAttributes(props: BaseProps) {
  const { variant = 'secondary', icon, label, class: className, children } = props;
  const isSquare = children === undefined;
  return {
    class: classes('button', variant, isSquare && 'square', className),
    title: isSquare ? label : undefined,
    'aria-label': label,
    'data-primary': variant === 'primary' || undefined,
    children: [icon !== undefined && <Icon svg={icon} />, children],
  };
}

type ButtonProps = BaseProps &
  Omit<ButtonHTMLAttributes, keyof BaseProps | 'ref'> & {
    readonly ref?: Ref<HTMLButtonElement>;
    /** Disables the button, with this text as its tooltip. */
    readonly disabledReason?: string | undefined;
  };

export function Button(props: ButtonProps) {
  const { variant, icon, label, class: className, children, disabledReason, ...rest } = props;
  return (
    <button
      type="button"
      {...toAttributes({ variant, icon, label, class: className, children })}
      {...rest}
      {...(disabledReason !== undefined && { disabled: true, title: disabledReason })}
    />
  );
}

/** A link styled as a button. Setting `target` bypasses the router. */
export function LinkButton({
  href,
  target,
  onClick,
  ...props
}: BaseProps & {
  readonly href: string;
  readonly target?: '_self';
  readonly onClick?: () => void;
}) {
  return <a href={href} target={target} onClick={onClick} {...toAttributes(props)} />;
}

/** `copyText` writes to the clipboard, and `result` briefly says whether that worked. */
export function useCopy() {
  const [result, flash] = useFlash<string>();
  const copyText = async (text: string | Promise<string>): Promise<void> => {
    const message = (await copy(text)) ? 'Copied' : 'Couldn’t copy';
    flash(message);
    announce(message);
  };
  return { copyText, result };
}

export function CopyButton({
  text,
  children = 'Copy',
  ...props
}: BaseProps & { readonly text: string }) {
  const { copyText, result } = useCopy();
  return (
    <Button variant="ghost" {...props} onClick={() => void copyText(text)}>
      {result ?? children}
    </Button>
  );
}

interface SegmentedProps<T> {
  readonly label: string;
  readonly choices: readonly (readonly [value: T, label: string])[];
  readonly value: T;
  readonly onChoose: (value: T) => void;
}

export function Segmented<T>({ label, choices, value, onChoose }: SegmentedProps<T>) {
  return (
    <div class="segmented" role="group" aria-label={label}>
      {choices.map(([choice, name]) => (
        <button
          key={choice}
          type="button"
          aria-pressed={choice === value}
          onClick={() => onChoose(choice)}
        >
          {name}
        </button>
      ))}
    </div>
  );
}

/** A shortcut hint. It's hidden from screen readers, and when that shortcut is turned off. */
export function Key({ children }: { children: ComponentChildren }) {
  const isSingle = typeof children === 'string' && /^[!-~]$/.test(children);
  return (
    <kbd aria-hidden="true" data-single={isSingle || undefined}>
      {children}
    </kbd>
  );
}
