export { createSecretRemover, type SecretRemover } from './secret-remover.js';
