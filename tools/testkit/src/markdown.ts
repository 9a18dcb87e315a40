import { format, resolveConfig } from 'prettier';

/** Formats a page that a test generates, so that it equals the formatted file in the repository. */
export async function formatMarkdown(page: string): Promise<string> {
  const config = await resolveConfig(import.meta.filename);
  return await format(page, { ...config, parser: 'markdown' });
}

/** Returns the packages that a page says to install, whether from a clone or from the registry. */
export function findInstalledNames(page: string): string[] {
  const lines = page.match(/(?<=npm install )[^`\n#]+/g) ?? [];
  const words = lines.flatMap((line) => line.trim().split(/\s+/));
  const packed = page.match(/(?<=run pack:kit(?: [\w-]+)* )[\w-]+/g) ?? [];
  const names = [...packed.map((name) => `@aepkit/${name}`), ...words];
  return [...new Set(names.filter((word) => /^@?[a-z]/.test(word)))];
}
