import { isObject } from '@aepkit/utils';

const POSITION = '{ session, epoch, seq }, where seq and the optional epoch are integers';

export function checkPosition(position: unknown): void {
  const { session, epoch, seq } = isObject(position) ? position : {};
  if (typeof session === 'string' && Number.isInteger(epoch ?? 0) && Number.isInteger(seq)) return;
  throw new TypeError(`a position must be ${POSITION}`);
}

export function checkFollowFrom(from: unknown): void {
  if (from === 'all' || Array.isArray(from)) return;
  throw new TypeError(`from must be 'all', undefined, or a list of ${POSITION}`);
}

export function checkReplayRange(from: unknown, upTo: unknown): void {
  const { type, positions, offset } = isObject(from) ? from : {};
  if (type === 'positions' && Array.isArray(positions)) positions.forEach(checkPosition);
  else if (type !== 'all' && !(type === 'offset' && Number.isInteger(offset))) {
    throw new TypeError(
      "from must be { type: 'all' }, { type: 'positions', positions } or { type: 'offset', offset }",
    );
  }
  if (typeof upTo !== 'number') {
    throw new TypeError('upTo must be an offset, such as buffer.offset');
  }
}
