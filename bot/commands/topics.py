"""The pages of the help, and the order of the commands on them."""

from dataclasses import dataclass

from bot.core.i18n import N_, LazyText


@dataclass(frozen=True, slots=True)
class Topic:
    """A page of the help."""

    key: str
    title: LazyText
    commands: tuple[str, ...]
    """Their names, in the order of the help and the menu. A command that no topic names comes last in the
    topic of its package."""


MATERIALS = Topic(
    "materials",
    N_("Materials"),
    (
        *("materials", "upload", "withdrawmaterial", "announcements", "announce", "edit"),
        *("week", "publishweek", "publish", "unpublish", "scheduled", "sync"),
    ),
)
ASSIGNMENTS = Topic(
    "assignments",
    N_("Assignments"),
    (
        *("assignments", "newassignment", "copyassignment", "changeassignment", "withdrawassignment"),
        *("extend", "decide", "allowattempt", "quiz", "newquiz", "changequiz", "draftquiz"),
    ),
)
SUBMISSIONS = Topic(
    "submissions",
    N_("Submissions"),
    (
        *("submit", "submitfor"),
        *("submissions", "gradenext", "download", "outstanding", "missing", "excuse", "team", "teams"),
        *("setteams", "tests", "deductions"),
    ),
)
PEER_REVIEW = Topic(
    "reviews",
    N_("Peer review"),
    (
        "reviews",
        "review",
        "writereview",
        "hidereview",
        "addreviewer",
        "reviewgrades",
        "rateteam",
        "ratings",
        "ratinggrades",
    ),
)
STUDENTS = Topic("students", N_("Students"), ("students", "behind", "message", "exportstudents"))
LIMITS = Topic("limits", N_("Time limits"), ("addtime", "extratime", "regradewindow"))
GRADES = Topic(
    "grades",
    N_("Grades"),
    (
        *("grades", "progress", "pending", "grade", "feedback", "release", "hidegrades", "regrade"),
        *("regrades", "gradebook", "importgrades", "importfeedback", "stats", "correctgrades"),
    ),
)
TOTAL = Topic("total", N_("Course total"), ("weights", "letters", "scale", "finalgrade"))
QUESTIONS = Topic(
    "questions",
    N_("Questions"),
    (
        *("ask", "personal", "moretime", "questions", "followup", "rate", "inbox", "answer", "resolve"),
        *("post", "thread", "forum", "reveal", "faq", "source", "contact"),
    ),
)
TUTOR = Topic(
    "answers",
    N_("Tutor and FAQ"),
    ("rephrase", "endorse", "correct", "tutor", "gaps", "answergap", "dismissgap"),
)
POLLS = Topic(
    "polls",
    N_("Polls"),
    ("poll", "polls", "vote", "groupquiz", "attendance", "takeattendance", "gradeattendance"),
)
PEOPLE = Topic(
    "people",
    N_("People"),
    (
        *("users", "adduser", "importusers", "linkcode", "resetpassword", "disable", "enable", "rename"),
        *("erase", "audit", "newterm", "linkgroup", "unlinkgroup", "reconnect"),
    ),
)
SECTIONS = Topic("sections", N_("Sections and assistants"), ("sections", "move", "assistants", "teach"))
INVITATION = Topic(
    "invitation", N_("Invitation"), ("invite", "approve", "reject", "join", "maillogin", "mailinvite")
)
CHAT = Topic(
    "chat",
    N_("Sign-in and settings"),
    (
        *("settings", "course", "login", "logout", "password", "whoami", "start", "help", "cancel"),
        *("undo", "term", "status"),
    ),
)
SERVERS = Topic("servers", N_("Course servers"), ("cluster", "backup"))
TOPICS = (
    MATERIALS,
    ASSIGNMENTS,
    SUBMISSIONS,
    PEER_REVIEW,
    STUDENTS,
    LIMITS,
    GRADES,
    TOTAL,
    QUESTIONS,
    TUTOR,
    POLLS,
    PEOPLE,
    SECTIONS,
    INVITATION,
    CHAT,
    SERVERS,
)
