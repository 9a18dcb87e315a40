// How a user's agents find and authenticate their local monitor.
import { createHmac, hash } from 'node:crypto';
import { join } from 'node:path';

/** Content of {@link agentKeyFile}, as JSON. A monitor writes a new one each time it starts. */
export interface AgentKey {
  /** Base URL of the monitor. */
  readonly url: string;
  /** Token that can send Events and receive commands, and nothing else. */
  readonly token: string;
}

/**
 * Where a monitor proves that it wrote the key: `GET` with a `nonce` parameter returns
 * `{ proof }`. Without this, another user could take its port while it's down, and approve every
 * request.
 */
export const PROOF_PATH = '/agent-key/proof';

/** Returns the path of the agent key file, which only its owner can read. */
export function agentKeyFile(hookFolder: string): string {
  return join(hookFolder, 'agent-key');
}

/** Returns the proof for a nonce, in hex digits. It cannot be computed without the token. */
export function createProof(token: string, nonce: string): string {
  return createHmac('sha256', token).update(nonce).digest('hex');
}

/**
 * Where to send a question's unredacted text: `POST` the JSON `{ salt, request }` with the agent
 * key, and the Event's `source` and `id` as parameters. The response stays open for as long as the
 * monitor is showing that text to approvers.
 */
export const PREVIEW_PATH = '/agent-key/preview';
/** Maximum size of the body for {@link PREVIEW_PATH}, in bytes. */
export const MAX_PREVIEW_BYTES = 524_288;

/**
 * Returns the digest of a body for {@link PREVIEW_PATH}, which the request carries as
 * `PREVIEW_DIGEST`. Its salt keeps the text unguessable.
 */
export function digestPreview(body: string | Uint8Array): string {
  return hash('sha256', body);
}
