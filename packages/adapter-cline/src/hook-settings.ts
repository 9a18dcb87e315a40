interface Situation {
  readonly switches: readonly { readonly file: string; readonly settings: Readonly<Record<string, unknown>> }[];
  readonly files: readonly string[];
}

/** How Cline loads plugins. Read by `@aepkit/agents`. */
export const hookSettings = {
  title: 'Cline',
  folder: '.cline',
  folderVariable: 'CLINE_DIR',
  file: '.cline/plugins/aepkit.js',
  emptyPlugin: "{ name: 'aepkit', manifest: { capabilities: ['hooks'] }, hooks: {} }",
  switchFiles: ({ folder }: { readonly folder: string }): string[] => [`${folder}/data/settings/global-settings.json`],
  problems: ({ switches, files }: Situation): string[] =>
    switches
      .filter(({ settings: { disabledPlugins } }) => Array.isArray(disabledPlugins) && files.some((file) => disabledPlugins.includes(file)))
      .map(({ file }) => `the plugin is turned off: "disabledPlugins" in ${file}`),
} as const;
