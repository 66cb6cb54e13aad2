"""Recording adapts the wording of a transcript, and never a rule."""

import pytest

from bot.adapters.transcript import parse
from bot.adapters.transcript_player import TranscriptFailed
from tests.transcripts import recording
from tests.transcripts.played import Played


async def recorded(tmp_path, line, reply, refused=False):
    class Stage:
        async def say(self, speaker, action):
            player.next_is_refusal = refused
            player.receive(speaker, reply, ["open:A1"])

    path, changed = tmp_path / "one.txt", []
    path.write_text(f"# A comment.\n\n@ada > /go\n{line}\n", "utf-8")
    player = recording.RecordingPlayer(Stage(), print, 0.001, changed, adapts=True)
    await player.play(parse(path.name, path.read_text("utf-8")))
    recording.write(path, changed)
    return path.read_text("utf-8").removeprefix("# A comment.\n\n@ada > /go\n").removesuffix("\n")


@pytest.mark.parametrize(
    ("line", "reply", "new"),
    [
        ("< Welcome, Ada…", "Welcome, Ada! Try /help.", "< Welcome, Ada…"),
        ("< Welcome, Ada…", "Hello, Ada! Try /help.", "< Hello, Ada…"),
        ("< … Late work is accepted …", "Essay Late work is allowed [Go]", "< … Late work is allowed …"),
        ("< Due …2037… [Open]", "Due on 1 May 2037 at noon [Open] [Move]", "< Due …2037… [Open] [Move]"),
        (r"< Code {C=\d{2}} is ok => {A=A\d+}", "Code 12 is new", r"< Code {C=\d{2}} is new => {A=A\d+}"),
        ("< Essay; not handed in", "Old essay; not handed in", "< Old essay; not handed in"),
        ("@ada << Your date has changed", "Note: Your date has moved [Open]", "@ada << Your date has moved"),
        ("< Saved…", "Done [Open]", "< Done [Open]"),
        ("<", "Due in 3 days (Fri 6 Nov 2020 18:00 UTC)", "< Due in … (… UTC)"),
    ],
)
async def test_only_the_words_that_differ_change(tmp_path, line, reply, new):
    assert await recorded(tmp_path, line, reply) == new


@pytest.mark.parametrize("line", ["<", "< The limit is 20."])
async def test_a_refusal_gets_its_mark(tmp_path, line):
    assert await recorded(tmp_path, line, "The limit is 20.", refused=True) == "<! The limit is 20."


@pytest.mark.parametrize(
    ("line", "reply", "refused", "why"),
    [
        ("<! The limit is 20.", "The limit is 30.", True, "marked with !"),
        ("<! The limit is 20.", "Saved.", False, "marked with !"),
        ("< You have no grades yet.…", "You have 2 grades.", False, "no longer says"),
        ("< Late work is accepted.", "Late work is not accepted.", False, "now says"),
        ("< Saved the grade.", "Cannot save the grade.", True, "is a refusal"),
        (r"< Your code is {C=\d+}", "Your code is gone", False, "no reply is like it"),
        ("<< Your essay was graded", "Welcome", False, "no reply is like it"),
        ("< Saved. => S1", "Stored.", False, "data of the buttons"),
    ],
)
async def test_a_rule_is_never_recorded(tmp_path, line, reply, refused, why):
    with pytest.raises(TranscriptFailed, match=why):
        await recorded(tmp_path, line, reply, refused)


async def test_a_refusal_without_its_mark_fails_until_it_is_recorded(tmp_path):
    path = tmp_path / "one.txt"
    path.write_text("@ada > /grades\n< Please /login…\n", "utf-8")
    for name, record in [("before", False), ("recording", True), ("after", False)]:
        (tmp_path / name).mkdir()
        _, failure = await Played(tmp_path / name, record).outcome(path)
        assert ("write <!" in str(failure)) if name == "before" else failure is None
