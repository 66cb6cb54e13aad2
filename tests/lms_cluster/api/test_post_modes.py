"""Each released way to ask for a preview keeps its meaning."""

import pytest

from lms_cluster.api.post_modes import PostMode, mode_of
from lms_cluster.errors import LmsError
from protos.lms_pb2 import PostRequest

SAVE, ROLL_BACK, FIND_EFFECTS = PostMode.SAVE, PostMode.ROLL_BACK, PostMode.FIND_EFFECTS
ASKED = ({}, {"preview_effects": True}, {"preview": True, "preview_effects": True}, {"preview": True})


@pytest.mark.parametrize(
    ("kind", "data", "modes"),
    [
        ("teams", {}, [SAVE, FIND_EFFECTS, ROLL_BACK, ROLL_BACK]),
        ("teams", {"dry_run": True}, [ROLL_BACK, ROLL_BACK, ROLL_BACK, ROLL_BACK]),
        ("roster", {}, [SAVE, FIND_EFFECTS, FIND_EFFECTS, None]),
        ("roster", {"dry_run": True}, [ROLL_BACK, ROLL_BACK, ROLL_BACK, None]),
        ("material", {}, [SAVE, FIND_EFFECTS, FIND_EFFECTS, None]),
        ("quiz_answer", {}, [SAVE, FIND_EFFECTS, FIND_EFFECTS, None]),
    ],
)
def test_the_fields_of_a_request_decide_its_mode(
    kind: str, data: dict[str, bool], modes: list[PostMode | None]
) -> None:
    for asked, mode in zip(ASKED, modes, strict=True):
        request = PostRequest(**asked, **{kind: data})
        if mode is None:
            with pytest.raises(LmsError, match="preview"):
                mode_of(kind, request)
        else:
            assert mode_of(kind, request) is mode
