"""The screens that `screens.py` pictures, and the steps to each."""

from dataclasses import dataclass

ALL = ("empty", "demo", "large")
FILLED = ("demo", "large")
EMPTY_AND_DEMO = ("empty", "demo")
DEMO = ("demo",)
LARGE = ("large",)


@dataclass(frozen=True)
class Screen:
    user: str
    name: str
    courses: tuple[str, ...]
    steps: list[str]
    """Each is an address, a message, ":press PATTERN", ":attach FILE" (to a message) or ":add FILE" (to a
    hand-in). "{Retry}" stands for the id of the assignment whose title begins with that word."""


def _of(user: str, *screens: tuple) -> list[Screen]:
    return [Screen(user, name, courses, steps) for name, courses, *steps in screens]


SCREENS = [
    *_of("visitor", ("sign-in", ("empty",), "#")),
    *_of(
        "amara",
        ("overview", ALL, "#"),
        ("assignments", ALL, "#assignments"),
        ("assignment", DEMO, "#assignments/{Clocks}"),
        ("grades", ALL, "#grades"),
        ("total", DEMO, "#grades/total"),
        ("feedback", DEMO, "#grades/{Retry}"),
        ("materials", EMPTY_AND_DEMO, "#materials"),
        ("material", DEMO, "#materials/M5"),
        ("questions", ALL, "#questions"),
        ("thread", DEMO, "#questions/Q4"),
        ("new-question", DEMO, "#questions/new"),
        ("submissions", DEMO, "#submissions"),
        ("attendance", LARGE, "#attendance"),
        ("reviews", LARGE, "#reviews/{Essay}"),
        ("review", LARGE, "#chat", "/review {Essay}"),
        ("project", LARGE, "#assignments/{Project}"),
        ("rate-team", LARGE, "#chat", "/rateteam {Project}"),
        ("device", DEMO, "#device"),
        ("chat", EMPTY_AND_DEMO, "#chat", "what is due?"),
        ("tutor", DEMO, "#chat", "How does a leader win an election?"),
        ("announcements", EMPTY_AND_DEMO, "#announcements"),
        ("settings", DEMO, "#chat", "/settings"),
        ("help", DEMO, "#chat", "/help"),
        ("receipt", DEMO, "#submit/{Five}", ":add essay.md", ":press ^Hand in$"),
        ("quiz", DEMO, "#chat", "/quiz {Replication}"),
        ("hand-in", DEMO, "#submit/{Clocks}", ":add essay.md"),
    ),
    *_of(
        "okonkwo",
        ("overview", ALL, "#"),
        ("assignments", ALL, "#assignments"),
        ("assignment", DEMO, "#assignments/{Choosing}"),
        ("assignment", LARGE, "#assignments/{Essay}"),
        ("project", LARGE, "#assignments/{Project}"),
        ("assignment-task", DEMO, "#assignments/{Lost}", ":press ^Task$"),
        ("assignment-statistics", DEMO, "#assignments/{Retry}", ":press ^Statistics$"),
        ("announcements", EMPTY_AND_DEMO, "#announcements"),
        ("submission", DEMO, "#submissions/S1"),
        ("materials", EMPTY_AND_DEMO, "#materials"),
        ("material", DEMO, "#materials/M5"),
        ("questions", ALL, "#questions"),
        ("thread", FILLED, "#questions/Q4"),
        ("pending", ALL, "#pending"),
        ("gradebook", ALL, "#gradebook"),
        ("students", ALL, "#students"),
        ("student", DEMO, "#progress/amara"),
        ("student", LARGE, "#progress/s0000000"),
        ("polls", EMPTY_AND_DEMO, "#polls"),
        ("attendance", ("empty", "large"), "#attendance"),
        ("checklist", LARGE, "#attendance/D1"),
        ("reviews", LARGE, "#reviews/{Essay}"),
        ("progress", FILLED, "#progress"),
        ("teams", ("empty", "large"), "#teams"),
        ("ratings", LARGE, "#ratings/{Project}"),
        ("settings", EMPTY_AND_DEMO, "#course"),
        ("new-quiz", DEMO, "#newquiz"),
        ("quiz-editor", DEMO, "#changequiz/{Replication}"),
        ("scans", DEMO, "#scans/{Lost}"),
        ("new-assignment", EMPTY_AND_DEMO, "#assignments", ":press ^New assignment"),
        ("statistics", DEMO, "#chat", "/stats {Lost}"),
        ("regrades", DEMO, "#chat", "/regrades"),
        ("release", DEMO, "#chat", "/release {Choosing}"),
        ("result", DEMO, "#assignments", "unpublish Five logs"),
        ("folder", DEMO, "#chat", ":attach birds.zip", "/sync"),
        ("desk", DEMO, "#chat", "/gradenext {Choosing}"),
        ("desk", LARGE, "#chat", "/gradenext {Essay}"),
    ),
    *_of(
        "admin",
        ("overview", EMPTY_AND_DEMO, "#"),
        ("users", FILLED, "#users"),
        ("status", DEMO, "#chat", "/status"),
    ),
]
