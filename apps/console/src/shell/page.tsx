// The top of a view.
import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect } from 'preact/hooks';

/** The name of the open view, for the browser's tab. */
export const pageTitle = signal('');

export function usePageTitle(title: string): void {
  useLayoutEffect(() => {
    pageTitle.value = title;
  }, [title]);
}

interface PageHeaderProps {
  readonly title: string;
  /** A few quiet words beside the title. */
  readonly summary?: string | false | undefined;
  /** Controls at the far end. */
  readonly children?: ComponentChildren;
}

export function PageHeader({ title, summary, children }: PageHeaderProps) {
  usePageTitle(title);
  return (
    <header class="page-header">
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

/** Links between the parts of a view, below its header. */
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
