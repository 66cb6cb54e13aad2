"""Finds the people and items that a message leaves out: "except Ada and Bob", "but not hw2"."""

from __future__ import annotations

import re
from collections.abc import Sequence

from bot.understanding.mentions import Kind, Mention
from protos.shared.words import Word

_NO_NAMES = frozenset({Kind.DATE, Kind.TIME, Kind.PERIOD, Kind.NUMBER})
# The patterns read words with a space behind each. PERSON and ITEM stand for the words of names.
_NAME = r"(?:(?:PERSON|ITEM|(?:section|\w*gruppe) \w+) )+(?!PERSON|ITEM)"
_LINKS = r"(?:(?:the|for|of|to|on|from|that|those|ones?|grades?|der|die|das|de[nm]|fuer|von|bei|noten?) )*"
_AND = r"(?:and|or|nor|und|oder|&) "
_NAMES = rf"{_NAME}(?:(?:grades? |noten? |work )?(?:, (?:{_AND})?|{_AND}){_LINKS}{_NAME})*"
_NOT = r"(?:not|nicht) "
_END = r"(?=[,.;!?)]|please|bitte|$)"
_EXCEPT = (
    r"(?:(?<!\bas an )except(?!ional)\w*"
    r"|exept|excpet|excl|exclud\w+|apart from|aside from|other than|save for|not including"
    r"|leav\w+ out|hold back|withhold|omit\w*|ausser|ausgenommen|abgesehen von|mit ausnahme"
    r"|(?:but|aber) (?:do |please |bitte |noch )?(?:not|nicht|dont|leave|keep|hold|skip)) "
)
_WITHOUT = r"(?:without|besides|minus|bar|barring|skip|skipping|instead of|rather than|ohne|bis auf|statt) "
_ALL = r"(?:all|every\w*|any\w+|each|class|students|grades|marks) "
_FORMS = (
    rf"{_EXCEPT}(?:[:.] )?(?:\w+ ){{0,6}}?{_NAMES}",
    rf"(?:{_WITHOUT}|{_ALL}(?:\w+ )?but |{_NOT}(?={_LINKS}PERSON)){_LINKS}{_NAMES}",
    rf"(?:(?<=[,.;(-] )|(?:and|just|only|und|nur) )(?:do )?(?:{_NOT}|dont \w+ ){_LINKS}{_NAME}",
    rf"(?<=ITEM )but (?=PERSON){_NAMES}{_END}",
    rf"(?:but |aber |(?<=, )){_LINKS}{_NAMES}(?:aber |noch )*(?:{_NOT}|excluded |ausgenommen ){_END}",
)
_EXCLUSION = re.compile(rf"(?<!\S)(?:{'|'.join(_FORMS)})")
_CORRECTION = re.compile(r"(?:(?:no|nein|sorry|oops) (?:, )?)*(?:not|nicht) ")
"""In "no, not Ada, Bob", the second name is the wanted one."""
_FAVOUR = re.compile(rf"(?:(?!ITEM |{_ALL}|with |but )\S+ )*?exceptions? (?!of )")
"""The words "make an exception for Ada" leaves her out only if it follows the request."""


def find_exclusions(words: Sequence[Word], mentions: Sequence[Mention]) -> list[range]:
    """The characters of each exclusion, from its first word to its last name."""
    texts = [word.text.replace(" ", "") for word in words]
    for each in sorted(mentions, key=lambda each: each.kind is Kind.PERSON):
        if each.kind not in _NO_NAMES:
            for at in range(each.start, each.end):
                texts[at] = "PERSON" if each.kind is Kind.PERSON else "ITEM"
    line = "".join(f"{each} " for each in texts)
    opening = _FAVOUR.match(line) or _CORRECTION.match(line)
    return [
        range(words[line.count(" ", 0, each.start())].start, words[line.count(" ", 0, each.end()) - 1].end)
        for each in _EXCLUSION.finditer(line, opening.end() if opening else 0)
    ]
