"""Caption files in the shapes that Zoom, Teams and YouTube write."""

import pytest

from documents.errors import ExtractionError
from documents.extraction import extracted
from documents.formats import Format
from documents.formats.subtitles import read_captions
from tests.documents.sample_texts import DAMAGED, ZOOM

TEAMS = (
    "WEBVTT\n\n0b1c-77/10-0\n00:01:10.090 --> 00:01:12.000\n<v Grace Hopper>Herons\nwait</v>\n\n"
    "0b1c-77/10-1\n00:01:12.000 --> 00:01:15.000\n<v Grace Hopper>for fish.</v>\n"
)
EARLY_TEAMS = "0:1:10.90 --> 0:1:12.0\n<v Grace Hopper>Herons wait</v>\n0:1:12.0 --> 0:1:15.0\n\nfor fish.\n"
ROLLING = (
    "WEBVTT\nKind: captions\nLanguage: en\n\n"
    "00:01:10.090 --> 00:01:11.990 align:start position:0%\n \n"
    "Grace Hopper: Herons<00:01:11.000><c> wait</c>\n\n"
    "00:01:11.990 --> 00:01:12.000 align:start position:0%\nGrace Hopper: Herons wait\n \n\n"
    "00:01:12.000 --> 00:01:15.000 align:start position:0%\nGrace Hopper: Herons wait\n"
    "for<00:01:13.000><c.colorE5E5E5> fish.</c>\n"
)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize(
    "text", [ZOOM, TEAMS, EARLY_TEAMS, ROLLING], ids=["zoom", "teams", "early", "rolling"]
)
def test_every_service_gives_the_same_cues_and_transcript(text: str, encoding: str) -> None:
    content = text.replace("\n", "\r\n").encode(encoding)
    times = [(cue.start_ms, cue.end_ms) for cue in read_captions(content).cues]
    assert times == [(70_090, 72_000), (72_000, 75_000)]
    found = extracted(Format.VTT, content)
    assert [(each.place, each.text) for each in found.sections] == [
        ("second 70", "Grace Hopper: Herons wait for fish.")
    ]
    assert not found.damaged_line


@pytest.mark.parametrize(
    "words", ["42", "NOTE the sign", "a --> b", "List<String>", "10:30 - lunch", "a&not b"]
)
def test_words_that_look_like_syntax_stay_and_can_be_said_twice(words: str) -> None:
    text = f"1\n00:00:01,000 --> 00:00:02,000\n{words}\n\n2\n00:00:03,000 --> 00:00:04,000\n{words}\n"
    captions = read_captions(text.encode())
    assert ([cue.text for cue in captions.cues], captions.damaged_line) == ([words, words], 0)


@pytest.mark.parametrize(
    "timing",
    [
        "00:03.000 -> 00:04.000",
        "00:0x.000 --> 00:04.000",
        "00:04.000 --> 00:03.000",
        "00:03.000 -->",
        "--> 4",
        "2",
    ],
)
def test_a_damaged_cue_is_skipped_and_named_by_its_line_in_the_original(timing: str) -> None:
    found = extracted(Format.VTT, DAMAGED.format(timing).encode())
    assert (found.sections[0].text, found.damaged_line) == ("One. Three.", 9)


def test_a_cue_right_below_the_header_is_kept() -> None:
    assert [cue.text for cue in read_captions(b"WEBVTT\n00:01.000 --> 00:02.000\nOne.\n").cues] == ["One."]


def test_a_file_without_a_usable_cue_names_its_line_too() -> None:
    with pytest.raises(ExtractionError, match="line 3: expected"):
        extracted(Format.VTT, b"WEBVTT\n\nOnly words.\n")


@pytest.mark.parametrize(("ending", "starts"), [(".", [0, 15, 30, 45]), ("", [0, 30])])
def test_a_passage_has_at_most_half_a_minute(ending: str, starts: list[int]) -> None:
    cues = [f"00:{start:02}.000 --> 00:{start + 4:02}.000\nWords{ending}\n" for start in range(0, 60, 5)]
    sections = extracted(Format.SRT, "\n".join(cues).encode()).sections
    assert [section.place for section in sections] == [f"second {start}" for start in starts]
