export { acceptsRespond, isSameRequest, requestKey, RESPOND } from './open-requests.js';
