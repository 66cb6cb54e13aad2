"""The effects of writing in threads and the FAQ."""

from protos.effects.kind import EffectKind

LISTED = {
    "HAS_TIME": "{student} already has until {when}.",
    "REPLACES_TIME_REQUEST": "It replaces your request for {when}.",
    "REPLACES_FAQ_ANSWER": "This replaces the answer in the FAQ: “{text}”",
    "FAQ_QUESTION": EffectKind(
        "The class will read this question in the FAQ: “{text}”",
        quoted_below="Everyone in the course will see this question:",
    ),
    "FAQ_ANSWER": EffectKind(
        "The class will read this answer in the FAQ: “{text}”", quoted_below="And this answer:"
    ),
    "POST_FOR_CLASS": EffectKind(
        "The class will read this post: “{text}”", quoted_below="Everyone in the course will see this post:"
    ),
    "EDITS_FAQ": "The answer also changes in the FAQ, which the whole class reads.",
    "CLOSES_FOLLOW_UP": "This follow-up has no answer: “{text}”",
    "ALREADY_ANSWERED": "{question} has an answer already: “{text}”",
}
DESCRIBED = {
    "CURRENT_TEXT": EffectKind("The text is “{text}”.", is_starting_point=True),
    "PUBLISHES_QUESTION": "The question is “{text}”.",
    "PUBLISHES_ANSWER": "The answer is “{text}”.",
}
