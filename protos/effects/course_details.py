"""The effects of a new title or time zone."""

from protos.effects.kind import EffectKind

DESCRIBED = {
    "REPLACES_COURSE_TITLE": EffectKind("The course's title is “{text}”.", is_stored_value=True),
    "REPLACES_TIME_ZONE": EffectKind("The course's time zone is {text}.", is_stored_value=True),
}
RESTORED = {
    "RESTORES_COURSE_TITLE": "The course's title is “{text}” again.",
    "RESTORES_TIME_ZONE": "The course's time zone is {text} again. No deadline moves.",
    "RESETS_COURSE_TITLE": "The course has its earlier title again.",
    "RESETS_TIME_ZONE": "The course has its earlier time zone again. No deadline moves.",
}
VALUES = {"course_details": "the course's title or time zone"}
