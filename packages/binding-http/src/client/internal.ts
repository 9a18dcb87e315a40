export { postLines } from './post.js';
