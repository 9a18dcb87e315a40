export { acceptsRespond, isSameRequest, RESPOND } from './open-requests.js';
