// `@aepkit/binding-http/client`: one POST, and discovery. It only needs `fetch`.
export { discover } from './discover.js';
export { postEvents } from './post.js';
export { ResponseError } from '@aepkit/binding/internal';

export type { DiscoverOptions, Discovery, Endpoints } from './discover.js';
export type { PostOptions } from './post.js';
export type { AepEvent, WireEvent } from '@aepkit/envelope';
export type { RequestOptions } from '@aepkit/utils/http';
