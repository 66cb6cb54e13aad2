"""An assignment in the middle of its peer review. Amara has yet to write her reviews."""

from collections.abc import Awaitable, Callable
from dataclasses import replace
from datetime import datetime, timedelta

from bot.client import (
    Assignment,
    AssignmentRules,
    LmsClient,
    NewReviewClaim,
    PeerReview,
    RubricLine,
    Submission,
    assignment_change,
)

TITLE = "Explain a quorum"
_TASK = "Explain to a first-year student, in a few sentences, why a write needs a majority of the servers."
_RUBRIC = RubricLine(criterion="Correct", points=6), RubricLine(criterion="Clear", points=4)
_WORK = {
    "amara": "Any two majorities share a server. So a later majority always meets one that has the write.",
    "bilal": "With a majority, most servers have the data, so it is very unlikely to get lost.",
    "carmen": "If the network splits, only one side can have a majority. The two sides cannot both decide.",
    "dmitri": "For $N = 2f + 1$, quorums of size $f + 1$ intersect, which implies safety.",
}
_REVIEWS = {
    "amara": [(6, 4, "The overlap is the point, and you say it first."), (5, 1, "Too short for a beginner.")],
    "bilal": [(5, 4, "Easy to follow."), (1, 3, "It is a guarantee, not a chance: majorities overlap.")],
    "carmen": [
        (5, 4, "The split is a good picture."),
        (4, 4, "Say how the next leader learns of the write."),
    ],
    "dmitri": [(6, 1, "Correct, but a beginner does not know f."), (5, 2, "Say what safety means here.")],
}
"""The first and the second review of each author's work."""


async def add(sign_in: Callable[[str], Awaitable[LmsClient]], now: Callable[[], datetime]) -> None:
    instructor = await sign_in("okonkwo")
    found = [
        each for each in await instructor.get_all(Assignment, without_counts=True) if each.title == TITLE
    ]
    if not found:
        rules, due = AssignmentRules(rubric=_RUBRIC, reviews=2, uncounted=True), now() + timedelta(days=1)
        found = [(await instructor.add_assignment("demo-review-add", TITLE, _TASK, 10, due, rules)).item]
    assignment = await instructor.get(Assignment, found[0].id)
    if not assignment.version:
        for student, text in _WORK.items():
            await (await sign_in(student)).submit("demo-review-submit", assignment.id, text, ())
        # Reviews begin after the due date. So the work is late, which costs nothing here.
        content = replace(assignment.content, due=now() - timedelta(minutes=1))
        await instructor.change_assignment("demo-review-due", assignment_change(assignment.id, 0, content))
    written: list[str] = []
    for number, student in enumerate(("bilal", "carmen", "dmitri") * 2):
        lms = await sign_in(student)
        if (await lms.get(Assignment, assignment.id)).reviews_left:
            id_ = (
                await lms.post(f"demo-review-claim-{number}", NewReviewClaim(assignment_id=assignment.id))
            ).item
            review = await instructor.get(PeerReview, id_)
            author = (await instructor.get(Submission, review.submission_id)).student
            if author in _REVIEWS and not review.sent:
                correct, clear, text = _REVIEWS[author][written.count(author) % 2]
                scores = [("Correct", 100 * correct), ("Clear", 100 * clear)]
                await lms.write_review(f"demo-review-write-{number}", id_, scores, text)
            written.append(author)
