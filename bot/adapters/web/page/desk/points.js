// Points as people type and read them. The numbers are hundredths.

import { _, locale } from "../texts.js";

/** @param {number} hundredths */
export function shownPoints(hundredths) {
  return (hundredths / 100).toLocaleString(locale(), { useGrouping: false });
}

/** @param {number} hundredths */
export function shownChange(hundredths) {
  return hundredths ? `${hundredths < 0 ? "−" : "+"}${shownPoints(Math.abs(hundredths))}` : "";
}

/** @param {{earned: number, maximum: number, isExcused?: boolean}} points */
export function shownScore({ earned, maximum, isExcused }) {
  return isExcused ? _("excused") : `${shownPoints(earned)} / ${shownPoints(maximum)}`;
}

/** @param {{price: string, words: string}} comment */
export const textOf = ({ price, words }) => (price ? `${price}: ${words}` : words);

/**
 * Returns 0 for an empty text, and NaN for one that is no number.
 * @param {string} text
 * @param {number} unsigned the factor for a number without a sign; NaN refuses it
 */
export function readPoints(text, unsigned) {
  const [, sign, digits] = text.trim().match(/^([-−–+]?) ?(\d{1,6}|\d{0,6}[.,]\d{1,2})$/) ?? [];
  if (!digits) return text.trim() ? NaN : 0;
  const size = Math.round(100 * Number(digits.replace(",", ".")));
  return size && size * (sign ? (sign === "+" ? 1 : -1) : unsigned);
}
