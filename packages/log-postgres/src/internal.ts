export { checkUrl } from './database.js';
