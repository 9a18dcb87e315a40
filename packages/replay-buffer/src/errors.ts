import { CodedError } from '@aepkit/utils';

/**
 * Thrown when eviction overtakes a running replay, or a follower falls too far behind (AEP-0003
 * §5). Disconnect the consumer as too slow. If Events are gone, it gets a gap marker on resume.
 */
export class ReplayEvictedError extends CodedError<'replay-evicted'> {
  override readonly name: string = 'ReplayEvictedError';

  constructor(reason = 'the next Event of this replay has been evicted') {
    super('replay-evicted', `${reason}. Resume from the last position that you received`);
  }
}
