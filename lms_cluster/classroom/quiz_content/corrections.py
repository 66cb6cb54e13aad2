"""Tells the correction of a question from its replacement. Only a correction may keep the answers.

An editor lets people overwrite a question in its place, and files have no ids, so the content decides.
"""

from lms_cluster.classroom.quiz_content.quiz_questions import has_right_answer
from protos import lms_pb2 as lms
from protos.rules.answer_keys import is_right_number, is_right_text
from protos.shared import fixed_unicode

_MARKUP = fixed_unicode.Pattern(r"[`$]|\*\*(?!\d)|[.,;:?!]+(?=[ \t\n]|$)")
_WORD = fixed_unicode.Pattern(r"\w+|[^ \t\n]")
_TYPO_LETTERS_MIN = 3
"""A shorter word with another letter is another word."""


def is_correction(seen: lms.QuizQuestion, new: lms.QuizQuestion) -> bool:
    """`seen` has its choices and items in the order of `new`. One other letter can ask for another answer, as
    in "alkane" and "alkene". So a question that gets another key can only lose slips of the keyboard."""
    options = [*zip(seen.choices, new.choices, strict=True), *zip(seen.items, new.items, strict=True)]
    if _shares_right_answer(seen, new):
        has_same_options = all(_differs_by_typos(*pair, only_slips=False) for pair in options)
        return has_same_options and _is_clarified(seen.text, new.text)
    has_same_pictures = [each.sha256 for each in seen.pictures] == [each.sha256 for each in new.pictures]
    texts = [(seen.text, new.text), *options]
    return has_same_pictures and all(_differs_by_typos(*pair, only_slips=True) for pair in texts)


def _shares_right_answer(seen: lms.QuizQuestion, new: lms.QuizQuestion) -> bool:
    if not (has_right_answer(seen) and has_right_answer(new)):
        return True
    if seen.items or seen.choose_all:
        return list(seen.right) == list(new.right)
    if seen.choices:
        return not set(seen.right).isdisjoint(new.right)
    if seen.short_text:
        return any(is_right_text(new, text) for text in seen.texts)
    return is_right_number(new, seen.number) or is_right_number(seen, new.number)


def _is_clarified(before: str, after: str) -> bool:
    """Whether words were only added or only removed, apart from typos. Another word or number in the place
    of one can ask something else, also if the right answer is the same."""
    if _differs_by_typos(before, after, only_slips=False):
        return True
    shorter, longer = sorted((_words(before), _words(after)), key=len)
    remaining = map(_spellings, longer)
    return all(any(not word.isdisjoint(other) for other in remaining) for word in map(_spellings, shorter))


def _differs_by_typos(before: str, after: str, *, only_slips: bool) -> bool:
    """Capitals, spaces, markup and the punctuation of sentences do not count."""
    if before == after:
        return True
    old, new = _words(before), _words(after)
    if "".join(old) == "".join(new):
        return True
    return len(old) == len(new) and all(
        _is_typo(*pair, only_slips=only_slips) for pair in zip(old, new, strict=True)
    )


def _is_typo(old: str, new: str, *, only_slips: bool) -> bool:
    """A slip is a missing, surplus or misplaced letter. Other typos have a wrong letter."""
    is_slip = len(old) != len(new) or sorted(old) == sorted(new)
    return (is_slip or not only_slips) and not _spellings(old).isdisjoint(_spellings(new))


def _spellings(word: str) -> set[str]:
    """Returns the word, also without each letter after the first. Words that differ by a typo share one."""
    if len(word) < _TYPO_LETTERS_MIN or not fixed_unicode.isalpha(word):
        return {word}
    return {word, *(word[:at] + word[at + 1 :] for at in range(1, len(word)))}


def _words(text: str) -> list[str]:
    """Returns the words and numbers in lower case, and each other sign."""
    folded = fixed_unicode.casefold(fixed_unicode.normalize("NFC", text))
    return _WORD.findall(_MARKUP.sub(lambda _markup: "", folded))
