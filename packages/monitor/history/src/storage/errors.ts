import { LogError } from '@aepkit/hub/durable';
import { RouteError } from '@aepkit/plugin';

import { HistoryError } from '../errors.js';

/** Whether the history threw this. The code that it shares with other logs throws `LogError`. */
export function isHistoryFailure(error: unknown): error is HistoryError | LogError {
  return error instanceof HistoryError || error instanceof LogError;
}

/** Maps a history error to a response, or returns undefined for any other error. */
export function mapHistoryError(error: unknown): RouteError | undefined {
  if (!isHistoryFailure(error)) return undefined;
  if (error.code !== 'corrupt') {
    const reason = error.advice === undefined ? '' : `: ${error.advice}`;
    return new RouteError(503, 'unavailable', `the history cannot be used${reason}`, {
      headers: { 'retry-after': '1' },
    });
  }
  const message =
    'the history is damaged. Stop the monitor. Then save what is readable with `aep history repair`, or restore a backup with `aep history restore`';
  return new RouteError(503, 'unavailable', message, { members: { code: error.code } });
}
