/** Reports a problem on standard error, if `AEP_HOOK_DEBUG=1`. */
export function report(problem: unknown): void {
  const text = problem instanceof Error ? problem.message : String(problem);
  // The text can contain the response of any server, which must not control the terminal.
  if (process.env.AEP_HOOK_DEBUG === '1') {
    process.stderr.write(`aep hook: ${text.replace(/[\p{Cc}\p{Cf}]/gu, ' ')}\n`);
  }
}
