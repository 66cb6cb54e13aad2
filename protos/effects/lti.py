"""The effects of disconnecting the university's LMS."""

LISTED = {
    "DISCONNECTS_COURSE": "Nobody can sign in from “{text}” any more, and it gets no more grades.",
    "DISCONNECTS_PLATFORM": "To use {text} again, its administrator has to register Homeroom again.",
}
