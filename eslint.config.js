export { config as default } from './tools/eslint-config/src/index.mjs';
