"""What each feature expects of a student in each situation. term.py tells what the students have done.

The values were calculated from the manual, not from the code. In a cell, - is nothing, * is anything, and |
separates values that are equally right. Two spaces separate the columns. results.py reads the actual values.
"""

from typing import NamedTuple

SITUATIONS = {
    "ordinary": ("olga", "fay"),
    "excused": ("eva", "eli"),
    "joined late": ("lars",),
    "moved": ("mia", "moe", "max", "meg"),
    "disabled": ("dan", "dee"),
    "changed team": ("tom", "tia"),
    "extension": ("xia",),
    "resit": ("rita",),
}


class Feature(NamedTuple):
    packages: tuple[str, ...]
    """The packages of lms_cluster/classroom whose answers the values check."""
    values: str


FEATURES = {
    # fay and meg fail by a minimum. eva has no grade that is below it. lars has 56 of the 70 points that are
    # expected of him.
    "totals": Feature(
        ("gradebook", "standing", "deadlines", "amendments", "grading", "submissions"),
        """
              for staff  for the student
        olga  84 B       84 B
        fay   58 F       58 F
        eva   80 B       80 B
        eli   70 B       70 B
        lars  80 B       80 B
        mia   85 A       85 A
        moe   85 A       85 A
        max   84 B       84 B
        meg   77 F       77 F
        dan   -          -
        dee   -          -
        tom   80.1 B     80.1 B
        tia   85 A       85 A
        xia   85 A       85 A
        rita  72 B       72 B
        """,
    ),
    # Exam needs 50%, and all of Homework must be passed. An excuse is no grade, so it meets no share.
    "minimums": Feature(
        ("gradebook",),
        """
              Exam before the resit  Exam             own Exam         Homework  own Homework
        olga  met                    met              met              met       met
        fay   not yet                not yet|not met  not yet|not met  met       met
        eva   not yet                not yet|not met  not yet|not met  met       met
        eli   not yet                met              met              met       met
        lars  met                    met              met              met       met
        mia   met                    met              met              met       met
        moe   met                    met              met              met       met
        max   met                    met              met              met       met
        meg   met                    met              met              not met   not met
        dan   -                      -                -                -         -
        dee   -                      -                -                -         -
        tom   met                    met              met              met       met
        tia   met                    met              met              met       met
        xia   met                    met              met              not yet   not yet
        rita  not yet                met              met              met       met
        """,
    ),
    # The first three lists are from the day after Sheet was due for section A.
    "selections": Feature(
        ("selection", "class_list", "teams"),
        """
              missing  late  extension  class  failed  unmet  excused  absent  no Essay  no Retake  Blue  B
        olga  -        -     -          yes    -       -      -        -       -         -          -     -
        fay   -        -     -          yes    yes     yes    -        yes     -         -          -     -
        eva   -        -     -          yes    -       yes    yes      yes     -         -          -     yes
        eli   -        -     -          yes    -       -      yes      -       -         -          yes   yes
        lars  -        -     -          yes    -       -      -        -       -         -          -     -
        mia   -        -     -          yes    -       -      -        -       -         -          -     yes
        moe   -        -     -          yes    -       -      -        yes     -         -          -     yes
        max   -        yes   -          yes    -       -      -        -       -         -          -     -
        meg   yes      -     -          yes    yes     yes    -        -       -         -          -     -
        dan   -        -     -          -      -       -      -        -       -         -          -     -
        dee   -        -     -          -      -       -      -        -       -         -          -     -
        tom   -        -     -          yes    -       -      -        -       -         -          yes   -
        tia   -        -     -          yes    -       -      -        -       -         -          -     -
        xia   -        -     yes        yes    -       yes    -        yes     -         -          -     yes
        rita  -        -     -          yes    -       -      -        -       -         -          yes   -
        """,
    ),
    # A student who moves is expected at one lab of that week at most. A had met before meg came.
    "attendance": Feature(
        ("polls",),
        """
              Lectures  Lectures grade  Labs  Labs grade  excused on  listed on Tue 10
        olga  2/2       10              2/2   10          -           yes
        fay   1/2       5               2/2   10          -           yes
        eva   1/2       5               1/1   10          Thu 12      -
        eli   2/2       10              2/2   10          -           -
        lars  1/1       10              1/1   10          -           yes
        mia   2/2       10              2/2   10          -           yes
        moe   2/2       10              1/2   5           -           *
        max   2/2       10              2/2   10          -           *
        meg   2/2       10              1/1   10          -           *
        dan   -         -               -     -           -           -
        dee   -         -               -     -           -           -
        tom   2/2       10              2/2   10          -           yes
        tia   2/2       10              2/2   10          -           yes
        xia   1/2       5               2/2   10          -           -
        rita  2/2       10              2/2   10          -           yes
        """,
    ),
    # dan's 1 for tom counts. The 0 that olga and tom gave each other in Red does not.
    "ratings": Feature(
        ("ratings",),
        """
              staff wait for them  factor  Teamwork
        olga  -                    1       10
        fay   -                    1       10
        eva   -                    *       EX
        eli   -                    1.06    10
        lars  -                    -       -|EX
        mia   -                    1       10
        moe   yes                  1       10
        max   -                    1       10
        meg   -                    1       10
        dan   -                    *       -
        dee   -                    *       -
        tom   -                    0.81    8.1
        tia   yes                  1       10
        xia   yes                  1       10
        rita  -                    1.06    10
        """,
    ),
    # All but Reviewing are from the day after the reviews were due. xia still has time for hers.
    "reviews": Feature(
        ("peer_review",),
        """
              staff wait for them  review arrives  work is listed  work is dealt  gets in Project  Reviewing
        olga  -                    yes             yes             *              -                10
        fay   yes                  -               yes             *              -                0
        eva   -                    -               -               -              -                EX
        eli   -                    -               *               *              -                EX
        lars  -                    -               -               -              -                -|EX
        mia   -                    yes             yes             *              -                10
        moe   -                    yes             yes             *              -                10
        max   -                    yes             yes             *              -                10
        meg   -                    yes             yes             *              -                10
        dan   -                    yes             -               -              -                -
        dee   -                    -               -               -              -                -
        tom   -                    yes             yes             *              Red, Green       10
        tia   -                    yes             yes             *              Red, Blue        10
        xia   *                    -               yes             -              -                10
        rita  -                    yes             yes             *              -                10
        """,
    ),
    "reminders": Feature(
        ("course",),
        """
              Essay   ratings  Sheet   Retake
        olga  Thu 5   -        Thu 12  -
        fay   Thu 5   Thu 12   Thu 12  Thu 19
        eva   -       -        Sun 15  Thu 19
        eli   Thu 5   -        Sun 15  Thu 19
        lars  -       -        Thu 12  -
        mia   Thu 5   -        Sun 15  -
        moe   Thu 5   Thu 12   Sun 15  -
        max   Thu 5   -        Thu 12  -
        meg   Thu 5   -        Thu 12  -
        dan   Thu 5   -        -       -
        dee   Thu 5   -        -       -
        tom   Thu 5   -        Thu 12  -
        tia   Thu 5   Thu 12   Thu 12  -
        xia   Tue 10  Thu 12   -       -
        rita  Thu 5   -        Thu 12  Thu 19
        """,
    ),
    # The gradebook's CSV file. A resit changes the total, and no score.
    "exports": Feature(
        ("gradebook",),
        """
              Section  Essay  Sheet  Project  Teamwork  Reviewing  Exam  Retake  total   minimums
        olga  A        8      8      8        10        10         40    -       84 B    met
        fay   A        8      8      8        10        0          24    -       58 F    not met yet|not met
        eva   B        EX     8      EX       EX        EX         EX    -       80 B    not met yet|not met
        eli   B        EX     8      6        10        EX         EX    40      70 B    met
        lars  A        -|EX   8      -|EX     -|EX      -|EX       40    -       80 B    met
        mia   B        8      8      9        10        10         40    -       85 A    met
        moe   B        8      8      9        10        10         40    -       85 A    met
        max   A        8      7      9        10        10         40    -       84 B    met
        meg   A        8      0      9        10        10         40    -       77 F    not met
        dan   -        -      -      -        -         -          -     -       -       -
        dee   -        -      -      -        -         -          -     -       -       -
        tom   A        8      8      6        8.1       10         40    -       80.1 B  met
        tia   A        8      8      9        10        10         40    -       85 A    met
        xia   B        8      -      9        10        10         40    -       85 A    not met yet
        rita  A        8      8      6        10        10         20    45      72 B    met
        """,
    ),
    # What its gradebook gets with "Each assignment", and with "The total".
    "campus LMS": Feature(
        ("lti",),
        """
              Essay  Sheet  Project  Exam  Retake  total
        olga  8      8      8        40    -       84
        fay   8      8      8        24    -       58
        eva   EX     8      EX       EX    -       80
        eli   EX     8      6        EX    40      70
        lars  -|EX   8      -|EX     40    -       80
        mia   8      8      9        40    -       85
        moe   8      8      9        40    -       85
        max   8      7      9        40    -       84
        meg   8      0      9        40    -       77
        dan   -      -      -        -     -       -
        dee   -      -      -        -     -       -
        tom   8      8      6        40    -       80.1
        tia   8      8      9        40    -       85
        xia   8      -      9        40    -       85
        rita  8      8      6        20    45      72
        """,
    ),
}

WITHOUT_A_ROW = {
    "assignments": "counts the class for an assignment's page",
    "autograding": "tests what has been handed in",
    "invitations": "finds the account of somebody who joins",
    "old_logs": "keeps the rules of earlier releases",
    "people": "defines who is in the class",
    "privacy": "erases people",
    "publishing": "counts who has opened an item",
    "quizzes": "a quiz is an assignment, with the same dates, excuses and zeros",
}
"""The other packages that read the class list, and why they need no values of their own."""
