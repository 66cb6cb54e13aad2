"""The effects of peer review."""

LISTED = {
    "ENDS_OWN_ATTEMPTS": "You will see other students' work, so you cannot hand in again afterwards.",
    "ENDS_TEAM_ATTEMPTS": "Your teammates cannot hand in again afterwards: {students}.",
}
DESCRIBED = {
    "CRITERION_OUT_OF": "The criterion “{text}” is worth {points_max} points.",
}
RESTORED = {
    "REMOVES_REVIEWER": "The student is no longer asked for this review.",
}
VALUES = {
    "review_request": "the review",
}
