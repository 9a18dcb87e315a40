export { isFingerprint } from './identity.js';
