export { streamEvents } from './stream.js';
export { RouteError } from '@aepkit/binding';

export type { StreamOptions } from './stream.js';
export type { Source, SourceItem, SourceQuery } from '@aepkit/binding';
export type { StreamItem } from '@aepkit/envelope';
