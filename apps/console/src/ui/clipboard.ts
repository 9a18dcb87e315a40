/** Returns whether it worked. Only local and encrypted pages get the clipboard. */
export async function copy(text: string | Promise<string>): Promise<boolean> {
  if (!isSecureContext) return false;
  try {
    // Safari allows this only during the click, so it gets the text as a promise.
    await navigator.clipboard.write([new ClipboardItem({ 'text/plain': text })]);
    return true;
  } catch {
    return false;
  }
}

/** Offers a string as a file to save. */
export function download(name: string, type: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  URL.revokeObjectURL(href);
}
