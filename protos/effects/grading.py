"""The effects of grading and of releasing grades."""

from protos.effects.kind import EffectKind

LISTED = {
    "RELEASES_PASS": "{student} has passed.",
    "RELEASES_FAIL": "{student} has not passed.",
    "RELEASES_GRADE": "{student} gets {points} / {points_max}.",
    "RELEASES_EXCUSE": "{student} is excused.",
    "GIVES_ZEROS": "0 points for missing work: {students}.",
    "GIVES_MANY_ZEROS": "0 points for missing work: {students} and {count} more.",
    "LEAVES_OUT_MARKS": (
        "Somebody has begun to grade the work of {student}. Their comments are not in this grade. "
        "They stay with the work in /gradenext."
    ),
    "SAVES_UNDECIDED_PARTS": (
        "These parts would be saved without a deduction, although nobody has graded them: {parts}."
    ),
    "LEAVES_OUT_CHANGES": (
        "The grade of {student} has unsaved changes, which are not released. "
        "To save them, open the submission and choose “Change the grade”."
    ),
    "IGNORES_HELD_WORK": (
        "{student} has work that nobody has accepted yet, under “To accept” in /pending. This "
        "grade is not for that work."
    ),
    "IDENTICAL_WORK": "These students have handed in the same file or text, byte for byte: {students}.",
    "IGNORES_DELAYED_ANSWER": (
        "{student} has a delayed answer to this quiz in a message to the instructors. "
        "Check that this grade includes it."
    ),
    "RELEASES_HELD_SCORE": "{student} gets a score that is held back until the quiz closes.",
    "HIDES_TEAMMATES_GRADES": "The grades of the teammates are hidden too: {students}.",
    "HIDES_NEW_SCORES": "The quiz is still open. New scores stay hidden too, until you release the grades.",
    "HIDES_OWN_NEW_SCORES": (
        "The quiz is still open. New scores of the same students stay hidden too, until you release them."
    ),
    "REPRICES_DRAFT": EffectKind("{student}: {before} → {points} / {points_max}.", hides_names=True),
    "REPRICES_RELEASED": EffectKind(
        "{student}: {before} → {points} / {points_max}, once you release it again.", hides_names=True
    ),
    "REWORDS_GRADES": (
        "Grades that get a new draft with the same points: {count}. Of these, released until now: {released}."
    ),
    "MOVES_ADJUSTED_GRADES": EffectKind(
        "These grades also have an adjustment, so please check them: {students}.", hides_names=True
    ),
    "STOPS_FOLLOWING_TESTS": EffectKind(
        "These grades will no longer change when the tests run again: {students}.", hides_names=True
    ),
    "SKIPS_TEXT_COMMENTS": (
        "Work that was graded before the upgrade has this comment only as text ({count}). "
        "Those grades do not change."
    ),
    "REPEATS_COMMENT": "{comment} has the same words: “{text}”. You can merge the two instead.",
    "CLOSES_UNANSWERED": "{student} has added to the request: “{text}”",
}
DESCRIBED = {
    "CHANGES_SCORE": EffectKind(
        "The score of {student} for {assignment} becomes {points} / {points_max}.", is_score_change=True
    ),
    "RELEASES_FEEDBACK": "The feedback for {student} is “{text}”.",
    "HIDES_GRADES": "Students whose grades are hidden: {count}.",
    "ENDS_ZERO": EffectKind("The zero of {student} for {assignment} ends.", is_score_change=True),
    "GRADES_ATTEMPT": "The grade is for attempt {attempt} of {student}.",
    "GRADES_OUT_OF": "{assignment} is worth {points_max} points.",
    "SAVES_COMMENTS": "The chosen comments give {points} / {points_max}.",
    "CHANGES_COMMENT": "The comment {comment} is “{text}”.",
    "KEEPS_DRAFT": "The new grade of {student} is not released.",
}
