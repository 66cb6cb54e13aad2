"""How answers and their sources are shown, and /source, which opens a cited place."""

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import groupby, islice, pairwise
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import (
    Answer,
    Citation,
    FaqEntry,
    LmsClient,
    LmsError,
    Material,
    Outdated,
    Study,
    Thread,
)
from bot.commands.announcements.announcements import show_announcement
from bot.commands.assignments.assignments import assignment_card, find_assignment
from bot.commands.questions import router
from bot.commands.questions.source_pictures import SourcePicture
from bot.commands.questions.study_replies import (
    NOTHING_MORE,
    is_linked_outline,
    outline_lines,
    own_heading,
    study_line,
)
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import only_in_panel
from bot.core.dates import Calendar
from bot.core.declarations.args import Arg
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import GROUP, SIGNED_IN
from bot.core.errors import ignoring
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Document, OutgoingFile, Reply, Role, Unfinished
from bot.core.references import reference
from bot.core.richtext import Content, Marks, Text, bold, code, italic, join, lines, plain, quote
from bot.replies import button, card, doubtful_notes
from bot.replies.passage_places import page_of, place_words
from bot.replies.text_edits import describe_edits
from documents import fences
from documents.formats import Format, format_of

_WHICH_ANSWER = N_("Which question? Open it with /questions: its buttons show the sources.")
_NOTHING_TO_SHOW = {
    each.message: each
    for each in (
        N_("I found no example for this in the materials, apart from any shown above."),
        N_("I found no code for this in the materials, apart from any shown above."),
        N_("I found no formula for this in the materials, apart from any shown above."),
        NOTHING_MORE,
    )
}
"""The tutor's replies to a later turn that gets no quote."""
_NOTHING_RELATED = N_("I found nothing about this in the materials.")
_CLOSEST = N_("Closest in the course:")
FROM_CLASSROOM = "classroom"
"""The model of answers from assignments and announcements."""
SOURCES_MAX = 20
SAYS_OTHERWISE = "The course says otherwise:"
"""In stored answers of tutors up to 0.6.0: the line above quotes that contradict the question."""
AROUND_CHARACTERS = 1_000
"""The maximum shown before and after the cited place."""
PARAGRAPH_BORDER = "\n\n"
ADJACENT_CHARACTERS_MAX = 8
"""The longest gap between quotes that follow each other in the material: white space, and the marks of a
list."""
QUESTION_CHARACTERS_MAX = 200
"""A question or a heading above a quote is cut to this length."""


class SourceArgs(TypedDict):
    question: str | None
    number: int | None


@router.command(
    "source",
    N_("open a source that an answer cites"),
    "/source Q1",
    SIGNED_IN | GROUP,
    Arg(
        "question",
        _WHICH_ANSWER,
        parse=arguments.item_id("Q"),
        required=False,
        meaning=Meaning(Sort.ITEM, letters="Q", is_last_question=True),
    ),
    Arg(
        "number",
        N_("Which source? Its number."),
        parse=arguments.whole_number(1, SOURCES_MAX),
        required=False,
    ),
    aside=True,
    title=N_("Source"),
)
async def open_source(chat: Chat, values: SourceArgs) -> Reply:
    query_id, number = values["question"], values["number"] or 1
    if query_id is None:
        latest = await chat.lms.latest_own_thread() if chat.role is Role.STUDENT else None
        if latest is None:
            raise BadValue(_WHICH_ANSWER)
        query_id = latest.id
    sources = cited_places(await _answers(chat, query_id))
    if not sources:
        raise BadValue(_("That answer has no sources."))
    if number > len(sources):
        raise BadValue(
            ngettext(
                "The answer to {query} has one source.",
                "The answer to {query} has sources 1 to {count}.",
                len(sources),
                query=phrases.item_label(query_id),
            )
        )
    cited = sources[number - 1]
    cited_id = cited[0].material_id
    if arguments.is_item_id(cited_id, "A"):
        reply = await assignment_card(chat, await find_assignment(chat, cited_id))
        # Facts such as the deadline are not in the instructions.
        quotes = _best_parts(each for each in cited if not each.facts)
        return replace(reply, document=reply.document and replace(reply.document, quotes=quotes))
    if arguments.is_item_id(cited_id, "N"):
        return await show_announcement(chat, cited_id)
    material = await chat.lms.get(Material, cited_id)
    heading = ", ".join(
        part for part in (cited[0].heading, place_words(cited[0].place)) if part not in {"", material.title}
    )
    try:
        files, notes = await _page(chat, material, cited), []
    except LmsError:
        files, notes = [], [italic(_("I cannot show the page right now. The whole material has it."))]
    return card(
        material.title,
        *([italic(heading)] if heading else []),
        only_in_panel(_("Open in the reader"), _highlight(material.text, cited)),
        *notes,
        buttons=[button(_("The whole material"), "materials", material.id)],
        files=files,
        document=Document(
            material.id,
            quotes=_best_parts(cited),
            position=min(1.0, round(cited[0].start / max(1, len(material.text)), 4)),
            page=_page_number(cited[0]) or 1,
        ),
    )


def _best_parts(citations: Iterable[Citation]) -> tuple[str, ...]:
    return tuple(part for each in citations for part in each.best_parts)


def _marks(citation: Citation, offset: int = 0) -> Marks:
    return tuple((offset + mark.start, offset + mark.end) for mark in citation.marks)


def _page_number(citation: Citation) -> int | None:
    number = citation.place.removeprefix("page ")
    return int(number) if number.isdecimal() else None


async def _page(chat: Chat, material: Material, cited: Sequence[Citation]) -> list[OutgoingFile]:
    """The picture of the cited page, if the material is a PDF and the chat has no reader. Raises LmsError."""
    number = None if chat.incoming.draws_blocks else _page_number(cited[0])
    if material.file is None or format_of(material.file.name) is not Format.PDF or number is None:
        return []
    file, content = await chat.lms.page_picture(material.id, number, _best_parts(cited))
    return [OutgoingFile(file.name, file.media_type, content, picture=True)]


async def _answers(chat: Chat, query_id: str) -> Sequence[Answer]:
    """The answers of the question, or of its FAQ entry."""
    with ignoring("NOT_FOUND"):
        if chat.role is Role.GROUP:
            return (await chat.lms.tutor_turn(query_id)).answer_details
        if chat.role is not Role.ADMINISTRATOR:
            thread = await chat.lms.get(Thread, query_id)
            if thread.started_in_private:
                return thread.answer_details
    return ((await chat.lms.get(FaqEntry, query_id)).answer,)


def source(citation: Citation) -> str:
    """ "Syllabus, “Grading”, page 2"."""
    names = [citation.material_title] if citation.material_title else []
    if citation.heading not in {"", citation.material_title}:
        names.append(phrases.quoted(phrases.shorten(own_heading(citation), QUESTION_CHARACTERS_MAX)))
    return ", ".join(filter(None, [*(names or [_without_title(citation)]), place_words(citation.place)]))


def _without_title(citation: Citation) -> str:
    return _("Announcement") if citation.material_id.startswith("N") else _("FAQ")


def cited_places(answers: Iterable[Answer]) -> list[list[Citation]]:
    """The citations grouped by place and heading, in their order. Those without a valid id, which the tutor
    may have made up, are skipped."""
    found: dict[tuple[str, str, str], list[Citation]] = {}
    for answer in answers:
        for citation in answer.citations:
            if arguments.is_item_id(citation.material_id, "M", "A", "N"):
                found.setdefault((citation.material_id, citation.place, citation.heading), []).append(
                    citation
                )
    return list(found.values())


async def withdrawn_sources(lms: LmsClient, answers: Sequence[Answer]) -> set[str]:
    """The ids of the cited materials that were withdrawn. An answer only says that one of them was."""
    outdated = [answer for answer in answers if answer.outdated is Outdated.WITHDRAWN]
    withdrawn = set()
    for id_ in dict.fromkeys(cited[0].material_id for cited in cited_places(outdated)):
        try:
            if arguments.is_item_id(id_, "M") and (await lms.get(Material, id_)).withdrawn:
                withdrawn.add(id_)
        except LmsError as error:
            if error.code != "NOT_FOUND":
                raise
            withdrawn.add(id_)
    return withdrawn


def source_buttons(
    query_id: str, answers: Sequence[Answer], withdrawn: Collection[str] | None = None
) -> list[Button]:
    """One button for each cited place, and for each earlier answer. None for `withdrawn` materials.
    If they are not known, all sources of an answer count as withdrawn if one was."""
    buttons = []
    outlines = [each for each in answers if each.study is Study.OUTLINE]
    outlined = {each.material_id for one in outlines if not is_linked_outline(one) for each in one.citations}
    places = cited_places(answers)
    names = Counter(_short_name(cited[0]) for cited in places)
    for number, cited in enumerate(places, start=1):
        outdated = {answer.outdated for answer in answers if cited[0] in answer.citations}
        id_ = cited[0].material_id
        if (Outdated.WITHDRAWN in outdated) if withdrawn is None else (id_ in withdrawn):
            continue
        of_material = arguments.is_item_id(id_, "M")
        name = _short_name(cited[0])
        label = phrases.shorten(_("Open {item}", item=name)) + (f" ({number})" if names[name] > 1 else "")
        if id_ in outlined:
            label = phrases.shorten(_("Open {item}", item=phrases.quoted(cited[0].material_title)))
            buttons += [] if (whole := button(label, "materials", id_)) in buttons else [whole]
        elif arguments.is_item_id(id_, "A"):
            buttons.append(button(label, "assignments", id_))
        elif of_material and (Outdated.REPLACED in outdated or not any(citation.end for citation in cited)):
            buttons.append(button(label, "materials", id_))
        else:
            buttons.append(button(label, "source", query_id, str(number)))
    current = [answer for answer in answers if not answer.outdated]
    known = dict.fromkeys(citation.material_id for answer in current for citation in answer.citations)
    buttons += [
        button(reference(id_, _("Open the FAQ entry")), "faq", id_)
        for id_ in known
        if arguments.is_item_id(id_, "Q")
    ]
    return [each.as_choice for each in buttons]


def handover_button(thread: Thread) -> Button:
    """Hands the question to the instructors, by an empty follow-up."""
    label = (
        _("Pass this conversation to the instructor") if thread.tutor.continues else _("Ask the instructor")
    )
    return button(label, "followup", thread.id, "")


def _short_name(citation: Citation) -> str:
    """The name of a source on its button."""
    name = own_heading(citation) or citation.material_title
    return phrases.quoted(name) if name else _without_title(citation)


def _highlight(words: str, cited: Sequence[Citation]) -> Text:
    """Returns the cited text in its paragraphs, with the best parts in bold."""
    found = [each for each in cited if each.start < each.end <= len(words)]
    if not found:
        return join([phrases.excerpt(words, AROUND_CHARACTERS)])
    at, last = min(each.start for each in found), max(each.end for each in found)
    # The neighbouring paragraphs may belong to another heading.
    before, after = words[:at].rpartition(PARAGRAPH_BORDER)[2], words[last:].partition(PARAGRAPH_BORDER)[0]
    parts: list[Text | str] = [_ending(before, AROUND_CHARACTERS)]
    for start, end in sorted({span for each in found for span in _best_ranges(words, each)}):
        parts += [words[at:start], bold(words[max(at, start) : end])]
        at = max(at, end)
    return join([part for part in (*parts, words[at:last], _beginning(after, AROUND_CHARACTERS)) if part])


def _best_ranges(words: str, citation: Citation) -> Marks:
    """Returns nothing if the material does not have the quote at its position."""
    there = words[citation.start : citation.end]
    if citation.marks and there == citation.quote:
        return _marks(citation, citation.start)
    return ((citation.start, citation.end),) if _has_words(citation.quote, there) else ()


def _has_words(quoted: str, found: str) -> bool:
    """If the file was read again since the quote, white space and punctuation can differ."""
    return "".join(filter(str.isalnum, found)) in "".join(filter(str.isalnum, quoted)) and bool(quoted)


def _ending(words: str, characters_max: int) -> str:
    if len(words) <= characters_max:
        return words
    return "… " + words[-characters_max:].split(" ", 1)[-1]


def _beginning(words: str, characters_max: int) -> str:
    if len(words) <= characters_max:
        return words.rstrip()
    return words[:characters_max].rsplit(" ", 1)[0] + " …"


def tutor_draft(thread: Thread) -> Answer | None:
    """The tutor's answer, if an instructor can still endorse it: it is complete, and was not corrected."""
    answer = thread.tutor_answer
    if answer is None or not answer.is_complete:
        return None
    return None if any(each.correction for each in thread.answer_details) else answer


def answer_for_faq(thread: Thread) -> Answer | None:
    """Returns the answer that /publish adds to the FAQ: the staff's newest, or else the tutor's if it is
    endorsed."""
    vouched = (each for each in reversed(thread.answer_details) if not each.by_tutor or each.endorsed_by)
    return next(vouched, None)


def _abstention(answer: Answer) -> str:
    """Why the tutor cites nothing."""
    if answer.generated:
        return answer.text
    if answer.model == FROM_CLASSROOM:
        return str(answer.no_assignment or answer.text)
    if not answer.model:
        return _("The tutor cannot answer this question. An instructor can: hand it to them.")
    return str(_NOTHING_RELATED)


def _hint(citations: Sequence[Citation]) -> str:
    if not citations:
        return _("This is answered in the materials.")
    return _("This is answered in {sections}.", sections=_source_names(citations))


def answer_text(answer: Answer, calendar: Calendar) -> Text:
    """The answer below its author, as a thread or a notification shows it."""
    if answer.by_tutor and answer.outdated and not (answer.text or answer.citations):
        return lines(italic(_("The tutor's answer was removed, because its source was changed or hidden.")))
    if answer.by_tutor:
        author = [] if _is_written(answer) else [italic(_("From the tutor, a program:"))]
        shown = lines(*author, tutor_text(answer, calendar))
    elif not answer.author:
        shown = lines(italic(_("The endorsed answer:")), quote(answer.text))
    elif answer.correction:
        shown = lines(italic(_("Correction by {author}:", author=answer.author)), quote(answer.text))
    else:
        shown = lines(italic(_("From {author}:", author=answer.author)), quote(answer.text))
    notes = answer_notes(answer, calendar)
    return lines(shown, *notes) if notes else shown


def answer_notes(answer: Answer, calendar: Calendar) -> list[Text]:
    notes = [_("Endorsed by {author}.", author=answer.endorsed_by)] if answer.endorsed_by else []
    notes += doubtful_notes("".join(citation.quote for citation in answer.citations))
    notes += [_outdated(answer)] if answer.outdated else []
    notes += editors_note(answer)
    return [*map(italic, notes), *describe_edits(answer.edits, calendar)]


def editors_note(answer: Answer) -> list[str]:
    """Names the colleagues whose words stand under the author's name."""
    editors = sorted({each.author for each in answer.edits} - {answer.author, ""})
    return [_("With changes by {names}.", names=", ".join(editors))] if editors else []


def latest_answer(thread: Thread, calendar: Calendar) -> Text:
    """The reply to a student who has just asked the tutor, and so needs no line on who answers."""
    answer = thread.answer_details[-1]
    if not answer.by_tutor:
        return answer_text(answer, calendar)
    found_nothing = answer.abstained and answer.model and not (answer.citations or answer.generated)
    has_no_more = answer.text in _NOTHING_TO_SHOW
    if study_line(answer) or not (found_nothing and (has_no_more or thread.tutor.about_id)):
        return lines(tutor_text(answer, calendar, thread.id), *answer_notes(answer, calendar))
    if has_no_more and not thread.tutor.about_id:
        nothing = str(_NOTHING_TO_SHOW[answer.text])
    elif has_no_more:
        nothing = str(NOTHING_MORE)
    elif thread.tutor.is_about_feedback:
        nothing = _("I found nothing about this in your feedback.")
    else:
        nothing = _("I found nothing about this in {item}.", item=phrases.item_label(thread.tutor.about_id))
    return plain(nothing)


def unfinished_answer(thread: Thread, calendar: Calendar) -> Unfinished | None:
    """The tutor's answer as it is shown, while it may still get short answers."""
    answer = thread.tutor_answer
    if answer is None or not answer.short_answer_pending:
        return None
    return Unfinished(thread.id, tutor_text(answer, calendar))


def short_answers(question: str, answer: Answer) -> list[Text]:
    """The lines that GPT-2 has written, each below its question instead of above its quotes."""
    written = [(part.question, part.short_answer) for part in answer.parts]
    return [
        lines(quote(phrases.excerpt(asked, QUESTION_CHARACTERS_MAX)), _in_short(short))
        for asked, short in written or [(question, _short_answer(answer) or "")]
        if short and short != SAYS_OTHERWISE
    ]


def adds_to_quotes(question: str, answer: Answer) -> bool:
    """Whether GPT-2's lines have a word that is in neither the question nor the quotes, such as "No"."""
    written = " ".join([_short_answer(answer) or "", *(part.short_answer for part in answer.parts)])
    known = " ".join(
        [question, "a", "an", "the", "it", "is", "are", *(each.quote for each in answer.citations)]
    )
    return not set(re.findall(r"\w+", written.lower())) <= set(re.findall(r"\w+", known.lower()))


def earlier_turns(thread: Thread) -> list[Text]:
    """The opened item and the conversation before the question, with the beginning of each reply."""
    shown = [italic(_("Earlier in this conversation:"))] if thread.tutor.earlier else []
    if thread.tutor.about_id and not thread.tutor.is_about_feedback:
        shown.insert(0, italic(_("Asked about {item}", item=phrases.item_label(thread.tutor.about_id))))
    for turn in thread.tutor.earlier:
        quoted = " ".join(" ".join(_best_parts(turn.answer.citations)).split())
        written = turn.answer.text if turn.answer.generated else ""
        reply = written or quoted or _source_names(turn.answer.citations) or str(_NOTHING_RELATED)
        shown.append(quote(phrases.excerpt(turn.text, QUESTION_CHARACTERS_MAX)))
        shown.append(plain(_("The tutor: {reply}", reply=phrases.excerpt(reply, QUESTION_CHARACTERS_MAX))))
    return shown


def _outdated(answer: Answer) -> str:
    if answer.outdated is Outdated.REPLACED:
        return _("Outdated: the text that this answer quotes was changed.")
    if (answer.abstained or answer.hint) and not any(citation.quote for citation in answer.citations):
        return _("Outdated: the material that this answer names was withdrawn.")
    return _("Outdated: the material that this answer quotes was withdrawn.")


def tutor_text(answer: Answer, calendar: Calendar, query_id: str = "") -> Text:
    """The tutor's answer itself. With `query_id`, the sections of an outline are links."""
    if line := study_line(answer):
        is_outline = answer.study is Study.OUTLINE
        return lines(
            line, *(outline_lines(answer, query_id) if is_outline else passages(answer.citations, calendar))
        )
    if answer.parts and not answer.generated:
        return join(_parts(answer, calendar), PARAGRAPH_BORDER)
    if answer.abstained and answer.citations and not answer.generated:
        return lines(_CLOSEST, *passages(answer.citations, calendar))
    if answer.abstained or answer.hint:
        words = _abstention(answer) if answer.abstained else _hint(answer.citations)
        return lines(calendar.reread(words, calendar.absolute))
    if (short := None if answer.generated else _short_answer(answer)) is None:
        warning = italic(_("From the tutor, written by a language model; it may be wrong:"))
        return lines(*([warning] if answer.generated else []), *_free_text(answer, calendar))
    return lines(*([bold(_in_short(short))] if short else []), *passages(answer.citations, calendar))


def _is_written(answer: Answer) -> bool:
    return answer.generated and not (answer.abstained or answer.hint)


def written_text(text: str) -> Text:
    """A model's words as quotes and blocks of code. No other Markdown is read, so nothing is loaded."""
    blocks = (each for each in fences.typed_blocks(text) if "\n" in text[each.start : each.end])
    parts = (part for part in fences.split(text, blocks) if part)
    return join(
        quote(part) if isinstance(part, str) else code(part.body.removesuffix("\n")) for part in parts
    )


def _free_text(answer: Answer, calendar: Calendar) -> list[Text | str]:
    """The answer's text, then the quotes. If the text already has all of them, only their sources."""
    text = written_text(answer.text)
    if not answer.generated or all(citation.quote in answer.text for citation in answer.citations):
        sources = _("Sources: {sources}", sources=_source_names(answer.citations))
        return [text, sources] if answer.citations else [text]
    return [text, "", bold(_("Quoted from the course:")), *passages(answer.citations, calendar)]


def _in_short(short: str) -> str:
    return (
        _("The course says otherwise:") if short == SAYS_OTHERWISE else _("In short: {answer}", answer=short)
    )


def _parts(answer: Answer, calendar: Calendar) -> Iterator[Text]:
    """A block for each question of the message."""
    citations = iter(answer.citations)
    for number, part in enumerate(answer.parts, start=1):
        cited = list(islice(citations, part.citation_count))
        shown: list[Content]
        if part.hint:
            shown = [calendar.reread(_hint(cited), calendar.absolute)]
        elif part.abstained:
            shown = [str(_CLOSEST if cited else _NOTHING_RELATED), *passages(cited, calendar)]
        else:
            shown = [
                *([_in_short(part.short_answer)] if part.short_answer else []),
                *passages(cited, calendar),
            ]
        yield lines(bold(f"{number}. {phrases.shorten(part.question, QUESTION_CHARACTERS_MAX)}"), *shown)


def _by_passage(citations: Sequence[Citation]) -> list[list[Citation]]:
    """Consecutive citations of the same page, or else of the same heading, are one passage."""
    groups = groupby(
        citations, lambda each: (each.material_id, page_of(each.place), each.heading or each.place)
    )
    return [list(passage) for _key, passage in groups]


def passages(citations: Sequence[Citation], calendar: Calendar) -> list[Text]:
    """The quotes of materials and the FAQ below their title and heading, since they can have many lines."""
    shown: list[Text] = []
    for passage in _by_passage(citations):
        first = passage[0]
        if arguments.is_item_id(first.material_id, "A", "N") or not first.material_title:
            shown += [_quoted(citation, calendar) for citation in passage]
            continue
        shown += [Text()] if shown and first.quote else []
        style = code if format_of(first.material_title) is Format.CODE else quote
        text, marks = _joined_quotes(passage)
        if first.quote and (page := page_of(first.place)):
            shown.append(Text((SourcePicture.of(passage, page, source(first), style(text, marks=marks)),)))
        else:
            shown += [italic(source(first)), *([style(text, marks=marks)] if first.quote else [])]
    return shown


def _joined_quotes(passage: Sequence[Citation]) -> tuple[str, Marks]:
    """Returns the quotes below each other, with "…" where text is left out, and their marks."""
    text, marks = passage[0].quote, _marks(passage[0])
    for before, citation in pairwise(passage):
        text += "\n" if 0 <= citation.start - before.end <= ADJACENT_CHARACTERS_MAX else "\n…\n"
        marks += _marks(citation, len(text))
        text += citation.quote
    return text, marks


def _short_answer(answer: Answer) -> str | None:
    """The short answer before the quotes, empty if there is none. None if the answer does not consist of its
    quotes."""
    quoted = "".join("".join(citation.quote for citation in answer.citations).split())
    if not quoted:
        return None
    short, _, rest = answer.text.partition("\n\n")
    for above, below in (("", answer.text), (short, rest)):
        if "".join(below.split()) == quoted:
            return above
    return None


def _quoted(citation: Citation, calendar: Calendar) -> Text:
    """The quote; facts about an assignment are shown in the language and time zone of the chat."""
    text = citation.quote
    if citation.facts:
        first, *others = citation.facts
        facts = [first.with_values(it=phrases.quoted(citation.heading)), *others]
        return quote("\n".join(fact.with_times(calendar.until) for fact in facts))
    where = calendar.reread(source(citation), calendar.absolute)
    return join((quote(text, marks=_marks(citation)), plain(f" ({where})"))) if text else plain(where)


def _source_names(citations: Sequence[Citation]) -> str:
    return "; ".join(dict.fromkeys(map(source, citations)))
