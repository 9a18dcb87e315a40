// The seam between the views and their data. Everything that the page reads or sends goes through
// `api`, so a recording or a test double can stand in for the monitor.
import type { Routes } from '@aepkit/model/api';
import { ApiError, type Client } from '@aepkit/model/api/client';
import { CodedError } from '@aepkit/utils';
import { signal } from '@preact/signals';

import { sentence } from '../lib/format.js';
import { aep } from './aep-command.js';

type Api = Client<Routes, Response>;

/** Where the page gets its data. */
export interface Source extends Api {
  /** Whether this browser may read text and answer agents. Can be backed by a signal. */
  readonly isPaired: () => boolean;
  /** Tabs whose sources have the same name see the same data, so they share one stream. */
  readonly name: () => string;
  /** Whether the server has a newer version of the page than the one that's running. */
  readonly isOutdated: () => Promise<boolean>;
}

/** An Event's payload. Any field may be missing or have an unexpected type. */
export type Payload = Readonly<Record<string, unknown>>;

const current = signal<Source>();

/** Connects the page to its data. Call it before the first render. */
export function setSource(source: Source): void {
  current.value = source;
}

export function getSource(): Source {
  if (current.value === undefined) throw new Error('call setSource() before using the API');
  return current.value;
}

/** The API of the current source. */
export const api: Api = {
  call: (name, ...rest) => getSource().call(name, ...rest),
  send: (name, ...rest) => getSource().send(name, ...rest),
};

export function isPaired(): boolean {
  return getSource().isPaired();
}

/** Returns the error if it's an HTTP error response, as opposed to a network failure. */
export function asErrorResponse(error: unknown): ApiError | undefined {
  return error instanceof ApiError && error.status !== undefined ? error : undefined;
}

/** Returns a user-facing message for an error. */
export function errorText(error: unknown): string {
  // The page's own errors already have user-facing messages.
  if (error instanceof CodedError && !(error instanceof ApiError)) return sentence(error.message);
  const response = asErrorResponse(error);
  if (response === undefined) return 'aepkit isn’t responding. Check that it’s running.';

  const advice = response.code === 'invalid-response' ? `. Run ${aep.value} doctor to see why` : '';
  return sentence(response.message + advice);
}
