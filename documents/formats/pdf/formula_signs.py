"""Puts together the signs that TeX draws in parts: accents, tall brackets, fractions and roots."""

import re
import unicodedata
from collections.abc import Iterable, Sequence
from dataclasses import replace

from documents.formats.pdf.formula_rows import (
    AXIS,
    OPENING,
    OPERATORS,
    PARTS_MAX,
    SMALLER,
    Sign,
    as_one,
    enclosed,
    merged,
)
from documents.formats.pdf.layout import Rule
from documents.formats.pdf.tex_fonts import ARROW_ABOVE, MAPS_TO_BAR, NOT, PIECE

BARS_MAX = 500
"""The rules of a page that can be bars of formulas. More are a drawing."""
FLUSH = 0.3
"""The most that the ends of a bar and of its text differ, in font sizes."""

_CLOSING = frozenset(")]}⟩⌋⌉")
_POWER = re.compile("[^ ][₀-₉⁰¹²³⁴-⁹]+")
_ACCENTS = dict(
    zip(
        "ˆ^˜~¯˙¨ˇ˘´`˚",
        "\u0302\u0302\u0303\u0303\u0304\u0307\u0308\u030c\u0306\u0301\u0300\u030a",
        strict=True,
    )
)
_ACCENTS[ARROW_ABOVE] = ARROW_ABOVE
_OVERLAPPING = {
    "=⇒": "⟹",
    "⇐=": "⟸",
    "⇐⇒": "⟺",
    "−→": "⟶",
    "←−": "⟵",
    "←→": "⟷",
    "|=": "⊨",
    "∼=": "≅",
    "/∈": "∉",
    "∈/": "∉",
}
_TALL = {
    "⎛⎝": "(",
    "⎞⎠": ")",
    "⎡⎣": "[",
    "⎤⎦": "]",
    "⎧⎩": "{",
    "⎫⎭": "}",
    "||": "|",
    "‖‖": "‖",
    f"{PIECE}⎷": "√",
}
"""Tall signs, by their upper and lower pieces."""
_PIECES = frozenset("".join(_TALL))
_INCOMPLETE = (_PIECES - set("|‖")) | {NOT, MAPS_TO_BAR, "⏟"} | (_ACCENTS.keys() - set("^~`´"))


def assembled(drawn: Sequence[Sign | Rule]) -> tuple[list[Sign], set[Rule]]:
    """Assembles signs from the characters and horizontal rules in the order of the file. Returns them, and
    the rules that are parts of formulas."""
    items = _with_pairs(drawn)
    rules = sorted((item for item in items if isinstance(item, Rule)), key=lambda rule: rule.end - rule.start)
    bars = set()
    for rule in rules[:BARS_MAX]:  # An inner bar is shorter than the outer one.
        at = next(at for at, item in enumerate(items) if item is rule)
        del items[at]
        if _read_bar(rule, items, at):
            bars.add(rule)
    return _finished(item for item in items if isinstance(item, Sign)), bars


def _with_pairs(drawn: Sequence[Sign | Rule]) -> list[Sign | Rule]:
    items: list[Sign | Rule] = []
    for item in drawn:
        before = items[-1] if items else None
        if isinstance(before, Sign) and isinstance(item, Sign) and (pair := _pair(before, item)):
            items[-1] = pair
        else:
            items.append(item)
    return items


def _pair(first: Sign, second: Sign) -> Sign | None:
    both = first.text + second.text
    if (both.isascii() and both.isalnum()) or len(first.characters) > PARTS_MAX:
        return None
    size = max(first.size, second.size)
    is_below = abs(first.left - second.left) < 0.1 * size and abs(second.top - first.bottom) < FLUSH * size
    if is_below and first.is_centred and set(both) <= _PIECES:
        tall = merged(first, [second], _TALL.get(both, first.text))
        return replace(tall, baseline=(tall.top + tall.bottom) / 2 + AXIS * first.size)
    if abs(first.baseline - second.baseline) > size or abs(first.middle - second.middle) > 2 * size:
        return None
    for accent, letter in ((first, second), (second, first)):
        is_above = letter.left < accent.middle < letter.right + 0.1 * size and accent.top < letter.top
        if accent.text in _ACCENTS and is_above and accent.left > letter.left - FLUSH * size:
            is_wider = accent.right > letter.right + FLUSH * size
            text = letter.text.replace("ı", "i") + _ACCENTS[accent.text]
            whole = merged(letter, [accent], text, is_doubtful=is_wider)
            return replace(whole, left=letter.left, right=letter.right)
    if first.text == NOT:
        text = unicodedata.normalize("NFC", second.text + NOT)
    elif both == f"{MAPS_TO_BAR}→":
        text = "↦"
    else:
        text = _OVERLAPPING.get(both, "") if second.left < first.right - 0.1 * size else ""
    return merged(second, [first], text) if text else None


def _read_bar(rule: Rule, items: list[Sign | Rule], at: int) -> bool:
    """Replaces the signs around position `at` if the rule is part of a formula."""
    before = items[max(0, at - PARTS_MAX) : at]
    above = _along(rule, reversed(before), is_above=True)[::-1]
    below = _along(rule, items[at : at + PARTS_MAX], is_above=False)
    root = before[-1] if before and isinstance(before[-1], Sign) else None
    are_centred = _is_centred(rule, above) and _is_centred(rule, below)
    if below and root and root.text == "√" and abs(root.right - rule.start) < FLUSH * root.size:
        degree = _degree(root, before[:-1])
        inner = as_one(_finished(below))
        parts = [as_one(degree)] if degree else []
        sign = {"3": "∛", "4": "∜"}.get(parts[0].text, f"√[{parts[0].text}]") if parts else "√"
        text = sign + enclosed(inner.text)
        whole = merged(inner, [root, *parts], text, is_doubtful=not _fills(rule, below))
        items[at - 1 - len(degree) : at + len(below)] = [replace(whole, ends_open=True)]
    elif are_centred and (_fills(rule, above) or _fills(rule, below)):
        start, end = at - len(above), at + len(below)
        if _is_prose([*above, *below]) and not _has_formula_beside(rule, items, start - 1, end):
            return False
        items[start:end] = [_fraction(rule, above, below)]
    elif (
        _fills(rule, below)
        and not _is_prose(below)
        and min(each.top for each in below) - rule.at < FLUSH * below[0].size
    ):
        inner = as_one(_finished(below))
        text = f"{inner.text}\u0304" if len(inner.text) == 1 else f"‾({inner.text})"
        items[at : at + len(below)] = [replace(inner, text=text, top=rule.at)]
    else:
        _doubt_signs_at(rule, items)
        return False
    return True


def _along(rule: Rule, items: Iterable[Sign | Rule], *, is_above: bool) -> list[Sign]:
    """The first items, as long as they are on that side of the rule and close to each other."""
    found: list[Sign] = []
    reach = 0.0
    for sign in items:
        if (
            isinstance(sign, Rule)
            or not rule.start < sign.middle < rule.end
            or (sign.axis < rule.at) != is_above
        ):
            break
        near, far = sorted((abs(sign.top - rule.at), abs(sign.bottom - rule.at)))
        if near > reach + (0.5 if found else 2) * sign.size and not (found and sign.size < found[-1].size):
            break
        found.append(sign)
        reach = max(reach, far, abs(sign.axis - rule.at))
    return found


def _margins(rule: Rule, signs: Sequence[Sign]) -> tuple[float, float]:
    size = max(sign.size for sign in signs)
    left, right = min(sign.left for sign in signs), max(sign.right for sign in signs)
    return (left - rule.start) / size, (rule.end - right) / size


def _fills(rule: Rule, signs: Sequence[Sign]) -> bool:
    return bool(signs) and max(map(abs, _margins(rule, signs))) < FLUSH


def _is_centred(rule: Rule, signs: Sequence[Sign]) -> bool:
    if not signs:
        return False
    left, right = _margins(rule, signs)
    return abs(left - right) < FLUSH


def _is_prose(signs: Sequence[Sign]) -> bool:
    letters = sum(sign.text.isalpha() and not sign.is_formula for sign in signs)
    return letters > 2 + 4 * sum(sign.is_formula for sign in signs)


def _has_formula_beside(rule: Rule, items: Sequence[Sign | Rule], *places: int) -> bool:
    """Tells a fraction of words from an underlined title."""
    beside = [items[at] for at in places if 0 <= at < len(items)]
    return any(isinstance(sign, Sign) and abs(sign.axis - rule.at) < 0.1 * sign.size for sign in beside)


def _fraction(rule: Rule, above: Sequence[Sign], below: Sequence[Sign]) -> Sign:
    upper, lower = as_one(_finished(above)), as_one(_finished(below))
    sides = [side.text if _POWER.fullmatch(side.text) else enclosed(side.text) for side in (upper, lower)]
    whole = merged(upper, [lower], f"({'/'.join(sides)})")
    style = max((sign.style for sign in (*above, *below)), key=lambda style: style.size)
    return replace(whole, style=style, baseline=rule.at + AXIS * style.size, is_centred=True, ends_open=False)


def _degree(root: Sign, before: Sequence[Sign | Rule]) -> list[Sign]:
    """The small signs that reach into the root's sign."""
    found: list[Sign] = []
    for sign in reversed(before):
        if (
            isinstance(sign, Rule)
            or sign.size > SMALLER * root.size
            or not root.top - sign.size < sign.axis < root.bottom
        ):
            break
        if sign.right < (found[-1].left - FLUSH * sign.size if found else root.left + 0.2 * root.size):
            break
        found.append(sign)
    return found[::-1]


def _doubt_signs_at(rule: Rule, items: list[Sign | Rule]) -> None:
    """A rule that is exactly as wide as the formula at it means something, unlike the rule of a table."""
    near = {
        at: sign
        for at, sign in enumerate(items)
        if isinstance(sign, Sign)
        and rule.start < sign.middle < rule.end
        and sign.top - 0.5 * sign.size < rule.at < sign.bottom + 0.5 * sign.size
    }
    signs = list(near.values())
    if _fills(rule, signs) and 4 * sum(sign.is_formula or sign.text.isdigit() for sign in signs) > len(signs):
        for at in (min(near), max(near)):
            items[at] = replace(near[at], is_formula=True, is_doubtful=True)


def _finished(signs: Iterable[Sign]) -> list[Sign]:
    """Parts that have found no partner become doubtful. An upper limit, which TeX draws before its operator,
    moves behind it."""
    found: list[Sign] = []
    for sign in signs:
        if sign.text in _INCOMPLETE or sign.text == "√":
            found.append(replace(sign, is_formula=True, is_doubtful=True))
        else:
            found.insert(len(found) - _upper_limit(sign, found), sign)
    for at in _single_brackets(found):
        found[at] = replace(found[at], is_doubtful=True)
    return found


def _single_brackets(signs: Sequence[Sign]) -> list[int]:
    """The places of tall brackets without a partner on their line. PDFium can lose one, because TeX has a
    bracket at the position of the space."""
    single, opened = [], []
    for at, sign in enumerate(signs):
        if sign.is_centred and sign.text in OPENING:
            opened.append(at)
        elif sign.is_centred and sign.text in _CLOSING:
            if opened and abs(signs[opened[-1]].axis - sign.axis) < FLUSH * sign.size:
                opened.pop()
            else:
                single.append(at)
    return single + opened


def _upper_limit(operator: Sign, before: Sequence[Sign]) -> int:
    """How many of the last signs are centred above the operator."""
    if operator.text not in OPERATORS or not before:
        return 0
    count, right = 0, before[-1].right
    for sign in reversed(before[-PARTS_MAX:]):
        is_above = operator.top - 1.3 * operator.size < sign.axis < operator.top
        if sign.size > SMALLER * operator.size or not is_above or sign.right < 2 * operator.middle - right:
            break
        count += 1
    return count
