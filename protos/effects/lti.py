"""The effects that concern the university's LMS."""

LISTED = {
    "DISCONNECTS_COURSE": "Nobody can sign in from “{text}” any more, and it gets no more grades.",
    "DISCONNECTS_PLATFORM": "To use {text} again, its administrator has to register Homeroom again.",
    "RETURNS_FROM_LMS": "The LMS still lists this person. Remove them there, or they get a new account here.",
}
