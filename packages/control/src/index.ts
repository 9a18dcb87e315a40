export { createRouter } from './router.js';

export type { Claims, PolicyRequest, RejectedCommand, Router, RouterOptions } from './router.js';
