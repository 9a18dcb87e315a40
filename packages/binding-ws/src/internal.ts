export { upgradeListener } from './attach.js';
