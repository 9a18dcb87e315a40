import { LogError } from '@aepkit/hub/durable';
import { RouteError } from '@aepkit/plugin';

/** Maps a history error to a response, or returns undefined for any other error. */
export function mapHistoryError(error: unknown): RouteError | undefined {
  if (!(error instanceof LogError)) return undefined;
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
