export { hasLines, hasLinesOrLosses } from './folder.js';
