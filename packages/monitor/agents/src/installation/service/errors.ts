import { CodedError } from '@aepkit/utils';

/**
 * Why the service couldn't be changed.
 *
 * - `no-manager`: systemd, launchd or Task Scheduler isn't available to this user.
 * - `foreign-file`: the service file exists, but aepkit didn't write it.
 * - `command-failed`: a service manager command is missing, failed, or took over a minute.
 */
export type ServiceErrorCode = 'no-manager' | 'foreign-file' | 'command-failed';

/** Thrown if a service cannot be changed. */
export class ServiceError extends CodedError<ServiceErrorCode> {
  override readonly name = 'ServiceError';
}
