"""The effects of a new title or time zone."""

DESCRIBED = {
    "REPLACES_COURSE_TITLE": "The course's title is “{text}”.",
    "REPLACES_TIME_ZONE": "The course's time zone is {text}.",
}
RESTORED = {
    "RESTORES_COURSE_TITLE": "The course's title is “{text}” again.",
    "RESTORES_TIME_ZONE": "The course's time zone is {text} again. No deadline moves.",
    "RESETS_COURSE_TITLE": "The course has its earlier title again.",
    "RESETS_TIME_ZONE": "The course has its earlier time zone again. No deadline moves.",
}
VALUES = {"course_details": "the course's title or time zone"}
