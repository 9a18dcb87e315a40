/** Returns the TypeScript programs of a README: all `ts` blocks with an import. */
export function findPrograms(readme: string): string[] {
  const blocks = readme.match(/(?<=^```ts\n)[^]*?(?=^```$)/gm) ?? [];
  return blocks.filter((block) => /^import /m.test(block));
}
