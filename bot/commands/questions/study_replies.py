"""The lines and buttons of the tutor's replies that are no plain answers."""

from itertools import groupby

from bot.client import Answer, Citation, Study, Thread
from bot.commands.quizzes.practice import PRACTICE
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Listing, Row
from bot.core.i18n import N_, _
from bot.core.messages import Button
from bot.core.richtext import Text, bold, italic, quote
from bot.replies import button
from bot.replies.passage_places import place_words

NOTHING_MORE = N_("I found nothing more on this in the course than what I have shown.")
_ABOVE_QUOTES = {
    Study.OUTLINE: N_("An outline in key sentences:"),
    Study.TASK: N_("I do not solve tasks. These parts of the course are closest to this one:"),
    Study.BELIEF: N_("I cannot tell for sure whether that is right. Compare it with this:"),
    Study.OWN_RESULT: N_("I cannot check your own result. The course describes the method here:"),
    Study.EXAM: N_("I cannot know what an exam will ask. The course says this:"),
    Study.EXAMPLE: N_("An example may help:"),
    Study.OTHER_WORDS: N_("The same material explains more:"),
    Study.DEFINITION: N_("This explains a term of the answer:"),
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
    Study.PERSON: NOTHING_MORE,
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
    if is_linked_outline(answer):
        return _("An outline of the sections:")
    marked = [part for each in answer.citations if each.marks for part in each.best_parts]
    if answer.study is Study.DEFINITION and marked:
        return _("The answer uses the term “{term}”:", term=marked[0])
    lines = _ABOVE_QUOTES if answer.citations else _WITHOUT_QUOTES
    return str(lines.get(answer.study, "")) if answer.study else ""


def own_heading(citation: Citation) -> str:
    """Slides often repeat the title of their lecture."""
    return citation.heading.removeprefix(f"{citation.material_title}: ")


def is_linked_outline(answer: Answer) -> bool:
    """Whether it names sections instead of quoting them."""
    cited = answer.citations
    return answer.study is Study.OUTLINE and bool(cited) and not any(each.quote for each in cited)


def outline_lines(answer: Answer, query_id: str) -> list[Text]:
    shown: list[Text] = []
    if is_linked_outline(answer):
        places = dict.fromkeys(
            (each.material_title, own_heading(each), each.place) for each in answer.citations
        )
        for title, numbered in groupby(enumerate(places, 1), lambda each: each[1][0]):
            rows = [
                Row(
                    heading or title,
                    [place_words(place)],
                    button=button(heading or title, "source", query_id, str(number)) if query_id else None,
                )
                for number, (_title, heading, place) in numbered
            ]
            shown.append(Text((Listing(rows, title),)))
        return shown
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
