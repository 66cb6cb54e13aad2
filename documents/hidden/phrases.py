"""Tells from its words whether a text that is out of sight can be a secret."""

import re

from documents.hidden.conditions import SOLUTION

SENTENCE_WORDS_MIN = 4

_WORD = re.compile(r"[぀-鿿]{2}|(?<!\S)\W?[^\W\d_]{2,}+\W{0,2}(?!\S)")
_CITATION = re.compile(
    r"(?=.*(?:, |et al|\())(?:(?:[A-Z(]\S*+|and|&|press) ){1,12}(?:et al\b[\W\d]*+|\(?(?:19|20)\d\d\W*+)"
    r"|https?://\S++"
)
_STATED_ANSWER = re.compile(rf"(?i)(?:{SOLUTION})(?: \d+)?(?: ?[:=]| is) ?\S")
_ANSWER_LABEL = re.compile(
    rf"\W*+(?:\w{{1,3}}[.)] )?(?![a-z])(?i:(?:(?:the|correct|model|sample) ){{0,2}}(?:{SOLUTION})"
    r"(?: key| (?:to|for|of) \w++(?= \d))?(?: \d[\w.]*+)?(?: ?[:.=]| is\b| *+$))"
)


def may_be_secret(line: str) -> bool:
    """Whether the line is a sentence or an answer, unlike the labels and sources that figures leave."""
    is_sentence = len(set(_WORD.findall(line))) >= SENTENCE_WORDS_MIN and not is_citation(line)
    return is_sentence or bool(_STATED_ANSWER.search(line)) or begins_answer(line)


def is_citation(line: str) -> bool:
    """Whether the line only names a source, as "Lorenz and Tinbergen, Behaviour 1950" does."""
    return bool(_CITATION.fullmatch(line.strip())) and not re.search(rf"(?i){SOLUTION}", line)


def begins_answer(line: str) -> bool:
    """Whether the line has a label such as "Solution:" or "Answer to exercise 2"."""
    return bool(_ANSWER_LABEL.match(line))
