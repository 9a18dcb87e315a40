// Component tests render one part of the page in a simulated DOM, with a fake API and a fake clock.
// They check what a click sends. Anything that depends on layout or focus belongs in a browser.
import type { Routes } from '@aepkit/model/api';
import { ApiError } from '@aepkit/model/api/client';
import { signal } from '@preact/signals';
import { fireEvent, screen } from '@testing-library/dom';
import { type ComponentType, h, render } from 'preact';
import { act } from 'preact/test-utils';
import { test, vi } from 'vitest';

import * as live from '../../../src/data/live.js';
import { setSource, type Source } from '../../../src/data/source.js';
import { isPhone } from '../../../src/lib/hooks.js';
import { settingStates } from '../../../src/views/settings/values.js';
import { buildAgent, NOW } from './builders.js';

type Route = keyof Routes;

export const isPaired = signal(true);

/** Stands in for the API. A read without a response stays in flight, and a write succeeds. */
export class FakeMonitor {
  /** Every request so far that wasn't a GET, with its input. */
  readonly writes: [route: string, input: unknown][] = [];
  readonly #responses = new Map<string, unknown>();

  /** Sets the response of a route: a value, a promise, or a function of the input. */
  respond(route: Route, response: unknown): void {
    this.#responses.set(route, response);
  }

  /** Makes a route fail with this message. */
  refuse(route: Route, message: string): void {
    this.respond(route, () => Promise.reject(new ApiError('refused', message, { status: 409 })));
  }

  readonly call = (route: string, input?: unknown): Promise<unknown> => {
    const isRead = route.startsWith('GET ');
    if (!isRead) this.writes.push([route, input]);
    const response = this.#responses.get(route) ?? (isRead ? new Promise(() => undefined) : {});
    const respond = typeof response === 'function' ? response : () => response;
    return Promise.resolve((respond as (input: unknown) => unknown)(input));
  };
}

/** A test of a page that is connected, has a key, and knows Claude Code. */
export const it = test.extend<{ monitor: FakeMonitor }>({
  monitor: [
    // eslint-disable-next-line no-empty-pattern -- vitest reads a fixture's dependencies from it
    async ({}, use) => {
      vi.useFakeTimers({ now: NOW });
      isPaired.value = true;
      isPhone.value = false;
      live.now.value = NOW;
      live.connection.value = { live: true, since: NOW };
      live.agents.value = new Map([['claude-code', buildAgent()]]);
      live.sessions.value = new Map();
      for (const list of [live.openRequests, live.sentRequests, live.settledRequests]) {
        list.value = [];
      }
      settingStates.value = {};

      const monitor = new FakeMonitor();
      setSource({
        call: monitor.call as Source['call'],
        send: () => new Promise(() => undefined),
        isPaired: () => isPaired.value,
        name: () => 'test',
        isOutdated: () => Promise.resolve(false),
      });
      await use(monitor);

      await act(() => render(null, document.body));
      vi.useRealTimers().restoreAllMocks().unstubAllGlobals();
    },
    { auto: true },
  ],
});

/** Advances the clock, and lets responses, renders and effects run until nothing changes. */
export async function settle(ms = 0): Promise<void> {
  await vi.advanceTimersByTimeAsync(ms);
  let before;
  do {
    before = document.body.innerHTML;
    await vi.dynamicImportSettled();
    // Preact runs effects after the next frame.
    await vi.advanceTimersByTimeAsync(FRAME_MS);
  } while (document.body.innerHTML !== before);
}

const FRAME_MS = 50;

/** Renders a component, or updates the one that is already there. */
export async function show<Props>(
  component: ComponentType<Props>,
  props: NoInfer<Props>,
): Promise<void> {
  render(h(component, props as Props & object), document.body);
  await settle();
}

export function button(name: string | RegExp): HTMLButtonElement {
  return screen.getByRole('button', { name });
}

/** Returns the labels of the buttons that aren't disabled. */
export function enabledButtons(role = 'button'): string[] {
  return screen
    .queryAllByRole(role)
    .filter((each) => each.closest('[disabled]') === null)
    .map(
      (each) =>
        each.textContent.replace(/(?:Ctrl|⌘) ↵$/, '') || (each.getAttribute('aria-label') ?? ''),
    );
}

/** Clicks an element or the button with this name. `detail` is 2 for the rest of a double click. */
export async function click(target: string | RegExp | Element, detail = 1): Promise<void> {
  fireEvent.click(target instanceof Element ? target : button(target), { detail });
  await settle();
}

/** Chooses an item in the menu that the button "More actions" opens. */
export async function choose(name: string | RegExp): Promise<void> {
  await click(/^More actions/);
  await click(screen.getByRole('menuitem', { name }));
}

/** Replaces the text of the field with this label. */
export async function type(label: string | RegExp, value: string): Promise<void> {
  fireEvent.input(screen.getByRole('textbox', { name: label }), { target: { value } });
  await settle();
}

/** Returns the error that the page shows, if any. */
export function alertText(): string | undefined {
  return screen.queryByRole('alert')?.textContent;
}

export function pageText(): string {
  return document.body.textContent;
}

export async function disconnect(): Promise<void> {
  live.connection.value = { live: false, since: NOW, hasFailed: true };
  await settle();
}
