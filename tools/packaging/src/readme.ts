import { posix } from 'node:path';

/** Returns the TypeScript programs of a README: all `ts` blocks with an import. */
export function programsOf(readme: string): string[] {
  return [...readme.matchAll(/^```ts\n([\s\S]*?)^```$/gm)]
    .map(([, program = '']) => program)
    .filter((program) => /^import /m.test(program));
}

/** Returns the packages that a README says to install. */
export function installedBy(readme: string): string[] {
  const lines = [...readme.matchAll(/npm install ([^`\n#]+)/g)].map(([, names = '']) => names);
  return [
    ...new Set(
      lines.flatMap((names) => names.trim().split(/\s+/)).filter((name) => /^@?[a-z]/.test(name)),
    ),
  ];
}

/**
 * Returns a README whose relative links lead to GitHub, so that they work on the pages of the
 * registry. `folder` is its place in the repository.
 */
export function withAbsoluteLinks(
  readme: string,
  folder: string,
  repository: string,
  tag: string,
): string {
  return readme.replace(
    /```[^]*?```|`[^`\n]*`|(\]\(|\b(?:src|srcset|href)=")(?![a-z]+:|#)([^)"\s]+)/g,
    (code, start?: string, target?: string) => {
      if (start === undefined || target === undefined) return code;
      return `${start}${repository}/${/\.(?:png|svg|gif)$/.test(target) ? 'raw' : 'blob'}/${tag}/${posix.join(folder, target)}`;
    },
  );
}
