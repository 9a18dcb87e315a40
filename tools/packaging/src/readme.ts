/** Returns the TypeScript programs of a README: all `ts` blocks with an import. */
export function findPrograms(readme: string): string[] {
  const blocks = readme.match(/(?<=^```ts\n)[^]*?(?=^```$)/gm) ?? [];
  return blocks.filter((block) => /^import /m.test(block));
}

/** Returns the packages that a README says to install. */
export function findInstalledNames(readme: string): string[] {
  const lines = readme.match(/(?<=npm install )[^`\n#]+/g) ?? [];
  const words = lines.flatMap((line) => line.trim().split(/\s+/));
  const packed = readme.match(/(?<=run pack:kit(?: [\w-]+)* )[\w-]+/g) ?? [];
  const names = [...packed.map((name) => `@aepkit/${name}`), ...words];
  return [...new Set(names.filter((word) => /^@?[a-z]/.test(word)))];
}
