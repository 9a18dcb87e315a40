import { format, resolveConfig } from 'prettier';

/** Formats a page that a test generates, so that it equals the formatted file in the repository. */
export async function formatMarkdown(page: string): Promise<string> {
  const config = await resolveConfig(import.meta.filename);
  return await format(page, { ...config, parser: 'markdown' });
}
