import { escapePattern } from './patterns.js';

// Paths as agents report them, on any system. Nothing here looks at the disk.

/** A redacted path can begin with `~`. */
const ABSOLUTE = /^(?:[\\/]|~(?:[\\/]|$)|[A-Za-z]:[\\/])/;

export function isAbsolute(path: string): boolean {
  return ABSOLUTE.test(path);
}

/** On Windows, agents spell the same path with either slash. */
export function withSlashes(path: string): string {
  return path.replaceAll('\\', '/');
}

/** Returns whether `path` is `folder` or lies inside it. */
export function isWithin(path: string, folder: string): boolean {
  return `${withSlashes(path)}/`.startsWith(withSlashes(folder).replace(/\/?$/, '/'));
}

/** Resolves a relative path against a folder, if that is known. */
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

/** Makes paths inside `folder` relative, whether `text` is a single path or a command. */
export function shortenPaths(text: string, folder: string | null): string {
  // For the root folder, this would only strip the leading slash.
  if (folder === null || folder.length < 2) return text;
  const literal = escapePattern(folder.replace(/[\\/]$/, ''));
  return text.replace(new RegExp(`(?<=^|[\\s"'=(])${literal}[\\\\/](?=[^\\s"'])`, 'g'), '');
}
