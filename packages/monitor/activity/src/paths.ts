// Paths as agents report them, on any system. Nothing here looks at the disk.

/** A redacted path can begin with `~`. */
const ABSOLUTE = /^(?:[\\/]|~(?:[\\/]|$)|[A-Za-z]:[\\/])/;

export function isAbsolute(path: string): boolean {
  return ABSOLUTE.test(path);
}

/** Whether a path is a folder, or inside it. */
export function isWithin(path: string, folder: string): boolean {
  const parent = folder.replace(/[\\/]$/, '');
  return path.startsWith(parent) && /^[\\/]?$/.test(path.charAt(parent.length));
}

/** Returns a path that begins with the folder, unless it is absolute or the folder is unknown. */
export function resolvePath(path: string, folder: string | null): string {
  if (folder === null || isAbsolute(path)) return path;
  const separator = folder.includes('\\') ? '\\' : '/';
  const parts = folder.replace(/[\\/]$/, '').split(separator);
  for (const part of path.split(/[\\/]/)) {
    if (part === '..' && parts.length > 1) parts.pop();
    else if (part !== '.' && part !== '') parts.push(part);
  }
  return parts.join(separator);
}

/**
 * Returns a text in which the paths inside a folder are relative to it. The text can be a single
 * path, or a command.
 */
export function shortenPaths(text: string, folder: string | null): string {
  // Below the root, a relative path would only lose its first character.
  if (folder === null || folder.length < 2) return text;
  const literal = folder.replace(/[\\/]$/, '').replace(/[$()*+.?[\\\]^{|}]/g, '\\$&');
  return text.replace(new RegExp(`(?<=^|[\\s"'=(])${literal}[\\\\/](?=[^\\s"'])`, 'g'), '');
}
