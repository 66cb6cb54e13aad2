// The page's texts in the chat's language. The translations come from the bot's catalog.

/** @type {Map<string, string>} */
let translations = new Map();

/**
 * @param {string} language
 * @param {Record<string, string>} texts translations by their English, and titles by their commands
 */
export function setLanguage(language, texts) {
  document.documentElement.lang = language;
  translations = new Map(Object.entries(texts));
}

/**
 * The translation of a text, with its placeholders filled.
 * @param {string} english one literal in double quotes, so that the server finds it
 * @param {Record<string, string | number>} [values]
 */
export function _(english, values = {}) {
  const text = translations.get(english) ?? english;
  return text.replace(/\{(\w+)\}/g, (placeholder, name) => String(values[name] ?? placeholder));
}

/** @param {string} command such as "/login" */
export function commandTitle(command) {
  return translations.get(command) ?? command;
}

/** For dates and numbers: the browser's region, if it has the chat's language. */
export function locale() {
  const language = document.documentElement.lang;
  return navigator.languages.find((tag) => tag.split("-")[0] === language) ?? language;
}

/** @param {number} bytes */
export function fileSize(bytes) {
  const power = bytes < 1024 ? 0 : bytes < 1024 ** 2 ? 1 : bytes < 1024 ** 3 ? 2 : 3;
  const number = (bytes / 1024 ** power).toLocaleString(locale(), { maximumFractionDigits: 1 });
  return `${number} ${["B", "KB", "MB", "GB"][power]}`;
}
