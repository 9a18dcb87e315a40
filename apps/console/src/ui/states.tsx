// What a view shows in place of its content, and the bars above it.
import type { ComponentChildren } from 'preact';
import { useErrorBoundary } from 'preact/hooks';

import type { Loaded } from '../data/load.js';
import { errorText } from '../data/source.js';
import { Button } from './button.js';
import { classes } from './format.js';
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

/** Still placeholders, which appear after 300 ms. */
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
  readonly reload: () => unknown;
}

/** Says what failed and why. Without an error, it renders nothing. */
export function Failure({ what, error, reload }: FailureProps) {
  if (error === undefined) return null;
  const retry = <Button onClick={() => void reload()}>Try again</Button>;
  return (
    <div role="alert">
      <Empty title={`Couldn’t load ${what}`} action={retry}>
        {errorText(error)}
      </Empty>
    </div>
  );
}

/** Keeps an error in rendering its children from freezing the rest of the page. */
export function Boundary({ what, children }: { what: string; children: ComponentChildren }) {
  const [error, reset] = useErrorBoundary((thrown) => reportError(thrown)) as [
    error: unknown,
    reset: () => void,
  ];
  return error === undefined ? (
    <>{children}</>
  ) : (
    <Failure what={what} error={error} reload={reset} />
  );
}

interface AwaitProps<T> {
  readonly what: string;
  readonly loaded: Loaded<T>;
  readonly children: (data: T) => ComponentChildren;
}

/** Renders loaded data, or else its placeholder or error. If a refresh fails, the data stays. */
export function Await<T>({ what, loaded, children }: AwaitProps<T>) {
  const { data, error, isStale } = loaded;
  if (error !== undefined && isStale) return <Failure what={what} {...loaded} />;
  return data === undefined ? <Loading /> : <>{children(data)}</>;
}

interface BannerProps {
  readonly icon: string;
  /** `group` is for a bar that changes too often to be read out. Default: `status`. */
  readonly role?: 'status' | 'alert' | 'group';
  /** Blue, for work in progress. */
  readonly isActive?: boolean;
  readonly action?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** A bar across the view. */
export function Banner({ icon, role = 'status', isActive, action, children }: BannerProps) {
  return (
    <div class={classes('banner', isActive && 'active')} role={role}>
      <Icon svg={icon} />
      <div>{children}</div>
      {action}
    </div>
  );
}
