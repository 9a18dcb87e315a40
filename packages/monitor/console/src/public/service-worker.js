// Shows Web Push notifications. There's no fetch handler or cache, so the page always comes from
// the monitor.
const { registration, clients } = globalThis;

globalThis.addEventListener('install', () => globalThis.skipWaiting());

// Another app on this origin may have left a worker behind, so reload any pages that it served.
globalThis.addEventListener('activate', (event) => event.waitUntil(reloadPages()));

globalThis.addEventListener('push', (event) => {
  const { title, text, url, tag } = event.data.json();
  const icons = { icon: 'assets/app-192.png', badge: 'assets/badge.png' };
  const options = { body: text, tag, renotify: true, data: url, ...icons };
  event.waitUntil(registration.showNotification(title, options));
});

globalThis.addEventListener('notificationclick', (event) => {
  const url = String(event.notification.data);
  event.notification.close();
  event.waitUntil(openPage(url.startsWith(registration.scope) ? url : registration.scope));
});

async function reloadPages() {
  for (const page of await clients.matchAll({ type: 'window' })) {
    // Awaiting this would deadlock, since navigation waits for the worker to activate.
    page.navigate(page.url).catch(() => undefined);
  }
}

async function openPage(url) {
  const [page] = await clients.matchAll({ type: 'window' });
  if (page === undefined) return await clients.openWindow(url);
  await page.focus();
  return await page.navigate(url);
}
