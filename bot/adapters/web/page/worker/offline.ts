// Stores the offline page, and shows it when the course cannot be reached. It answers no request of the
// ordinary page, so that one never gets an old file or an old response.

export {};

declare const self: ServiceWorkerGlobalScope;
/** `app_routes.py` defines it. `files` has the tag of each file of the offline page, by its path below `static/`. */
declare const RELEASE: { version: string; files: Record<string, string> };

const HOME = new URL(self.registration.scope);
/** Only the offline page names this folder. The server does not have it. */
const STORED_FOLDER = `${HOME}stored/`;
const PAGE_CACHES = `homeroom-device:${HOME.pathname}:page:`;
const PAGE_CACHE = PAGE_CACHES + RELEASE.version;
/** With a weak signal, a request neither succeeds nor fails. */
const OPEN_SECONDS = 6;
const FILE_SECONDS = 60;
/** The browser has six connections, which the page needs too. */
const DOWNLOADS_AT_ONCE = 3;

self.addEventListener("install", (event) => event.waitUntil(Promise.all([standAside(event), storePage()])));
self.addEventListener("activate", (event) => event.waitUntil(deleteOtherReleases()));
self.addEventListener("fetch", (event) => {
  const { request } = event;
  const { pathname, search } = new URL(request.url);
  if (request.url.startsWith(STORED_FOLDER)) {
    event.respondWith(storedFile(request.url).then((file) => file ?? Response.error()));
  } else if (request.mode === "navigate" && request.method === "GET" && pathname === HOME.pathname) {
    // Any other query is the response of a sign-in, which must reach the server's page.
    if (["", "?offline", "?online"].includes(search)) event.respondWith(openPage(request, search));
  }
});

/**
 * Sends the ordinary page's requests past this worker, in browsers that can. Chromium looks for a new release
 * and activates it only while the worker is idle, which an open page would otherwise put off for minutes.
 */
async function standAside(event: ExtendableEvent & { addRoutes?: (routes: object[]) => Promise<void> }) {
  const routes = [
    { condition: { urlPattern: "stored/*" }, source: "fetch-event" },
    { condition: { requestMode: "navigate" }, source: "fetch-event" },
    { condition: { urlPattern: "/*" }, source: "network" },
  ];
  await event.addRoutes?.(routes).catch(() => {}); // without routes, all requests reach the fetch event
}

/** If it fails, the earlier release stays whole, and the browser tries again at the next visit. */
async function storePage() {
  const cache = await caches.open(PAGE_CACHE);
  const waiting = Object.entries(RELEASE.files).values();
  async function download() {
    for (const [path, tag] of waiting) {
      const response = await fetch(`static/${path}`, { signal: AbortSignal.timeout(FILE_SECONDS * 1000) });
      // During an upgrade, the next request can reach a process of another release.
      const isExpected = response.headers.get("ETag")?.includes(tag) ?? !response.redirected;
      if (!response.ok || !isExpected) throw new Error(`${path} is not that of this release`);
      // A copy has no address of its own, against which a module's imports would be resolved.
      await cache.put(STORED_FOLDER + path, new Response(await response.blob(), response));
    }
  }
  await Promise.all(Array.from({ length: DOWNLOADS_AT_ONCE }, download));
  await self.skipWaiting();
}

async function deleteOtherReleases() {
  const others = (await caches.keys()).filter((name) => name.startsWith(PAGE_CACHES) && name !== PAGE_CACHE);
  await Promise.all(others.map((name) => caches.delete(name)));
}

function storedFile(address: string) {
  return caches.match(address, { cacheName: PAGE_CACHE, ignoreVary: true }).catch(() => undefined);
}

/**
 * @param search "?offline" does not try the server, and "?online" waits for it as long as the browser does
 */
async function openPage(request: Request, search: string): Promise<Response> {
  const offline = await storedFile(`${STORED_FOLDER}offline.html`);
  if (!offline) return fetch(request);
  if (search === "?offline") return offline;
  return new Promise((resolve) => {
    if (search !== "?online") setTimeout(resolve, OPEN_SECONDS * 1000, offline);
    fetch(request).then(
      (response) => resolve(response.status >= 500 ? offline : response),
      () => resolve(offline),
    );
  });
}
