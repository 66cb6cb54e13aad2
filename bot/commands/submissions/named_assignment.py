"""Finds the assignment for files that are sent without a command, from their names and their caption."""

import re
from collections.abc import Sequence
from operator import eq

from bot import arguments
from bot.arguments.titles import id_or_title_start
from bot.chat import Chat
from bot.client import Assignment
from bot.commands.submissions.next_attempt import takes_work
from documents.language.name_search import Fit, fit
from documents.language.names import Item, Spelling, ids_meant, is_of_kind, name_assignments
from documents.language.names_nouns import GENERAL, KINDS, NOUNS
from documents.language.words import NEGATIONS, split
from protos.limits import TITLE_CHARACTERS_MAX

_DOUBTS = (NEGATIONS - {"without", "ohne"}) | {"other", "andere", "anderen"}
"""With these words, a caption may reject the assignment that it names."""
_AS_TYPED = Spelling(is_common=lambda word: False, resembles=eq)


async def named_assignment(chat: Chat, caption: str, file_names: Sequence[str]) -> str:
    """Returns the id of the assignment that the caption or the files name, or "" to ask the student.

    A sure name in the caption decides, unless a file surely names another assignment. Otherwise all names
    have to mean the same open assignment. A negation, as in "this is not lab 2", leaves it to the student.
    A caption that is only a label, such as "A3", always decides.
    """
    found = [each for each in await chat.lms.get_all(Assignment) if not each.withdrawn]
    items = [Item(each.id, each.title, bool(each.questions)) for each in found]
    if arguments.is_item_id(label := arguments.plain_id(caption), "A"):
        return id_or_title_start(label, ids_meant(label, items))
    caption_words = {word.text for word in split(caption[:TITLE_CHARACTERS_MAX])}
    if caption_words & _DOUBTS:
        return ""
    said = _named_in(caption, items)
    in_files = [_named_in(name.rpartition(".")[0] or name, items) for name in file_names]
    if len(said) == 1:
        return said.pop() if all(ids == said for ids in in_files if len(ids) == 1) else ""
    ids = said.union(*in_files) - {""}
    kinds = {KINDS[noun] for noun in caption_words & NOUNS if noun != "tests"}  # a program has tests
    is_same_kind = any(is_of_kind(item, kind) for item in items if item.id in ids for kind in kinds)
    if kinds - GENERAL and not (said or is_same_kind):
        return ""  # "for the essay" means other work than lab2.pdf, even if no title has that word
    accepting = {each.id for each in found if takes_work(chat, each)}
    return ids.pop() if len(ids) == 1 and ids in in_files and ids <= accepting else ""


def _named_in(text: str, items: Sequence[Item]) -> set[str]:
    """The ids that its names fit, and "" unless one is a whole title or a phrase of it, such as "A2" or
    "lab 2". "Report" may be any report, and "hw2" may count in another way than the course."""
    spaced = re.sub(r"_|(?<=[a-z])(?=[A-Z])", " ", text[:TITLE_CHARACTERS_MAX])
    words, ids, doubt = split(spaced), set[str](), {""}
    for name in name_assignments(spaced, words, items, _AS_TYPED):
        said = spaced[words[name.start].start : words[name.end - 1].end]
        least = Fit.PHRASE if name.end - name.start > 1 else Fit.ALL_WORDS
        if any(each.id in name.ids and fit(said, each.title) >= least for each in items):
            doubt = set()
        ids.update(name.ids)
    return ids and ids | doubt
