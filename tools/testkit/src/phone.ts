// Stand-ins for what lies between a monitor and a phone: Tailscale, and a push service.
import {
  createDecipheriv,
  createECDH,
  createPublicKey,
  type ECDH,
  hkdfSync,
  randomBytes,
  verify,
} from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';

/** Name of this machine in the tailnet of {@link fakeTailscale}. */
export const TAILNET_HOST = 'laptop.tail1234.ts.net';

/** It needs no other program, so its folder can be the whole PATH. */
const TAILSCALE = `#!/bin/sh
cd "\${0%/*}"
show() { read -r line < "$1"; echo "$line"; }
case "$*" in
  version) echo 1.90.0 ;;
  'status --json --peers=false') show status.json ;;
  'serve status --json') show serve.json ;;
  'serve --bg --https='*)
    if [ -e denied ]; then echo 'sending serve config: Access denied: serve config denied' >&2; exit 1; fi
    port=\${3#--https=}
    printf '{"TCP":{"%s":{"HTTPS":true}},"Web":{"${TAILNET_HOST}:%s":{"Handlers":{"/":{"Proxy":"%s"}}}}}\\n' "$port" "$port" "$4" > serve.json ;;
  'serve --https='*' --set-path=/ off') echo '{}' > serve.json ;;
  *) echo "unknown: $*" >&2; exit 2 ;;
esac
`;

/** The state of a stand-in for Tailscale. */
export interface FakeTailscale {
  /** Replaces the output of `status` or of `serve status`. `denied` makes `serve` fail. */
  set(name: 'status.json' | 'serve.json' | 'denied', content: object): void;
  /** Returns the address to which a port of {@link TAILNET_HOST} leads. */
  findTarget(port?: number): string | undefined;
}

/** Writes a command `tailscale` into a folder. It is connected, and serves nothing yet. */
export function fakeTailscale(folder: string): FakeTailscale {
  const set: FakeTailscale['set'] = (name, content) =>
    writeFileSync(join(folder, name), `${JSON.stringify(content)}\n`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'tailscale'), TAILSCALE, { mode: 0o755 });
  set('serve.json', {});
  set('status.json', {
    BackendState: 'Running',
    Self: { DNSName: `${TAILNET_HOST}.` },
    CertDomains: [TAILNET_HOST],
  });
  return {
    set,
    findTarget(port = 443) {
      const { Web } = JSON.parse(readFileSync(join(folder, 'serve.json'), 'utf8')) as {
        Web?: Record<string, { Handlers: Record<string, { Proxy: string }> }>;
      };
      return Web?.[`${TAILNET_HOST}:${port}`]?.Handlers['/']?.Proxy;
    },
  };
}

/** A push that was accepted. */
export interface Push {
  /** The decrypted payload. */
  readonly text: string;
  readonly headers: IncomingHttpHeaders;
  /** Public key of the sender, in base64url. Its signature was checked. */
  readonly sender: string;
}

/** A push service with one subscription. `using` closes it. */
export interface PushService extends Disposable {
  readonly origin: string;
  /** As `toJSON` of a subscription in a browser. */
  readonly subscription: { endpoint: string; keys: { p256dh: string; auth: string } };
  readonly pushes: Push[];
  /** Status of the response to a valid push. */
  status: number;
}

/** Starts a push service on loopback. It also has the private key of the browser, and decrypts. */
export async function startPushService(): Promise<PushService> {
  const browser = createECDH('prime256v1');
  const p256dh = browser.generateKeys('base64url');
  const auth = randomBytes(16);
  const server = createServer((request, response) => {
    const { headers } = request;
    buffer(request)
      .then((body) => {
        const sender = verifySender(headers.authorization ?? '', origin);
        service.pushes.push({ text: decrypt(body, browser, auth), headers, sender });
        response.writeHead(service.status).end();
      })
      .catch(() => response.writeHead(400).end());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const service: PushService = {
    origin,
    subscription: {
      endpoint: `${origin}/send/1`,
      keys: { p256dh, auth: auth.toString('base64url') },
    },
    pushes: [],
    status: 201,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
  return service;
}

/** Returns the key of a sender. Throws unless its token is valid here (RFC 8292). */
function verifySender(authorization: string, origin: string): string {
  const [, head = '', claims = '', signature = '', sender = ''] =
    /^vapid t=([\w-]+)\.([\w-]+)\.([\w-]+), ?k=([\w-]+)$/.exec(authorization) ?? [];
  const point = Buffer.from(sender, 'base64url');
  const [x, y] = [point.toString('base64url', 1, 33), point.toString('base64url', 33)];
  const key = createPublicKey({ format: 'jwk', key: { kty: 'EC', crv: 'P-256', x, y } });
  const isSigned = verify(
    'sha256',
    Buffer.from(`${head}.${claims}`),
    { key, dsaEncoding: 'ieee-p1363' },
    Buffer.from(signature, 'base64url'),
  );
  const { aud } = JSON.parse(Buffer.from(claims, 'base64url').toString()) as { aud: string };
  if (!isSigned || aud !== origin) throw new Error('the token is not valid');
  return sender;
}

/** Decrypts one record (RFC 8188 §2.1, RFC 8291 §3.4), without the library that encrypts it. */
function decrypt(body: Buffer, browser: ECDH, auth: Buffer): string {
  const derive = (secret: Buffer, salt: Buffer, info: Buffer | string, bytes: number): Buffer =>
    Buffer.from(hkdfSync('sha256', secret, salt, info, bytes));
  const [salt, senderKey, record] = [
    body.subarray(0, 16),
    body.subarray(21, 86),
    body.subarray(86),
  ];
  const info = Buffer.concat([Buffer.from('WebPush: info\0'), browser.getPublicKey(), senderKey]);
  const secret = derive(browser.computeSecret(senderKey), auth, info, 32);
  const key = derive(secret, salt, 'Content-Encoding: aes128gcm\0', 16);
  const nonce = derive(secret, salt, 'Content-Encoding: nonce\0', 12);

  const decipher = createDecipheriv('aes-128-gcm', key, nonce).setAuthTag(record.subarray(-16));
  const padded = Buffer.concat([decipher.update(record.subarray(0, -16)), decipher.final()]);
  // The byte 2 ends the last record.
  return padded.subarray(0, padded.lastIndexOf(2)).toString();
}
