/** Returns whether the text was copied. The clipboard is only available in secure contexts. */
export async function copy(text: string | Promise<string>): Promise<boolean> {
  if (!isSecureContext) return false;
  try {
    // Safari only allows writing during the click, so pass the promise instead of awaiting it.
    await navigator.clipboard.write([new ClipboardItem({ 'text/plain': text })]);
    return true;
  } catch {
    return false;
  }
}
