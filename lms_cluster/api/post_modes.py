"""Reads whether a client wants its post saved or previewed.

Releases have added three fields that ask for a preview: `dry_run` in some messages, then `preview` and
`preview_effects` in PostRequest. `Writes` knows only the mode that they mean together.
"""

from enum import Enum, auto

from lms_cluster.api.account_writes import ACCOUNT_POSTS
from lms_cluster.classroom.operations import POSTS
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms

MATERIAL_POSTS = ("material", "material_version", "scheduled_material")
"""The node adds the text of their file to the command."""


class PostMode(Enum):
    SAVE = auto()
    ROLL_BACK = auto()
    """The node runs the command, returns its response, and undoes its changes."""
    FIND_EFFECTS = auto()
    """The node only reads, and returns the effects."""


def mode_of(kind: str, request: lms.PostRequest) -> PostMode:
    """`kind` is the field of the request that is set. Raises LmsError INVALID_FIELD."""
    if request.preview and can_roll_back(kind):
        return PostMode.ROLL_BACK
    if request.preview and not request.preview_effects:
        raise invalid_field("preview", "NO_PREVIEW")
    if getattr(getattr(request, kind), "dry_run", False):
        return PostMode.ROLL_BACK
    return PostMode.FIND_EFFECTS if request.preview_effects else PostMode.SAVE


def can_roll_back(kind: str) -> bool:
    """Whether `preview` may run such a post. Accounts and materials would first need password hashes and
    extracted text."""
    return POSTS[kind].is_for_staff and kind not in (*ACCOUNT_POSTS, *MATERIAL_POSTS)
