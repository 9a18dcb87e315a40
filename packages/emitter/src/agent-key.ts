// Entry `@aepkit/emitter/agent-key`: how a collector and the agents of its user find each other.
import { createHmac, hash } from 'node:crypto';
import { join } from 'node:path';

/** Content of {@link agentKeyFile}, as JSON. A collector writes a new one each time it starts. */
export interface AgentKey {
  /** Base URL of the collector. */
  readonly url: string;
  /** Token that can send Events and receive commands, and nothing else. */
  readonly token: string;
}

/**
 * Path at which a collector proves that it has written a key: `GET` with the parameter `nonce`
 * returns `{ proof }`. Otherwise, another user could listen on its port while it's down, and allow
 * everything.
 */
export const PROOF_PATH = '/agent-key/proof';

/** Returns the file of the agent key in a hook folder. Only its owner can read it. */
export function agentKeyFile(hookFolder: string): string {
  return join(hookFolder, 'agent-key');
}

/** Returns the proof for a nonce, in hex digits. It cannot be computed without the token. */
export function createProof(token: string, nonce: string): string {
  return createHmac('sha256', token).update(nonce).digest('hex');
}

/**
 * Path at which a collector takes the real text of a redacted question: `POST` with the agent key,
 * the parameters `source` and `id` of its Event, and the JSON `{ salt, request }`. The response
 * stays open for as long as the collector shows that text to people who may decide.
 */
export const PREVIEW_PATH = '/agent-key/preview';
/** Maximum size of the body for {@link PREVIEW_PATH}, in bytes. */
export const MAX_PREVIEW_BYTES = 524_288;
/** Member of `attention.requested` with the {@link digestPreview} of its real text. */
export const PREVIEW_DIGEST = 'aepkit.preview';

/** Returns the digest of a body for {@link PREVIEW_PATH}. Its salt keeps the text unguessable. */
export function digestPreview(body: string | Uint8Array): string {
  return hash('sha256', body);
}
