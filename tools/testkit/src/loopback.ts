/**
 * The `env` for `app.request` of Hono. It says that the caller is on this machine, as Deno does.
 */
export const FROM_LOOPBACK = { remoteAddr: { hostname: '127.0.0.1' } };
