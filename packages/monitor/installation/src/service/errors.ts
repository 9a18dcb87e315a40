import { CodedError } from '@aepkit/utils';

/**
 * Why a service could not be changed.
 *
 * - `no-manager`: this user has no systemd, launchd or Task Scheduler.
 * - `foreign-file`: the file of the service exists, but aepkit did not write it.
 * - `command-failed`: a command of the service manager is missing, failed, or took over a minute.
 */
export type ServiceErrorCode = 'no-manager' | 'foreign-file' | 'command-failed';

/** Thrown if a service cannot be changed. */
export class ServiceError extends CodedError<ServiceErrorCode> {
  override readonly name = 'ServiceError';
}
