import { createCipheriv, createDecipheriv, createECDH, hash, randomBytes } from 'node:crypto';

const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/**
 * Encrypts the messages between processes. A forwarded command can contain a password, which must
 * not reach the database's files, backups or statement log. The private key stays in memory.
 */
export class ReplicaKey {
  readonly #keyPair = createECDH('prime256v1');
  /** The public key, which doubles as the identity of this process. */
  readonly replica: string = this.#keyPair.generateKeys('base64url', 'compressed');

  seal(recipient: string, text: string): Uint8Array {
    const nonce = randomBytes(NONCE_BYTES);
    const cipher = createCipheriv(CIPHER, this.#deriveKey(recipient), nonce);
    return Buffer.concat([nonce, cipher.update(text), cipher.final(), cipher.getAuthTag()]);
  }

  /** Throws if the message was changed, or is for another process. */
  open(sender: string, sealed: Uint8Array): string {
    const nonce = sealed.subarray(0, NONCE_BYTES);
    const decipher = createDecipheriv(CIPHER, this.#deriveKey(sender), nonce, {
      authTagLength: TAG_BYTES,
    });
    decipher.setAuthTag(sealed.subarray(-TAG_BYTES));
    const text = decipher.update(sealed.subarray(NONCE_BYTES, -TAG_BYTES));
    return Buffer.concat([text, decipher.final()]).toString();
  }

  #deriveKey(replica: string): Buffer {
    return hash('sha256', this.#keyPair.computeSecret(replica, 'base64url'), 'buffer');
  }
}
