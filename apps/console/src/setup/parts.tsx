import type { ComponentChildren, VNode } from 'preact';

import { CopyButton } from '../controls.js';

/** One step of set-up. */
export function Step({ title, text, children }: { readonly title: string; readonly text: string; readonly children: ComponentChildren }): VNode {
  return (
    <section class="step stack">
      <header class="list"><h2>{title}</h2><p class="note">{text}</p></header>
      <div class="stack" role="group" aria-label={title}>{children}</div>
    </section>
  );
}

/** A command to copy. */
export function Command({ text, children }: { readonly text: string; readonly children: ComponentChildren }): VNode {
  return <p class="wrap"><span class="quiet">{children}</span><code>{text}</code><CopyButton text={text} look="btn small" /></p>;
}

interface OptionProps {
  /** Name of a group of radio buttons. Without it, the option is a checkbox. */
  readonly group?: string;
  readonly title: string;
  readonly hint: string;
  readonly checked: boolean;
  readonly onChange: () => void;
  readonly children?: ComponentChildren;
}

/** Something to choose in a step. */
export function Option({ group, title, hint, checked, onChange, children }: OptionProps): VNode {
  return (
    <label class="box wrap">
      <input type={group === undefined ? 'checkbox' : 'radio'} name={group} checked={checked} onChange={onChange} />
      <span class="words wrap apart"><b>{title}</b><span class="note">{hint}</span></span>
      {children}
    </label>
  );
}
