// Stylesheets that only some modules need.

/** @type {Map<string, Promise<void>>} */
const loaded = new Map([...document.querySelectorAll("link")].map(({ href }) => [href, Promise.resolve()]));

/**
 * Resolves when the stylesheet applies, or has failed to load. A later call then tries again.
 * @param {URL} url
 */
export function loadStyles({ href }) {
  const promise =
    loaded.get(href) ??
    new Promise((resolve) => {
      const link = Object.assign(document.createElement("link"), { rel: "stylesheet", href });
      link.onload = () => resolve();
      link.onerror = () => {
        link.remove();
        loaded.delete(href);
        resolve();
      };
      document.head.append(link);
    });
  loaded.set(href, promise);
  return promise;
}
