"""The lines and buttons of the tutor's replies that are no plain answers."""

from __future__ import annotations

from itertools import groupby

from bot.client import Answer, Study, Thread
from bot.commands.quizzes.practice import PRACTICE
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.i18n import N_, _
from bot.core.messages import Button
from bot.core.richtext import Text, bold, italic, quote
from bot.replies import button

_ABOVE_QUOTES = {
    Study.OUTLINE: N_("An outline in key sentences:"),
    Study.TASK: N_("I do not solve tasks. These parts of the course are closest to this one:"),
    Study.BELIEF: N_("I cannot tell for sure whether that is right. Compare it with this:"),
    Study.OWN_RESULT: N_("I cannot check your own result. Compare your steps with this:"),
    Study.EXAM: N_("I cannot know what an exam will ask. The course says this:"),
    Study.EXAMPLE: N_("An example may help:"),
    Study.OTHER_WORDS: N_("The same material explains more:"),
    Study.DEFINITION: N_("The answer uses this term:"),
    Study.SECTION_BEFORE: N_("This comes before it:"),
}
_WITHOUT_QUOTES = {
    Study.HANDING_IN: N_(
        "The materials have no further rule on this. In your own chat with me, /submit takes your files, and "
        "/submissions shows what has arrived. If in doubt, write to an instructor."
    ),
    Study.TASK: N_("I do not solve tasks, and found no section for this one. Which of its terms is unclear?"),
    Study.OWN_RESULT: N_("I cannot check your own result. Name the method, and I will look it up."),
    Study.EXAM: N_("I cannot know what an exam will ask, and found nothing about that in the materials."),
    Study.UNCLEAR: N_("What is unclear? Name the term or the topic."),
    Study.PRACTICE: N_("I have no other passage on this. Try a question, or tell me which word is unclear."),
    Study.PERSON: N_("I have nothing more on this. A person can explain it in another way."),
}
_LABELS = {
    Study.UNCLEAR: N_("I don't understand"),
    Study.EXAMPLE: N_("Show an example"),
    Study.OTHER_WORDS: N_("Explain more"),
    Study.SECTION_BEFORE: N_("The section before"),
    Study.PRACTICE: N_("Try a question"),
}


def study_line(answer: Answer) -> str:
    """Says what kind of reply it is. Empty for a plain answer."""
    lines = _ABOVE_QUOTES if answer.citations else _WITHOUT_QUOTES
    return str(lines.get(answer.study, "")) if answer.study else ""


def outline_lines(answer: Answer) -> list[Text]:
    shown: list[Text] = []
    for title, cited in groupby(answer.citations, lambda each: each.material_title):
        shown += [Text(), bold(title)]
        for heading, section in groupby(cited, lambda each: each.heading):
            shown += [] if heading in {"", title} else [italic(heading)]
            sentences = [" ".join(each.quote.removeprefix("- ").split()) for each in section if each.quote]
            shown += [quote(" … ".join(sentences))] if sentences else []
    return shown


def step_label(study: Study, answer: Answer) -> str:
    if study is Study.DEFINITION:
        return phrases.shorten(_("Define “{term}”", term=answer.next_term))
    return str(_LABELS.get(study, ""))


def handing_in_buttons() -> list[Button]:
    to_instructor = button(_("Write to an instructor"), "personal")
    return [button(_("Hand in"), "submit"), menu_button("submissions"), to_instructor]


def step_buttons(thread: Thread) -> list[Button]:
    """Only the asker can take a step."""
    if (answer := thread.tutor_answer) is None or not thread.own:
        return []
    if answer.study is Study.HANDING_IN:
        return handing_in_buttons()
    return [
        button(label, "quiz", PRACTICE, thread.id)
        if study is Study.PRACTICE
        else button(label, "ask", "tutor", f"step={thread.id}/{study.value}")
        for study in answer.next_steps
        if (label := step_label(study, answer))
    ]
