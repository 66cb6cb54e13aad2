"""A text that goes to a person is the typed one, less an address at most."""

from __future__ import annotations

import re
from dataclasses import replace
from random import Random

import pytest

from tests.seeds import seeds
from tests.understanding.course import Course

CUT_MAX, REVERSED_MAX = 18, 2
"""Of 120 messages. The tagger's targets are 0.85 right, and 0.02 with a silent loss."""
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
_NEGATION = re.compile(r"\b(?:no|not|never|nobody|doubt|unless|nicht|\w+n't)\b", re.IGNORECASE)


@pytest.mark.slow
@pytest.mark.parametrize("seed", seeds(20))
async def test_a_person_gets_every_word_but_the_address(course: Course, seed: int) -> None:
    """Checks the text of the card, and of every command that is offered as a button."""
    random, checked = Random(seed), 0
    cut, reversed_silently = {}, {}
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
                texts = (dialog.words.get(arg, "") for arg in SENT_TEXTS)
                for sent in (each for each in texts if not re.fullmatch(r"(Q\d+)?", each)):
                    checked += 1
                    # "hw2:" may be an address, if the command gets that assignment.
                    expected = text.removeprefix("hw2: ") if "A2" in dialog.words.values() else text
                    if not (sent.endswith(expected) and (address + text).endswith(sent)):
                        cut[address + text] = sent
                        told = " ".join([sent, *dialog.unused, shown.partition("After this comes")[2]])
                        if set(_NEGATION.findall(text)) - set(_NEGATION.findall(told)):
                            reversed_silently[address + text] = told
            await person.say("/cancel")
            course.store.save(person.chat, replace(person.state, repeatable=()))
            await person.say("/whoami")  # so that the next message is no correction
    assert checked >= 60
    assert len(cut) <= CUT_MAX, cut
    assert len(reversed_silently) <= REVERSED_MAX, reversed_silently
