// Points as people type and read them. The numbers are hundredths.

import { _, locale } from "../texts";

export function shownPoints(hundredths: number) {
  return (hundredths / 100).toLocaleString(locale(), { useGrouping: false });
}

export function shownChange(hundredths: number) {
  return hundredths ? `${hundredths < 0 ? "−" : "+"}${shownPoints(Math.abs(hundredths))}` : "";
}

/** For work that is pass or fail. */
export function shownResult(
  score: number,
  { maximum, passPercent }: { maximum: number; passPercent: number },
) {
  return 100 * score >= passPercent * maximum ? _("passed") : _("not passed");
}

export function shownScore({
  earned,
  maximum,
  isExcused,
  passPercent,
}: {
  earned: number;
  maximum: number;
  isExcused?: boolean;
  passPercent?: number;
}) {
  if (isExcused) return _("excused");
  const points = `${shownPoints(earned)} / ${shownPoints(maximum)}`;
  if (!passPercent) return points;
  const result = shownResult(earned, { maximum, passPercent });
  return earned === 0 || earned === maximum ? result : `${result} (${points})`;
}

export const textOf = ({ price, words }: { price: string; words: string }) =>
  price ? `${price}: ${words}` : words;

/**
 * Returns 0 for an empty text, and NaN for one that is no number.
 * @param unsigned the factor for a number without a sign; NaN refuses it
 */
export function readPoints(text: string, unsigned: number) {
  const [, sign, digits] = text.trim().match(/^([-−–+]?) ?(\d{1,6}|\d{0,6}[.,]\d{1,2})$/) ?? [];
  if (!digits) return text.trim() ? NaN : 0;
  const size = Math.round(100 * Number(digits.replace(",", ".")));
  return size && size * (sign ? (sign === "+" ? 1 : -1) : unsigned);
}
