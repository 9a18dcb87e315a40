// For Nuxt: save this as server/plugins/aep.js.
/* global defineNitroPlugin, getAep */
export default defineNitroPlugin((nitro) => {
  const started = getAep();
  nitro.hooks.hook('close', async () => (await started).aep.close());
});
