/** Reports a problem on standard error, if `AEP_HOOK_DEBUG=1`. */
export function report(problem: unknown): void {
  const text = problem instanceof Error ? problem.message : String(problem);
  // The text may quote an untrusted response, so strip control characters.
  if (process.env.AEP_HOOK_DEBUG === '1') {
    process.stderr.write(`aep hook: ${text.replace(/[\p{Cc}\p{Cf}]/gu, ' ')}\n`);
  }
}
