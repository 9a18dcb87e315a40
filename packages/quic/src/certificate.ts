// TLS needs the key wrapped in a certificate, which Node.js can't create. Peers only read the key,
// so a fixed template is enough.
import { createPublicKey, type KeyObject, sign, X509Certificate } from 'node:crypto';

import { QuicError } from './errors.js';

// ASN.1 tags.
const INTEGER = 0x02;
const BIT_STRING = 0x03;
const OBJECT_IDENTIFIER = 0x06;
const UTF8_STRING = 0x0c;
const UTC_TIME = 0x17;
const GENERALIZED_TIME = 0x18;
const SEQUENCE = 0x30;
const SET = 0x31;
const VERSION = 0xa0;

const COMMON_NAME = '550403';
/** Signature algorithms, by curve or key type. */
const SIGNATURES: Partial<Record<string, { hash: string | undefined; oid: string }>> = {
  prime256v1: { hash: 'sha256', oid: '2a8648ce3d040302' },
  ed25519: { hash: undefined, oid: '2b6570' },
};

/** Encodes an ASN.1 value: tag, length and content. */
function der(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  return Buffer.concat([Buffer.of(tag, ...encodeLength(content.length)), content]);
}

function encodeLength(length: number): number[] {
  if (length < 0x80) return [length];
  return length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
}

const oid = (hex: string): Buffer => der(OBJECT_IDENTIFIER, Buffer.from(hex, 'hex'));

/** Creates a self-signed X.509 v3 certificate that never expires (RFC 5280 §4.1). */
export function selfSign(privateKey: KeyObject): X509Certificate {
  const keyType = privateKey.asymmetricKeyDetails?.namedCurve ?? privateKey.asymmetricKeyType;
  const signature = SIGNATURES[keyType ?? ''];
  if (signature === undefined) {
    throw new QuicError(
      'invalid-identity',
      'a key without a certificate must be P-256 or Ed25519. Add its certificate, or create a new key',
    );
  }
  const algorithm = der(SEQUENCE, oid(signature.oid));
  const commonName = der(SEQUENCE, oid(COMMON_NAME), der(UTF8_STRING, Buffer.from('aepkit')));
  const name = der(SEQUENCE, der(SET, commonName));
  const validity = der(
    SEQUENCE,
    der(UTC_TIME, Buffer.from('700101000000Z')),
    der(GENERALIZED_TIME, Buffer.from('99991231235959Z')),
  );
  const version = der(VERSION, der(INTEGER, Buffer.of(2)));
  const serialNumber = der(INTEGER, Buffer.of(1));
  const publicKey = createPublicKey(privateKey).export({ type: 'spki', format: 'der' });
  const signed = der(SEQUENCE, version, serialNumber, algorithm, name, validity, name, publicKey);
  // A bit string starts with its number of unused bits.
  const bits = der(BIT_STRING, Buffer.of(0), sign(signature.hash, signed, privateKey));
  return new X509Certificate(der(SEQUENCE, signed, algorithm, bits));
}
