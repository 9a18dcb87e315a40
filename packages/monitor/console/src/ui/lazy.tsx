import { signal } from '@preact/signals';
import type { ComponentType } from 'preact';
import { useLayoutEffect } from 'preact/hooks';

import { Failure } from './states.js';

/** Returns a component that loads its code and styles on first render, behind `Placeholder`. */
export function lazy<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
  Placeholder: ComponentType = () => null,
): ComponentType<Props> {
  const state = signal<{ Component?: ComponentType<Props>; error?: unknown }>({});
  const start = async (): Promise<void> => {
    try {
      state.value = { Component: state.peek().Component ?? (await load()) };
    } catch (error) {
      state.value = { error };
    }
  };

  return function Lazy(props) {
    const { Component, error } = state.value;
    useLayoutEffect(() => void start(), []);
    if (Component !== undefined) return <Component {...props} />;
    if (error === undefined) return <Placeholder />;
    // Retry by reloading, since browsers cache failed imports and an upgrade renames the chunks.
    return <Failure what="this part of the page" error={error} reload={() => location.reload()} />;
  };
}
