"""A text that goes to a person is the typed one, less an address at most."""

from __future__ import annotations

import re
from dataclasses import replace
from random import Random

import pytest

from bot.understanding.address import end_of_address, names_only_item
from bot.understanding.current_model import load_model
from bot.understanding.intents import intents
from bot.understanding.names import Names
from bot.understanding.sentence import read_sentence
from bot.understanding.values.texts import SENT_TEXTS
from tests.seeds import seeds
from tests.understanding.course import Course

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
_NEGATION = re.compile(r"\b(?:no|not|never|nobody|doubt|unless|nicht|\w+n't)\b", re.IGNORECASE)


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(20))
async def test_a_person_gets_every_word_but_the_address(course: Course, seed: int) -> None:
    """Checks the text of the card, and of every command that is offered as a button."""
    random, checked = Random(seed), 0
    for user, addresses in ADDRESSES.items():
        person = await course.sign_in(user)
        for _round in range(60):
            address = random.choice(addresses)
            text = "".join(map(random.choice, (OPENINGS, CLAUSES, ENDINGS)))
            if user == "okonkwo" and not address and text.startswith("12,"):
                continue  # these are points
            await person.say(address + text)
            state = person.state
            for dialog in filter(None, (state.dialog, *state.repeatable)):
                template = intents()[dialog.intent].templates[0] if dialog.intent in intents() else None
                for arg, word in template.words.items() if template else ():
                    if word.strip("{}") in SENT_TEXTS and (sent := dialog.words.get(arg)):
                        if dialog.command == "submit":  # its card lists what is not part of the work
                            sent += "".join(dialog.unused)
                        assert (address + text).endswith(sent), (address + text, sent)
                        # Without another address, "hw2:" may be one, if the command gets that assignment.
                        names_it = not address and "A2" in dialog.words.values()
                        expected = text.removeprefix("hw2: ") if names_it else text
                        assert sent.endswith(expected), (address + text, sent, dialog.words)
                        assert _NEGATION.findall(sent) == _NEGATION.findall(text)
                        checked += 1
            await person.say("/cancel")
            course.store.save(person.chat, replace(person.state, repeatable=()))
    assert checked >= 60


@pytest.mark.parametrize(
    ("address", "text"),
    [
        ("tell the instructor that", "I am late"),
        ("tell the prof", "i want to drop"),
        ("", "tell the prof that is wrong"),
        ("ask the teacher", "if we may use python"),
        ("I have a question for the TA:", "is it graded?"),
        ("kannst du dem Prof sagen, dass", "ich krank bin"),
        ("announce", "no class today"),
        ("tell section B that", "we start late"),
        ("tell the prof", '"no"'),
        ("", "I doubt that I will be able to finish"),
        ("", "don't tell the prof that I am late"),
        ("", "tell professor nobody i know can open the link"),
        ("", "sag prof nicht dass ich krank bin"),
        ("", "I told the prof that I am late"),
        ("", "I will tell the prof that I am late"),
        ("", "tell the prof hw2 is too long"),
        ("", "tell the prof and nobody else that I am late"),
        ("", "this class, honestly, is too hard"),
        ("", "the professor is wrong: see page 3"),
        ("", "tell everybody -5 points is the penalty"),
    ],
)
def test_only_words_that_just_name_the_recipient_are_an_address(address: str, text: str) -> None:
    message = f"{address} {text}".strip()
    assert message[: end_of_address(read_sentence(message, Names(), load_model().vocabulary))] == address


@pytest.mark.parametrize(
    ("beginning", "is_address"),
    [
        ("give S2 18 points,", True),
        ("answer the question about scans:", True),
        ("answer Q1: no,", False),
        ("answer Q1 ok,", False),
        ("answer Q1 a,", False),
        ("answer Q1 12,", False),
        ("answer Q1 A2:", False),
        ("A2:", False),
        ("give S2 18 points, 12,", False),
        ("give S2 18 out of 20,", True),
        ("answer Q1: you can,", False),
        ("give S2 18 points, not bad,", False),
        ("give S2 18 points, say", False),
        ("feedback for S2 the", False),
    ],
)
def test_only_what_names_the_item_is_left_out_of_a_comment(beginning: str, is_address: bool) -> None:
    sentence = read_sentence(f"{beginning} more words", Names(), load_model().vocabulary)
    assert names_only_item(sentence, len(beginning), has_points="give" in beginning) == is_address
