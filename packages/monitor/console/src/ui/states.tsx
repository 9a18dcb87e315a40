// Empty, loading and error states, and banners.
import type { ComponentChildren } from 'preact';
import { useErrorBoundary } from 'preact/hooks';

import type { Loaded } from '../data/load.js';
import { errorText } from '../data/source.js';
import { classes } from '../lib/utils.js';
import { Button } from './button.js';
import { Icon } from './icon.js';

interface EmptyProps {
  readonly title: string;
  readonly action?: ComponentChildren;
  readonly children?: ComponentChildren;
}

export function Empty({ title, action, children }: EmptyProps) {
  return (
    <div class="empty">
      <h2>{title}</h2>
      {children !== undefined && <p>{children}</p>}
      {action}
    </div>
  );
}

/** A static skeleton that appears after 300 ms. */
export function Loading() {
  return (
    <div class="loading" role="progressbar" aria-label="Loading">
      {Array.from({ length: 6 }, (_, index) => (
        <i key={index} />
      ))}
    </div>
  );
}

interface FailureProps {
  /** Completes "Couldn't load …". */
  readonly what: string;
  readonly error?: unknown;
  /** Replaces the message that's derived from `error`. */
  readonly message?: string;
  readonly reload: () => unknown;
}

/** Shows a load error with a retry button, or nothing if there's no error. */
export function Failure({ what, error, message, reload }: FailureProps) {
  if (error === undefined) return null;
  const retry = <Button onClick={() => void reload()}>Try again</Button>;
  return (
    <div role="alert">
      <Empty title={`Couldn’t load ${what}`} action={retry}>
        {message ?? errorText(error)}
      </Empty>
    </div>
  );
}

/** An error boundary, which keeps a render error from freezing the rest of the page. */
export function Boundary({ what, children }: { what: string; children: ComponentChildren }) {
  const [error, reset] = useErrorBoundary((thrown) => reportError(thrown)) as [
    error: unknown,
    reset: () => void,
  ];
  if (error === undefined) return <>{children}</>;
  const message = 'Something went wrong while displaying it. The browser console has the details.';
  return <Failure what={what} error={error} message={message} reload={reset} />;
}

interface AwaitProps<T> {
  readonly what: string;
  readonly loaded: Loaded<T>;
  readonly children: (data: T) => ComponentChildren;
}

/** Renders the data, a skeleton or an error. Existing data stays visible if a refresh fails. */
export function Await<T>({ what, loaded, children }: AwaitProps<T>) {
  const { data, error, isStale } = loaded;
  if (error !== undefined && isStale) return <Failure what={what} {...loaded} />;
  return data === undefined ? <Loading /> : <>{children(data)}</>;
}

interface BannerProps {
  readonly icon: string;
  /**
   * Use `group` for a banner that changes too often to be announced.
   *
   * @defaultValue 'status'
   */
  readonly role?: 'status' | 'alert' | 'group';
  /** Tints the banner blue to indicate work in progress. */
  readonly isActive?: boolean;
  readonly action?: ComponentChildren;
  readonly children: ComponentChildren;
}

export function Banner({ icon, role = 'status', isActive, action, children }: BannerProps) {
  return (
    <div class={classes('banner', isActive && 'active')} role={role}>
      <Icon svg={icon} />
      <div>{children}</div>
      {action}
    </div>
  );
}

export function BannerAction({ label, onClick }: { label: string; onClick: () => void }) {
  return (
    <Button variant="ghost" onClick={onClick}>
      {label}
    </Button>
  );
}
