"""Finds the text around the last answer that the student has not read yet."""

from dataclasses import replace

from tutor.conversation import Conversation
from tutor.paragraphs import Paragraph, taught_paragraphs
from tutor.selection import NOTHING, Selection

SUBJECT_WEIGHT = 0.4
"""The weight of the share of the subject's terms in a paragraph, relative to its closeness."""
VALUE_MIN = 0.58
"""With this weight, a paragraph of another section must name the subject."""


def select_more(conversation: Conversation) -> Selection:
    """The reply to "tell me more": the closest unread paragraph."""

    def value(paragraph: Paragraph) -> float:
        closeness = conversation.closeness(*paragraph.units[0])
        return closeness and closeness + SUBJECT_WEIGHT * conversation.subject_share(paragraph.with_heading)

    best = max(unread_paragraphs(conversation), key=value, default=None)
    if best is None or value(best) < VALUE_MIN:
        return NOTHING
    closeness = conversation.closeness(*best.units[0])
    return Selection(best.spans(conversation.passages), closeness, conversation.is_focus_sure)


def unread_paragraphs(conversation: Conversation) -> list[Paragraph]:
    """Returns what follows the last quoted unit of each paragraph."""
    rests = []
    for each in taught_paragraphs(conversation.passages):
        read = (at for at, placed in enumerate(each.units, 1) if conversation.has_shown(*placed))
        if rest := each.units[max(read, default=0) :]:
            (number, first), *others = rest
            rests.append(replace(each, units=((number, replace(first, lead=None)), *others)))
    return rests
