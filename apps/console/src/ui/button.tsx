// The three actions: primary, secondary and ghost. There is no fourth.
import type { ButtonHTMLAttributes, ComponentChildren, Ref } from 'preact';

import { announce } from './announce.js';
import { copy } from './clipboard.js';
import { classes } from './format.js';
import { useFlash } from './hooks.js';
import { Icon } from './icon.js';

interface Look {
  /** Default: `secondary`. A view, card or dialog has at most one `primary`. */
  readonly variant?: 'primary' | 'secondary' | 'ghost' | undefined;
  readonly icon?: string | undefined;
  /** The accessible name, if the content doesn't give it. An icon alone also gets a tooltip. */
  readonly label?: string | undefined;
  readonly class?: string | undefined;
  readonly children?: ComponentChildren;
}

function toAttributes({ variant = 'secondary', icon, label, class: name, children }: Look) {
  const isSquare = children === undefined;
  return {
    class: classes('button', variant, isSquare && 'square', name),
    title: isSquare ? label : undefined,
    'aria-label': label,
    'data-primary': variant === 'primary' || undefined,
    children: [icon !== undefined && <Icon svg={icon} />, children],
  };
}

type ButtonProps = Look &
  Omit<ButtonHTMLAttributes, keyof Look | 'ref'> & {
    readonly ref?: Ref<HTMLButtonElement>;
    /** Disables the button, and says why. */
    readonly disabledReason?: string | undefined;
  };

export function Button(props: ButtonProps) {
  const { variant, icon, label, class: name, children, disabledReason, ...rest } = props;
  return (
    <button
      type="button"
      {...toAttributes({ variant, icon, label, class: name, children })}
      {...rest}
      {...(disabledReason !== undefined && { disabled: true, title: disabledReason })}
    />
  );
}

/** A link that looks like a button. With a `target`, it loads another page. */
export function LinkButton({
  href,
  target,
  onClick,
  ...look
}: Look & { readonly href: string; readonly target?: '_self'; readonly onClick?: () => void }) {
  return <a href={href} target={target} onClick={onClick} {...toAttributes(look)} />;
}

/** Copies a string, and says so for two seconds. */
export function CopyButton({ text, children = 'Copy', ...look }: Look & { readonly text: string }) {
  const [result, flash] = useFlash<string>();
  const onClick = async (): Promise<void> => {
    const words = (await copy(text)) ? 'Copied' : 'Couldn’t copy';
    flash(words);
    announce(words);
  };
  return (
    <Button variant="ghost" {...look} onClick={() => void onClick()}>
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

/** A few buttons, of which one is pressed. */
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

/** A hint for a shortcut, unless that's turned off. It isn't part of its button's name. */
export function Key({ children }: { children: ComponentChildren }) {
  const isSingle = typeof children === 'string' && /^[!-~]$/.test(children);
  return (
    <kbd aria-hidden="true" data-single={isSingle || undefined}>
      {children}
    </kbd>
  );
}
