// A view's header and tabs.
import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect } from 'preact/hooks';

/** The current view's name, for the document title. */
export const pageTitle = signal('');

export function usePageTitle(title: string): void {
  useLayoutEffect(() => {
    pageTitle.value = title;
  }, [title]);
}

interface PageHeaderProps {
  readonly title: string;
  /** Muted text beside the title. */
  readonly summary?: string | false | undefined;
  /** Right-aligned controls. */
  readonly children?: ComponentChildren;
}

export function PageHeader({ title, summary, children }: PageHeaderProps) {
  usePageTitle(title);
  return (
    <header class="page-header inline">
      <h1>{title}</h1>
      <p class="cut dim">{summary}</p>
      {children}
    </header>
  );
}

interface TabsProps<T> {
  readonly label: string;
  readonly tabs: readonly { id: T; href: string; content: ComponentChildren }[];
  readonly current: T;
}

/** On a phone, the tabs scroll sideways. */
function reveal(tab: HTMLElement | null): void {
  tab?.scrollIntoView({ block: 'nearest', inline: 'center' });
}

export function Tabs<T>({ label, tabs, current }: TabsProps<T>) {
  return (
    <nav class="page-tabs tabs" aria-label={label}>
      {tabs.map(({ id, href, content }) => (
        <a
          key={id}
          ref={id === current ? reveal : null}
          href={href}
          data-replace
          aria-current={id === current ? 'page' : undefined}
        >
          {content}
        </a>
      ))}
    </nav>
  );
}
