"""Where an order such as "tell the lecturer" ends, and the writer's own words begin."""

import re
from collections.abc import Sequence
from functools import cache
from itertools import pairwise, takewhile

from bot.understanding.text_orders import Orders, begins_text, last_order_words, orders_of, words_in
from bot.understanding.wording import is_known, is_order_of, trained_wording
from documents.language.name_order import PARTICLES
from documents.language.words import NEGATIONS, Word, split, words_of

_LINK = re.compile(r":(?!\d)| [-–—] |\b(?:that|dass)\b")
_WORD_OF_GAP = re.compile(r"""(?<!\S)(?!['’]s\b)[-+("“„']*\w[\w'’]*""")
_CLAUSE_ENDS = (*",;:.!?\n-–—", " that", " dass")
_UP_TO_COLON = re.compile(r"[^,;.!?:\n]*(?::\s|\bplease, $)")
"""Right before the tagger's text, "please," closes an order as a colon does."""
_UP_TO_SAYING = re.compile(r"[^,;.!?:\n]*\bsaying $")
_ARTICLES = words_of("the my our der die mein meine")
_IN_ORDERS = words_of("a an me just right")
_SUBJECTS = words_of("i ich we wir it you nobody niemand")


@cache
def _recipients() -> frozenset[str]:
    return frozenset(trained_wording().recipients)


@cache
def _after_recipient() -> frozenset[str]:
    return _recipients().union(trained_wording().after_recipient)


@cache
def _closing_words() -> frozenset[str]:
    return _recipients().union(trained_wording().closing_words)


def may_close_order(words: str) -> bool:
    """Whether the examples have these words in orders that follow a text: "and keep me anonymous"."""
    return _closing_words().issuperset(words_in(words))


def end_of_order(order: str) -> int:
    """After the recipient, an order ends with its first link, or where a new clause begins."""
    words = split(order)
    named = next((at for at, word in enumerate(words) if word.text in _recipients()), None)
    if named is None or named == len(words) - 1:
        return len(order)
    if words[named + 1].text in _SUBJECTS:
        return words[named].end
    link = _LINK.search(order, words[named].end)
    end = link.end() if link else len(order)
    name_end = named + _surname_length(order, words[named + 1 :])
    for word in words[name_end + 1 :]:
        if word.text.isalnum() and word.end <= end and word.text not in _after_recipient():
            if all(each.text in _ARTICLES for each in words[:named]):
                return 0  # "the professor said that" is no order
            return end if link and link[0] == ":" else words[name_end].end
    return end


def _surname_length(order: str, words: Sequence[Word]) -> int:
    """The words of the surname with which these begin. That is one with particles, such as "del Río", or an
    unknown word. But an unknown word without a capital is no name if such a surname follows."""

    def with_particles(start: int) -> int:
        count = len([*takewhile(lambda word: word.text in PARTICLES, words[start:-1])])
        return count + 1 if count and order[words[start + count].start].isupper() else 0

    is_stray = order[words[0].start].islower() and with_particles(1)
    return with_particles(0) or int(not (is_known(words[0].text) or is_stray))


def goes_on_with_order(before: str, word: str) -> bool:
    """Whether a word that begins many texts is part of the order here: "send Ada a note saying", "answer for
    me saying". It is not once a comma or "that" has closed the order: "announce that a note saying"."""
    return word in _IN_ORDERS and not before.rstrip(" ").endswith(_CLAUSE_ENDS)


def start_of_text(command: str, gap: str, *, follows_value: bool, corrects: bool = False) -> int:
    """`gap` has the words from the last value, or from the beginning, to the text that the tagger has found.

    The text begins at the first place where the order can be complete, unless something accounts for the
    next words.
    """
    orders = orders_of(command)
    is_sentence = gap.rstrip().endswith((".", "!", "?")) and not (follows_value or corrects)
    if is_sentence and not is_order_of(command, re.split(r"[.!?] ", gap.strip())[-1]):
        return 0  # "Good luck to all of you!" only has words of an order
    ends = _possible_ends(orders, gap, follows_value=follows_value, corrects=corrects)
    places = pairwise([*ends, len(gap)])
    found = next((start for start, end in places if not _is_accounted_for(orders, gap, start, end)), len(gap))
    needs_clause_before = gap[:found].endswith(", ") and gap.startswith(("but ", "aber "), found)
    return 0 if needs_clause_before and not follows_value else found


def _possible_ends(orders: Orders, gap: str, *, follows_value: bool, corrects: bool) -> list[int]:
    """The places after a value, a colon, an order of the examples, or a clause within an order. Words that
    have nothing of an order, and begin like a text, can also be a text from the start. But a correction
    begins so too: "no, I meant"."""
    ends, has_begun = [], follows_value
    said: tuple[str, ...] = ()
    for word in _WORD_OF_GAP.finditer(gap):
        before = gap[: word.start()].rstrip(" ")
        is_new_clause = has_begun and (not said or before.endswith(_CLAUSE_ENDS))
        if words_in(word[0]) and (is_new_clause or before.endswith(":") or said[-2:] in orders.endings):
            ends.append(word.start())
        said += words_in(word[0])
        is_usual = said[-2:] in orders.pairs or said[-2:] in orders.endings
        has_begun = has_begun or is_usual or not orders.verbs.isdisjoint(said[-1:])
    return ends if has_begun or corrects or not said or not begins_text(said[0]) else [0, *ends]


def _is_accounted_for(orders: Orders, gap: str, start: int, end: int) -> bool:
    """Whether the words from `start` to `end` go on with the order. They do if the examples end an order so,
    if the writer's first colon closes them, or if they are words of orders that do not begin like a text."""
    before, words, rest = gap[:start], words_in(gap[start:end]), words_in(gap[start:])
    if any(word in NEGATIONS or not word.isalpha() for word in words):
        return False
    if words_in(gap)[-2:] in orders.endings and orders.words.issuperset(rest):
        return True
    if ": " in before:
        return False
    if _UP_TO_COLON.match(gap, start):
        return True
    if _UP_TO_SAYING.match(gap, start):  # "with a note saying", but not "the note saying"
        is_word_of_orders = words[0] in orders.words and not begins_text(words[0])
        return is_word_of_orders or goes_on_with_order(before, words[0])
    is_closed = end < len(gap) or gap.rstrip(' "“„').endswith(_CLAUSE_ENDS) or words[-1] in last_order_words()
    return is_closed and orders.words.issuperset(words) and not begins_text(words[0])
