"""Which titles and sections the words of a span fit: also shortened, mistyped or with a German noun."""

import re
from collections.abc import Callable, Collection, Mapping, Sequence

from bot.arguments.sections import sections_called
from bot.core.date_reader import WEEKDAYS
from bot.understanding.wording import frequent_words
from documents.language.name_search import Fit, called
from documents.language.names import Form, Item, Spelling, find_numbered, is_of_kind, name_assignments
from documents.language.names_nouns import GENERAL, KINDS, NOUNS, QUIZZES, READINGS
from documents.language.person_names import without_possessive
from documents.language.words import (
    LINKING_WORDS,
    common_beginning,
    content_words,
    is_slip,
    is_typo,
    number,
    ordinal,
    split,
    stem,
    words_of,
)

_SECTION_NOUNS = words_of(
    "section sec group class cohort stream lot people folks students gruppe uebungsgruppe sektion kurs leute"
)
_ROMAN = {"i": 1, "ii": 2, "iii": 3, "iv": 4, "vi": 6, "vii": 7, "viii": 8}
_COMMON_BEGINNING_MIN = 6
_QUESTION_CHARACTERS_MAX = 200


def _key(word: str) -> object:
    place = ordinal([word])
    return place[0] if place else number(word) or _ROMAN.get(word) or KINDS.get(word) or stem(word)


def _is_same(typed: str, word: str) -> bool:
    return _key(typed) == _key(word)


def _resembles(typed: str, word: str) -> bool:
    if _is_same(typed, word):
        return True
    if not typed.isalpha() or len(typed) < 3:
        return False
    if word in WEEKDAYS and (day := typed.removesuffix("s")) in WEEKDAYS:
        return WEEKDAYS[day] == WEEKDAYS[word]
    is_compound = typed.startswith(word) and typed[len(word) :].removeprefix("s") in KINDS
    shared = common_beginning(typed, word)
    is_other_form = shared >= max(_COMMON_BEGINNING_MIN, len(typed) - 3)
    return word.startswith(typed) or is_slip(typed, word) or is_compound or is_other_form


def _shares_part(typed: str, word: str) -> bool:
    """ "Analyse" and "Marktanalyse", "Sortieraufgabe" and "Sortieren", "calcs" and "calculations"."""
    roots = (typed.removesuffix(ending) for ending in ("s", *KINDS) if typed.endswith(ending))
    is_head = 4 < len(typed) < len(word) - 3 and word.endswith(typed)
    return (
        _resembles(typed, word) or is_head or any(len(root) > 3 and word.startswith(root) for root in roots)
    )


def _abbreviated[Key](words: Sequence[str], names: Mapping[Key, str]) -> list[Key]:
    """Reads "rp1" for "Response Paper 1", and "tutorial 2" for "T2"."""
    if len(words) != 2 or not words[0].isalpha() or number(words[1]) is None:
        return []
    found = []
    for key, name in names.items():
        own = content_words(name)
        label = next(("".join(own[:at]) for at, word in enumerate(own) if _is_same(words[1], word)), "")
        shorter, longer = sorted((words[0], label), key=len)
        if (
            0 < len(shorter) <= 4
            and shorter not in KINDS
            and re.match(".*".join(map(re.escape, shorter)), longer)
        ):
            found.append(key)
    return found


def series_like[Key](typed: str, titles: Mapping[Key, str]) -> list[Key]:
    """The titles that share the noun of "the last journal" or "all sheets", if several do."""
    noun = "".join(content_words(typed)[-1:])
    if len(noun) < 3 or number(noun) or noun in READINGS or KINDS.get(noun) in {"assignment", *QUIZZES}:
        return []
    found = _having([noun], titles, (_is_same,)) if " " in typed else []
    return found if len(found) > 1 else []


def _having[Key](
    words: Sequence[str],
    names: Mapping[Key, str],
    tests: Sequence[Callable[[str, str], bool]] = (_is_same, _resembles),
) -> list[Key]:
    """The names that have all these words, as exactly as possible."""
    known = {key: content_words(name) for key, name in names.items()} if words else {}
    for fits in tests:
        found = [
            key
            for key, own in known.items()
            if all(any(fits(typed, word) for word in own) for typed in words)
        ]
        if found:
            return found
    return []


def names_like[Key](typed: str, names: Mapping[Key, str]) -> list[Key]:
    return called(typed, names, Fit.ALL_WORDS) or _having(content_words(typed), names)


def texts_about[Key](typed: str, texts: Mapping[Key, str]) -> list[Key]:
    """The texts with the most of these words, and at least half of them."""
    words = content_words(typed)
    hits = [key for word in words for key in _having([word], texts)]
    most = max(map(hits.count, hits), default=0)
    return [key for key in texts if hits.count(key) == most] if most and 2 * most >= len(words) else []


def _noun(word: str) -> str:
    return word if word in KINDS else next((noun for noun in KINDS if is_slip(word, noun)), word)


_SPELLING = Spelling(lambda word: word in LINKING_WORDS or word in KINDS, _resembles, _noun)


def items_like(typed: str, items: Sequence[Item]) -> list[str]:
    """The items are all assignments or all materials."""
    titles = {item.id: item.title for item in items}
    if found := called(typed, titles, Fit.ALL_WORDS):
        return found
    typed = re.sub(r"\b(\w+?)(?:zes|s)(?= \d)", lambda plural: plural[int(plural[1].lower() in KINDS)], typed)
    words, tokens = content_words(typed), split(typed)
    if numbered := next(find_numbered(typed, tokens, items, items, _SPELLING), None):
        # The second assignment is not that of week 2, and the second material is not homework 2.
        other_sorts = {"material"} if any(each.startswith("A") for each in titles) else {"assignment", "quiz"}
        counts_others = numbered.sort in other_sorts
        # A number may mean an item that was withdrawn.
        ids = list(numbered.ids) if titles.keys() >= set(numbered.ids) else []
        if counts_others:
            labelled = _having([word.text for word in tokens[numbered.start : numbered.end]], titles)
            ids = [each for each in ids if each in labelled]
        with_words = _having(words, titles)
        return (
            [each for each in ids if each in with_words] or with_words or ids or _abbreviated(words, titles)
        )
    terms = [word for word in words if _noun(word) not in KINDS and word != "one"]
    if QUIZZES.intersection(map(_noun, words)):
        named_so = _having([word for word in words if word not in terms], titles)
        titles = {
            item.id: item.title for item in items if item.is_quiz or item.on_paper or item.id in named_so
        }
        if not terms:  # a test on paper is called a quiz only if there is no other
            is_quiz = any(KINDS.get(_noun(word)) == "quiz" for word in words)
            return [item.id for item in items if is_quiz and is_of_kind(item, "quiz")] or list(titles)
    elif len(kinds := {KINDS[word] for word in words if word in NOUNS} - {"assignment"}) == 1:
        (kind,) = kinds  # a quiz is no homework, and "Clocks on paper" is no paper
        titles = {
            item.id: item.title
            for item in items
            if is_of_kind(item, kind) or (terms and _may_be_called(item, kind))
        }
    if found := _having(words, titles) or _having(terms, titles) or called(typed, titles, Fit.PHRASE):
        return found
    # The last word can be the writer's own noun for the item: "the mutation slides".
    noun = [word for word in words[-1:] if word in terms and word.isalpha() and len(word) > 2]
    if noun and (len(terms) > 2 or not _having(noun, titles)) and (found := _having(terms[:-1], titles)):
        return found
    return (
        _by_kind(typed, terms, items)
        or _abbreviated(words, titles)
        or _having(words, titles, (_shares_part,))
    )


def _may_be_called(item: Item, kind: str) -> bool:
    """The final exam is not "the final project"."""
    return not (item.is_quiz if kind in GENERAL else is_of_kind(Item(item.id, item.title), "exam"))


def named_as_by_tutor(question: str, assignments: Sequence[Item]) -> list[str] | None:
    """The ids that the nodes find for the only name in a short question. None if there is no such name."""
    if len(question) > _QUESTION_CHARACTERS_MAX:
        return None
    spelling = Spelling(
        lambda word: word in KINDS or word in LINKING_WORDS or word in frequent_words(), _resembles, _noun
    )
    found = name_assignments(question, split(question), assignments, spelling)
    return list(found[0].ids) if len(found) == 1 else None


def nearest_at_end(text: str, assignments: Sequence[Item]) -> tuple[str, ...]:
    """The ids for a "next quiz" or "last lab" that ends the text. They depend on the words before it."""
    text = text[-_QUESTION_CHARACTERS_MAX:]
    words = split(text)
    found = find_numbered(text, words, assignments, assignments, _SPELLING)
    return next((name.ids for name in found if name.form is Form.NEAREST and name.end == len(words)), ())


def _by_kind(typed: str, terms: Sequence[str], items: Sequence[Item]) -> list[str]:
    """Reads "the essay", and "the Lamport homework" by a word of its instructions."""
    if len(terms) > 1:
        return []
    names = name_assignments(typed, split(typed), items, _SPELLING)
    if not (names or terms):  # "the homework"
        return [item.id for item in items if not item.is_quiz]
    return list(dict.fromkeys(each for name in names for each in name.ids))


def sections_like(typed: str, sections: Collection[str]) -> list[str]:
    name = without_possessive(typed)
    words, names = content_words(name), {each: each for each in sections}
    own = [word for word in words if not any(word == noun or is_typo(word, noun) for noun in _SECTION_NOUNS)]
    own = [re.sub("s?gruppe$", "", word) for word in own]
    return (
        sections_called(name, sections)
        or _having(words, names)
        or _having(own, names)
        or _abbreviated(own, names)
    )
