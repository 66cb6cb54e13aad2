"""Questions, choices and explanations as the chat shows them, with code in a fixed-width font."""

import re
from collections.abc import Iterable, Sequence
from string import ascii_lowercase

from bot.client import QuizAnswer, QuizQuestion
from bot.content.quiz_formats.markdown import formatted
from bot.content.quiz_formats.matching import how_to_match, pairs_of
from bot.content.quiz_formats.partial_credit import answer_of, choice_percents, shown_percent
from bot.content.quiz_formats.quiz_text import points_note, right_number, with_unit
from bot.core import phrases
from bot.core.blocks import Listing, Row
from bot.core.i18n import N_, _, ngettext, unless_zero
from bot.core.messages import Button
from bot.core.richtext import Style, Text, code, formatted_quote, join, lines, plain, with_formulas
from documents.formulas.latex import formula_as_text
from protos.limits import essay_characters_max

EXCERPT_CHARACTERS_MAX = 100
OPINION = N_("There is no right answer. Your instructors see what you choose.")


def has_code(text: Text) -> bool:
    return any(span.style is Style.CODE for span in text.spans)


def in_a_row(*parts: Text | str) -> Text:
    """Joins the parts with spaces. A block of code gets lines of its own, to keep its indentation."""
    row = Text()
    for part in (plain(each) if isinstance(each, str) else each for each in parts):
        if row.spans and part.spans:
            meeting = (row.spans[-1], part.spans[0])
            is_block = any(span.style is Style.CODE and "\n" in span.text for span in meeting)
            ends_with_code = row.spans[-1].style is Style.CODE and "\n" in row.plain
            row += plain("\n" if is_block or ends_with_code else " ")
        row += part
    return row


def fill_in(sentence: str, **texts: Text) -> Text:
    """Puts the texts into a translated sentence, which has "{name}" for each."""
    parts = re.split(r"\{(\w+)\}", sentence)
    row = Text()
    for at, part in enumerate(parts):
        text = texts[part] if at % 2 else plain(part)
        is_block = at % 2 and has_code(text) and "\n" in text.plain
        row += (
            join(["\n" if row.plain else "", text, "\n" if any(parts[at + 1 :]) else ""])
            if is_block
            else text
        )
    return row


def question_text(question: QuizQuestion) -> Text:
    return formatted(question.text, with_bold=True)


def points_of(question: QuizQuestion) -> str:
    """ "2 points"; empty for an ungraded essay or opinion."""
    is_ungraded = (question.opinion or question.essay) and not question.maximum
    return "" if is_ungraded else ngettext("{count} point", "{count} points", question.maximum / 100)


def heading(question: QuizQuestion) -> Text:
    """The question with its points."""
    text = question_text(question)
    return in_a_row(text, points_note(question)) if points_of(question) else text


def question_excerpt(question: QuizQuestion) -> Text:
    """The beginning of the question, or all of it if it has code."""
    text = question_text(question)
    return text if has_code(text) else with_formulas(excerpt(text.plain))


def question_title(question: QuizQuestion) -> str:
    """The beginning of the question for a title or a button, where no formula is typeset."""
    pieces = (
        formula_as_text(span.text.strip("$")) if span.style is Style.FORMULA else span.text
        for span in question_text(question).spans
    )
    return excerpt("".join(pieces))


def lettered_choices(question: QuizQuestion) -> list[Text]:
    """ "a) the client" for each choice."""
    choices = zip(ascii_lowercase, question.choices, strict=False)
    return [in_a_row(f"{letter})", formatted(choice)) for letter, choice in choices]


def numbered_items(question: QuizQuestion) -> list[Text]:
    """ "1) the leader" for each item of a matching question."""
    return [in_a_row(f"{number})", formatted(item)) for number, item in enumerate(question.items, start=1)]


def _pair(item: str, choice: str) -> Text:
    return in_a_row(formatted(item), "→", formatted(choice))


def choice_buttons(question: QuizQuestion, call: str) -> tuple[Button, ...]:
    """A button for each choice, which sends its label as the last argument of `call`."""
    letters = ascii_lowercase[: len(question.choices)]
    return tuple(Button(letter, f"{call}:{letter})").as_choice for letter in letters)


def to_answer(question: QuizQuestion, quiz: Sequence[QuizQuestion], *, with_points: bool = True) -> Text:
    """The question as a student gets it."""
    if question.essay:
        how = _(
            "Write your answer in one or more messages, of up to {count} characters in all.",
            count=essay_characters_max(sum(each.essay for each in quiz)),
        )
    elif question.items:
        how = how_to_match(question)
    elif question.opinion:
        how = str(OPINION)
        how += " " + _("Type the letters of all that apply, for example: a b") if question.choose_all else ""
    elif question.short_text:
        how = _("Type your answer. Capitals matter.") if question.match_case else _("Type your answer.")
    elif not question.choices:
        how = _("Type a number in {unit}.", unit=question.unit) if question.unit else _("Type a number.")
    elif question.choose_all:
        how = _("Choose all right answers: type their letters, for example: a b")
    else:
        how = ""
    text = heading(question) if with_points else question_text(question)
    return lines(text, *numbered_items(question), *lettered_choices(question), *([how] if how else []))


def marked_choices(question: QuizQuestion) -> list[Text]:
    """ "✓ a majority" or "○ the client" for each choice. Of a matching question, first the right pairs."""
    if question.items:
        pairs = pairs_of(question)
        return [
            in_a_row("✓", _pair(item, each)) if item else in_a_row("○", formatted(each))
            for item, each in pairs
        ]
    percents = [f"({shown_percent(each)})" for each in choice_percents(question)]
    return [
        in_a_row(
            "✓" if place in question.right else "○",
            formatted(choice),
            *([percents[place]] if question.partial_credit else []),
        )
        for place, choice in enumerate(question.choices)
    ]


def _typed_credit(question: QuizQuestion) -> list[Text]:
    """ "○ Lutetia (50%)" for each partly right text or number."""
    return [
        in_a_row("○", text_answer(question, answer_of(each)), f"({shown_percent(each.percent)})")
        for each in question.partial_credit
    ]


def chosen_texts(question: QuizQuestion, places: Iterable[int | None]) -> Text:
    if question.items:
        pairs = zip(question.items, places, strict=False)
        return join([_pair(item, "?" if at is None else question.choices[at]) for item, at in pairs], "; ")
    choices = [formatted(question.choices[place]) for place in places if place is not None]
    return join(choices, "\n\n" if any("\n" in choice.plain for choice in choices) else "; ")


def choices_by_item(answer: QuizAnswer) -> list[int | None]:
    """The choice for each item of a matching question, or None."""
    choices: list[int | None] = list(answer.choices)
    for item in answer.open_items:
        choices.insert(item, None)
    return choices


def given_answer(question: QuizQuestion, answer: QuizAnswer) -> Text:
    """A student's answer. Of an essay, only the beginning."""
    if question.essay or "\n" in answer.text:
        return plain(excerpt(answer.text))
    if question.short_text:
        return text_answer(question, answer.text)
    if question.items:
        return chosen_texts(question, choices_by_item(answer))
    return (
        chosen_texts(question, answer.choices)
        if question.choices
        else plain(with_unit(question, answer.number))
    )


def excerpt(text: str) -> str:
    return phrases.excerpt(" ".join(text.split()), EXCERPT_CHARACTERS_MAX)


def text_answer(question: QuizQuestion, text: str) -> Text:
    """Shows a short text as code if its capitals matter."""
    return code(text) if question.match_case else plain(text)


def right_answer(question: QuizQuestion) -> Text:
    """ "the client", "9.81 ± 0.01"; empty while it is hidden."""
    if question.short_text:
        return join([text_answer(question, text) for text in question.texts], " / ")
    return chosen_texts(question, question.right) if question.choices else plain(right_number(question))


def explanation_lines(question: QuizQuestion) -> list[Text]:
    if not question.explanation:
        return []
    _mark, *spans = in_a_row(">", formatted(question.explanation, with_bold=True)).spans
    return [formatted_quote(Text(tuple(spans)))]


def describe(questions: Iterable[QuizQuestion], before: Sequence[QuizQuestion] = ()) -> Listing:
    """Shows the questions with their right answers, for an instructor to check. Omits those that are the same
    in `before`."""
    rows = [
        Row(
            _("Question {number}", number=place),
            [points_of(question), *_extras(question)],
            body=with_key(question),
        )
        for place, question in enumerate(questions, start=1)
        if place > len(before) or question != before[place - 1]
    ]
    return Listing(rows)


def with_key(question: QuizQuestion) -> Text:
    return lines(question_text(question), *_key_lines(question), *explanation_lines(question))


def _extras(question: QuizQuestion) -> list[str]:
    return [
        *([_("group “{name}”", name=question.group)] if question.group else []),
        *unless_zero("{count} picture", "{count} pictures", len(question.pictures)),
        *([_("fixed order")] if question.fixed_choices else []),
    ]


def _key_lines(question: QuizQuestion) -> list[Text | str]:
    if question.essay:
        return [
            _("Students write a text, which you grade.") if question.maximum else _("Students write a text.")
        ]
    if question.short_text:
        how = (
            _("Students type one of these texts, with the same capitals:")
            if question.match_case
            else _("Students type one of these texts:")
        )
        return [
            how,
            *(in_a_row("✓", text_answer(question, text)) for text in question.texts),
            *_typed_credit(question),
        ]
    if not question.choices:
        return [f"= {right_number(question)}", *_typed_credit(question)]
    if question.items:
        how = _("Students match these pairs, and each right one earns its share:")
    elif question.opinion and question.choose_all:
        how = _("No answer is right or wrong. Students choose any number:")
    elif question.opinion:
        how = _("No answer is right or wrong. Students choose one:")
    elif question.choose_all:
        how = _("Students select all that apply:")
    else:
        how = _("Students choose one, and each right one counts:") if len(question.right) > 1 else ""
    return [*([how] if how else []), *marked_choices(question)]
