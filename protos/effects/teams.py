"""The effects of handing in and of changing teams."""

from protos.effects.kind import EffectKind

LISTED = {
    "REPLACES_SEPARATE_WORK": "This replaces attempt {attempt} of {student}, who has handed in without you.",
    "REPLACES_TEAM_SIZE": EffectKind("Until now, a team could have {count} members.", is_stored_value=True),
    "CHANGES_TEAM": "This changes the team of {students}.",
    "JOINS_TEAM": "In the team or invited to it: {students}.",
    "LEAVES_TEAM": "You leave your team with {students}.",
}
DESCRIBED = {
    "FOR_TEAM": "It is for {students}.",
    "HANDS_IN_LATE": EffectKind(
        "The work is late now. Penalty: {percent} %. Late days: {late_days}.", is_lateness=True
    ),
    "HANDS_IN_AFTER_CUTOFF": EffectKind(
        "The work counts only if an instructor accepts it.", is_lateness=True
    ),
    "HELD_AFTER_SOLUTION": "The solution has been published, so the work has to wait for an instructor.",
    "HELD_AFTER_GRADE": "A grade has been released, so the work has to wait for an instructor.",
    "SPENDS_LAST_ATTEMPT": "It is your last attempt.",
    "REPLACES_ATTEMPT": "{student} has handed in attempt {attempt}.",
    "REPLACES_GRADED_ATTEMPT": "Attempt {attempt} has a grade.",
    "SHARES_WORK": "{student} has handed in work.",
}
