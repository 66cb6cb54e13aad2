"""The effects of writing in threads and the FAQ."""

LISTED = {
    "HAS_TIME": "{student} already has until {when}.",
    "REPLACES_TIME_REQUEST": "It replaces your request for {when}.",
    "REPLACES_FAQ_ANSWER": "This replaces the answer in the FAQ: “{text}”",
    "FAQ_QUESTION": "The class will read this question in the FAQ: “{text}”",
    "FAQ_ANSWER": "The class will read this answer in the FAQ: “{text}”",
    "POST_FOR_CLASS": "The class will read this post: “{text}”",
    "EDITS_FAQ": "The answer also changes in the FAQ, which the whole class reads.",
    "CLOSES_FOLLOW_UP": "This follow-up has no answer: “{text}”",
    "ALREADY_ANSWERED": "{question} has an answer already: “{text}”",
}
DESCRIBED = {
    "CURRENT_TEXT": "The text is “{text}”.",
    "PUBLISHES_QUESTION": "The question is “{text}”.",
    "PUBLISHES_ANSWER": "The answer is “{text}”.",
}
