// Builds the page into dist/page. With `--mode demo`, builds the demo into dist/page/demo. With
// `--ssr`, builds the export of a session for Node.
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, gzipSync } from 'node:zlib';

const BROWSERS = ['chrome125', 'firefox128', 'safari18'];
const NODE = join(import.meta.dirname, '../src/demo/node.ts');
const NO_STORAGE = join(import.meta.dirname, '../src/demo/no-storage.ts');

const EXPORT = {
  root: 'src',
  publicDir: false,
  ssr: { noExternal: true },
  build: {
    outDir: '../dist/export',
    emptyOutDir: true,
    cssMinify: true,
    // The styles keep their nesting and `light-dark()`, as in the page.
    cssTarget: BROWSERS,
    license: { fileName: 'licenses.txt' },
    rolldownOptions: { output: { entryFileNames: 'document.mjs', codeSplitting: false } },
  },
};

const PAGE = {
  root: 'src',
  // A proxy can put the page below any path.
  base: './',
  plugins: [
    { name: 'icons', writeBundle: writeIcons },
    { name: 'fonts', writeBundle: writeFontLicenses },
    { name: 'nested', writeBundle: writeNestedPage },
    { name: 'compress', writeBundle: compress },
  ],
  build: {
    outDir: '../dist/page',
    emptyOutDir: true,
    target: ['es2023', ...BROWSERS],
    license: { fileName: 'assets/licenses.txt' },
    modulePreload: false,
    rolldownOptions: {
      output: {
        // The entry doesn't need a hash, since browsers revalidate it on every load.
        entryFileNames: 'assets/main.mjs',
        // Hashes keep a page that's open during an upgrade from loading the new version's chunks.
        chunkFileNames: 'assets/[name]-[hash].mjs',
        assetFileNames: 'assets/[name]-[hash][extname]',
      },
    },
  },
};

/** The page with another entry, which runs the monitor's history routes in the browser. */
const DEMO = {
  ...PAGE,
  plugins: [
    { name: 'icons', writeBundle: writeIcons },
    { name: 'fonts', writeBundle: writeFontLicenses },
    { name: 'entry', transformIndexHtml: { order: 'pre', handler: toDemoPage } },
  ],
  resolve: { alias: [{ find: /^node:.*/, replacement: NODE }] },
  define: { 'process.platform': '"linux"' },
  build: {
    ...PAGE.build,
    outDir: '../dist/page/demo',
    reportCompressedSize: false,
    chunkSizeWarningLimit: 1000,
    rolldownOptions: {
      // A static host may let browsers cache any file, so all of them have a hash.
      output: { ...PAGE.build.rolldownOptions.output, entryFileNames: 'assets/main-[hash].mjs' },
      // Code that the demo never runs imports more from Node than the stand-in has.
      shimMissingExports: true,
      onLog: (level, log, print) => log.code === 'SHIMMED_EXPORT' || print(level, log),
      transform: {
        inject: {
          Buffer: [NODE, 'Buffer'],
          localStorage: [NO_STORAGE, 'localStorage'],
          sessionStorage: [NO_STORAGE, 'sessionStorage'],
        },
      },
    },
  },
};

export default ({ isSsrBuild, mode }) => {
  if (isSsrBuild) return EXPORT;
  return mode === 'demo' ? DEMO : PAGE;
};

function toDemoPage(html) {
  return html.replace('./main.tsx', './demo/main.tsx').replace(/<link rel="manifest".*/, '');
}

/**
 * Writes icons for the tab that show the number of waiting requests. The highest number must equal
 * `MAX_ICON` in src/app/notify.ts.
 */
function writeIcons({ dir }) {
  const icon = readFileSync('src/public/assets/icon.svg', 'utf8');
  for (let count = 1; count <= 9; count += 1) {
    const digit = `<text x="21" y="27" font-family="sans-serif" font-size="17" font-weight="700" text-anchor="middle" fill="#291a00">${count}</text>`;
    writeFileSync(
      `${dir}/assets/icon-${count}.svg`,
      icon.replace('</svg>', `<circle cx="21" cy="21" r="11" fill="#fbb829"/>${digit}</svg>`),
    );
  }
}

/** Vite only collects licenses for scripts, not fonts. */
function writeFontLicenses({ dir }) {
  const texts = ['geist', 'geist-mono'].map((font) =>
    readFileSync(`node_modules/@fontsource-variable/${font}/LICENSE`, 'utf8'),
  );
  writeFileSync(`${dir}/assets/OFL.txt`, texts.join('\n'));
}

/** Writes a copy of the page for nested URLs, such as `s/1`. */
function writeNestedPage() {
  const page = readFileSync('dist/page/index.html', 'utf8');
  writeFileSync('dist/page/nested.html', page.replace('<base href="./"', '<base href="../"'));
}

/**
 * Writes compressed copies, which the monitor sends to browsers that accept them. Their
 * extensions are values of `Content-Encoding`.
 */
function compress() {
  for (const file of globSync('dist/page/**/*.{css,html,mjs}')) {
    writeFileSync(`${file}.gzip`, gzipSync(readFileSync(file), { level: 9 }));
    writeFileSync(`${file}.br`, brotliCompressSync(readFileSync(file)));
  }
}
