// Keeps the keys that are pressed while the desk loads. It imports nothing, so it runs before the rest of the page.

const KEYS_MAX = 2000;

export const earlyKeys: KeyboardEvent[] = [];

addEventListener("keydown", (event) => {
  const isLoading = location.hash === "#desk" && !document.querySelector(".desk, .chat");
  if (!isLoading) earlyKeys.length = 0;
  else if (earlyKeys.length < KEYS_MAX) earlyKeys.push(event);
});
