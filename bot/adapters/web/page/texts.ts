// The page's texts in the chat's language. The translations come from the bot's catalog.

let translations: Map<string, string> = new Map();

/** @param texts translations by their English, and titles by their commands */
export function setLanguage(language: string, texts: Record<string, string>) {
  document.documentElement.lang = language;
  translations = new Map(Object.entries(texts));
}

/**
 * The translation of a text, with its placeholders filled.
 * @param english one literal in double quotes, so that the server finds it
 */
export function _(english: string, values: Record<string, string | number> = {}) {
  const text = translations.get(english) ?? english;
  return text.replace(/\{(\w+)\}/g, (placeholder, name) => String(values[name] ?? placeholder));
}

/** @param command such as "/login" */
export function commandTitle(command: string) {
  return translations.get(command) ?? command;
}

/** For dates and numbers: the browser's region, if it has the chat's language. */
export function locale() {
  const language = document.documentElement.lang;
  return navigator.languages.find((tag) => tag.split("-")[0] === language) ?? language;
}

export function fileSize(bytes: number) {
  const power = bytes < 1024 ? 0 : bytes < 1024 ** 2 ? 1 : bytes < 1024 ** 3 ? 2 : 3;
  const number = (bytes / 1024 ** power).toLocaleString(locale(), { maximumFractionDigits: 1 });
  return `${number} ${["B", "KB", "MB", "GB"][power]}`;
}
