// Keeps the whole site in the browser, so that it works offline after the first visit. A new version takes over when no page shows the old one.
"use strict";

self.importScripts("service-worker-assets.js");
const { version, assets } = self.assetsManifest;

// All sites of a server share their caches, and the folder of this site may hold other files, such as a teacher's slides.
const folder = self.registration.scope;
const name = `raft-${version} ${folder}`;
const page = `${folder}index.html`;
const own = new Set(assets.filter(asset => !asset.url.startsWith("service-worker")).map(asset => new URL(asset.url, folder).href));

// The browser has most files already, from the page that it loads. Where it has another version of one, the server is asked.
async function fetchAsset({ url, hash }) {
  const load = cache => fetch(new Request(url, { integrity: hash, cache }));
  try {
    return await load("force-cache");
  } catch {
    return load("reload");
  }
}

async function install() {
  const cache = await caches.open(name);
  await Promise.all(assets.filter(asset => own.has(new URL(asset.url, folder).href))
    .map(async asset => cache.put(asset.url, await fetchAsset(asset))));
}

// Deletes the copies of earlier versions at this address. A copy is known by its page, because early names do not contain the folder.
async function activate() {
  for (const key of (await caches.keys()).filter(key => key.startsWith("raft-") && key !== name)) {
    const pages = (await (await caches.open(key)).keys()).map(request => request.url).filter(url => url.endsWith("/index.html"));
    if (pages.length === 1 && pages[0] === page) {
      await caches.delete(key);
    }
  }
}

async function answer(request, file) {
  return await (await caches.open(name)).match(file) ?? fetch(request);
}

self.addEventListener("install", event => event.waitUntil(install()));
self.addEventListener("activate", event => event.waitUntil(activate()));
self.addEventListener("fetch", event => {
  const { origin, pathname } = new URL(event.request.url);
  const file = origin + pathname === folder ? page : origin + pathname;
  if (event.request.method === "GET" && own.has(file)) {
    event.respondWith(answer(event.request, file));
  }
});
