import { useRef, useState } from 'preact/hooks';

import { errorText } from '../data/source.js';

/**
 * Tracks an async user action. `run` starts it unless one is already in flight, and `alert` renders
 * its error, if any.
 */
export function useAction() {
  const [state, setState] = useState<{ isBusy: boolean; error?: string }>({ isBusy: false });
  // Use a ref, since a second click can arrive before the next render.
  const isRunning = useRef(false);

  const run = (work: () => Promise<unknown>): void => {
    if (isRunning.current) return;
    isRunning.current = true;
    setState({ isBusy: true });
    void work()
      .then(
        () => setState({ isBusy: false }),
        (error: unknown) => setState({ isBusy: false, error: errorText(error) }),
      )
      .finally(() => {
        isRunning.current = false;
      });
  };

  const alert = state.error !== undefined && (
    <p class="alert bad" role="alert">
      {state.error}
    </p>
  );
  return { run, isBusy: state.isBusy, alert };
}

/** Returns an `onSubmit` handler that prevents navigation and passes on the form's values. */
export function withValues(submit: (values: FormData) => void): (event: SubmitEvent) => void {
  return (event) => {
    event.preventDefault();
    submit(new FormData(event.currentTarget as HTMLFormElement));
  };
}

/** A ref callback that focuses an input on mount and selects its text. */
export function focusOnMount(input: HTMLInputElement | null): void {
  input?.focus();
  input?.select();
}
