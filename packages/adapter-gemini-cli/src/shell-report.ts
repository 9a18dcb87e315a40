/** Tool that reports the end of its command only in the text for the model. */
const SHELL = 'run_shell_command';

/** Number of characters at the end of the text that are searched. A report has a few short lines. */
const REPORT_CHARS = 4096;

const FAILED = /^(?:Exit Code: -?[1-9]\d{0,9}|Signal: \S{1,32})$/;
/** Lines that can follow that one. */
const TRAILER = /^(?:Background PIDs: [\d, ]*|Process Group PGID: \d+|<\/untrusted_context>|)$/;
/** If the text starts like this, there is no report. */
const CANCELLED = /^(?:<untrusted_context>\n)?Command was (?:automatically )?cancelled /;

/**
 * Returns how the command of the shell tool ended. Only the text for the model says so, in a report after the output of the command. If the output
 * itself ends with such a line, it counts as the report.
 */
export function shellReport(tool: string, text: unknown): 'error' | 'cancelled' | undefined {
  if (tool !== SHELL || typeof text !== 'string') return undefined;
  if (CANCELLED.test(text.slice(0, 100))) return 'cancelled';
  const lastLine = text.slice(-REPORT_CHARS).split('\n').findLast((line) => !TRAILER.test(line));
  return FAILED.test(lastLine ?? '') ? 'error' : undefined;
}
