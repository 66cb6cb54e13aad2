"""A text that goes to a person is the typed one, less an address at most."""

import re
from dataclasses import replace
from random import Random

import pytest

from bot.core.chat_state import Dialog
from bot.understanding.values.orders import end_of_order, start_of_text
from tests.seeds import seeds
from tests.understanding.course import Course

SENT_TEXTS = ("text", "question", "reason", "feedback")
ADDRESSES = {
    "amara": (
        *(
            "",
            "",
            "",
            "tell the instructor that ",
            "please ask the prof: ",
            "Can you let my teacher know that ",
        ),
        *("message to the lecturer - ", "sag der Dozentin, dass ", "tell prof ", "regrade hw1: "),
    ),
    "okonkwo": (
        *(
            "",
            "tell everybody that ",
            "announce: ",
            "remind the class, ",
            "sag allen, dass ",
            "answer Q1: ",
            "answer Q1 ",
        ),
        *("give dmitri 12 points for hw1, ", "feedback for dmitri on hw1: "),
    ),
}
OPENINGS = (
    *(
        "",
        "",
        "I doubt that ",
        "I don't think ",
        "It is not true that ",
        "Never ",
        "No, ",
        "I am not sure if ",
    ),
    *("Sorry, but ", "Don't tell the class that ", "Ich glaube nicht, dass ", "Unless I say so, ", "hw2: "),
    *(
        "I want to say that ",
        "Nobody said ",
        "3 of us think ",
        "The professor said that ",
        "-5 means ",
        "you can, but ",
        "12, and ",
    ),
)
CLAUSES = (
    "I will be able to finish homework 2",
    "I'm sick and can't make the deadline",
    "there is no class on Friday",
    "the link doesn't work",
    "part 2 is wrong: see page 3",
    "ich kann morgen nicht kommen",
    'you need "two" copies,  not one',
    "my grade is right",
)
ENDINGS = ("", "", ".", "?", ". Can I get an extension?", ", or not", " - not really", "\nThanks, but no")


def is_accounted_for(text: str, dialog: Dialog) -> bool:
    """Staff also say wishes and values around a text. So its words may instead be on the card, as a value
    or as unused. "I want to say that" is itself an order, and so is "is wrong" between a comment's old and
    new text."""
    if dialog.command == "deductions" and "comment" in dialog.words:
        text = text.replace(" is wrong", "")
    shown = " ".join([*dialog.words.values(), dialog.suggested, *dialog.unused])
    return set(re.findall(r"\w+", text.removeprefix("I want to say that"))) <= set(re.findall(r"\w+", shown))


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(20))
async def test_a_person_gets_every_word_but_the_address(course: Course, seed: int) -> None:
    """Checks the text of the card, and of every command that is offered as a button."""
    random, checked, cut = Random(seed), 0, set()
    for user, addresses in ADDRESSES.items():
        person = await course.sign_in(user)
        for _round in range(60):
            address = random.choice(addresses)
            text = "".join(map(random.choice, (OPENINGS, CLAUSES, ENDINGS)))
            if user == "okonkwo" and not address and text.startswith("12,"):
                continue  # these are points
            shown = await person.say(address + text)
            state = person.state
            for dialog in filter(None, (state.dialog, *state.repeatable)):
                texts = (dialog.suggested, *(dialog.words.get(arg, "") for arg in SENT_TEXTS))
                for sent in (each for each in texts if not re.fullmatch(r"(Q\d+)?", each)):
                    checked += 1
                    # "hw2:" may be an address, if the command gets that assignment.
                    expected = text.removeprefix("hw2: ") if re.search(r"'A2\b", repr(dialog)) else text
                    is_whole = (address + text).endswith(sent) and sent.endswith(expected)
                    if not (is_whole or (user == "okonkwo" and is_accounted_for(expected, dialog))):
                        cut.add(f"{address + text!r} -> {dialog.command} {dialog.words} {shown!r}")
            await person.say("/cancel")
            course.store.save(person.chat, replace(person.state, dialog=None, repeatable=()))
            await person.say("/whoami")  # so that the next message is no correction
    assert checked >= 60
    assert not cut, "\n".join(sorted(cut))


@pytest.mark.parametrize(
    ("order", "more"),
    [
        ("tell prof", " I doubt that"),
        ("tell the instructor that", " the professor said that"),
        ("sag der Dozentin, dass", " ich"),
        ("let my teacher know in private:", ""),
        ("pass this on", ""),
        ("tell prof", " Sorry,"),
        ("", "The professor said that"),
        ("ask Professor Lindqvist nicely", ""),
        ("let Professor del Río know", ""),
        ("let Professor van der Berg know", ""),
    ],
)
def test_an_order_ends_before_the_writers_own_words(order: str, more: str) -> None:
    assert end_of_order(order + more) == len(order)


@pytest.mark.parametrize(
    "text", sorted({*OPENINGS, "I ", "It is ", "nobody said "} - {"I want to say that "})
)
@pytest.mark.parametrize(
    ("command", "order", "follows_value"),
    [
        ("answer", " ", True),
        ("answer", ": ", True),
        ("answer", " question, ", True),
        ("grade", ", ", True),
        ("grade", " with the comment ", True),
        ("feedback", " writeup: ", True),
        ("announce", "tell everybody that ", False),
        ("announce", "remind the class, ", False),
        ("announce", "sag allen, dass ", False),
        ("announce", "heads-up: ", False),
    ],
)
def test_the_words_after_an_order_belong_to_the_text(
    command: str, order: str, follows_value: bool, text: str
) -> None:
    """However many of them the tagger leaves out."""
    for space in re.finditer(r"^|(?<= )", text):
        gap = order + text[: space.start()]
        assert start_of_text(command, gap, follows_value=follows_value) == len(order), gap


@pytest.mark.parametrize(
    ("order", "corrects"),
    [("no, I meant ", True), ("please broadcast that ", False), (", then warn them that ", False)],
)
def test_an_order_may_begin_like_a_text(order: str, corrects: bool) -> None:
    assert start_of_text("announce", order, follows_value=False, corrects=corrects) == len(order)


@pytest.mark.slow
@pytest.mark.parametrize("question", ["is part 2 wrong or not", "do you want a break or not"])
async def test_a_poll_keeps_a_lone_choice_in_its_question(course: Course, question: str) -> None:
    person = await course.sign_in("okonkwo")
    await person.say(f"poll: {question}")
    assert person.state.dialog.words["question"] == question


def test_a_text_that_begins_with_but_keeps_the_clause_before_it() -> None:
    assert start_of_text("announce", "you can, but there is ", follows_value=False) == 0
