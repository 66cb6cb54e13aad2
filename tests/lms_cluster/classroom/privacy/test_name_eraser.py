"""Which words of other people's texts count as an erased person's name."""

import pytest

from lms_cluster.classroom.privacy.name_eraser import NameEraser, Names
from lms_cluster.classroom.rules_versions import RULES_VERSION, THIRD_RULES_VERSION

ERASED = [
    Names(["alee", "ann.lee"], ["Ann Lee"], ["20270042"]),
    Names(["will"], ["Will Anderson"], ["4711"]),
    Names(["jm7x"], ["Müller-Ott, Jörg Peter"]),
    Names(["professor"], ["王小明"]),
    Names(["ben1"], ["Ben Ito"]),
    Names(["ty"], ["山田 太郎"]),
]
REMAINING = [
    Names(["ann.lee.2"], ["Ann Lee Smith"]),
    Names(["ben2"], ["Ben Ito"]),
    Names(["wa"], ["Will Andersons"]),
]


@pytest.mark.parametrize(
    ("text", "left"),
    [
        ("Thanks, Ann Lee!", "Thanks, [erased]!"),
        ("LEE, Ann's\nessay_ann_lee.pdf", "[erased]'s\nessay_[erased].pdf"),
        ("@alee, ann.lee@example.org, 20270042", "@[erased], [erased]@example.org, [erased]"),
        ("Jörg Peter Müller-Ott (JM7X)", "[erased] ([erased])"),
        ("Jo\u0308rg Peter Mu\u0308ller-Ott, joerg peter mueller ott", "[erased], [erased]"),
        ("Jörg Müller-Ott", "[erased]"),
        ("我和王小明一起", "我和[erased]一起"),
        ("Ben Ito (ben1)", "Ben Ito ([erased])"),
        ("Will Anderson (will) or @will", "[erased] ([erased]) or @[erased]"),
        ("Ann Lee Smith is ann.lee.2", None),
        ("Will you cite Anderson? I will, on page 4711.", None),
        ("Joann Leeds asked the professor.", None),
        ("Ann Lees Vortrag", "[erased] Vortrag"),
        ("Ben Itos und Ann Lee Smiths Vortrag mit Will Andersons", None),
        ("山田太郎さん、山田 太郎さん", "[erased]さん、[erased]さん"),
        ("", None),
    ],
)
def test_names_go_and_other_words_stay(text: str, left: str | None) -> None:
    erase = NameEraser(ERASED, REMAINING, is_ordinary=lambda word: word == "professor", version=RULES_VERSION)
    assert erase(text) == (text if left is None else left)


def test_an_erasure_of_an_earlier_release_replays_as_it_was() -> None:
    erase = NameEraser(ERASED, REMAINING, is_ordinary=lambda _: False, version=THIRD_RULES_VERSION)
    assert erase("Ann Lee; Ann Lees; 山田太郎; 王小明的") == "[erased]; Ann Lees; 山田太郎; [erased]的"
