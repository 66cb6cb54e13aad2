"""The effects of choosing the attempt that counts."""

LISTED = {
    "SETS_ASIDE_ATTEMPT": "Attempt {attempt} of {student} no longer counts.",
    "SETS_ASIDE_GRADE": "Attempt {attempt} of {student} no longer counts, nor does its released grade.",
}
RESTORED = {
    "RESTORES_COUNTED_ATTEMPT": "Attempt {attempt} of {student} counts for {assignment} again.",
}
VALUES = {
    "counted_attempt": "the attempts",
}
