export function corsHeaders(
  origin: string | undefined,
  allowsCookies = false,
): Record<string, string> | undefined {
  if (origin === undefined) return undefined;
  return {
    'access-control-allow-origin': origin,
    ...(allowsCookies && { 'access-control-allow-credentials': 'true' }),
    'access-control-expose-headers': 'retry-after',
    vary: 'origin',
  };
}

export function preflightHeaders(origin: string, allowsCookies = false): Record<string, string> {
  return {
    ...corsHeaders(origin, allowsCookies),
    'access-control-allow-methods': 'GET, HEAD, POST',
    'access-control-allow-headers': 'authorization, content-type, content-encoding, aep-version',
    'access-control-max-age': '600',
  };
}
