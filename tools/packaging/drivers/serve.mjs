// `node serve.mjs <server module> <origin of the page>` runs the server that a page needs.
const [module, origin] = process.argv.slice(2);
const { serve } = await import(module);
const { url } = await serve({ origin });
console.log(`listening ${url}`);
