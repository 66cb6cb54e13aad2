"""How an assignment went: the blocks of /stats and of the assignment's page."""

from bot.chat import Chat
from bot.client import Assignment, Autograder, PartStatistics, Quiz, Statistics
from bot.commands.gradebook.grader_statistics import clear_differences, frequent_deductions
from bot.content.quiz_formats.display import question_excerpt
from bot.core import phrases
from bot.core.blocks import Table
from bot.core.i18n import _, ngettext, percentage, unless_zero
from bot.core.richtext import Content
from bot.core.richtext import label as one_line
from bot.replies.charts import ranges
from bot.replies.figures import BarChart, Figure, Histogram, KeyFigures

FAILED_TESTS_SHOWN = 5
QUESTIONS_SHOWN = 12


def count_of(part: int | str, whole: int | str) -> str:
    return _("{part} of {whole}", part=part, whole=whole)


def has_only_grades(assignment: Assignment, stats: Statistics) -> bool:
    """Grades can also be recorded for an ordinary assignment that was done in class."""
    return not stats.submitted and (assignment.rules.on_paper or stats.graded > 0)


def key_figures(assignment: Assignment, stats: Statistics) -> KeyFigures:
    """They count students, so each member of a team."""
    figures = []
    if assignment.rules.on_paper and stats.submitted:
        figures.append(Figure(_("Scanned"), count_of(stats.submitted, stats.students)))
    elif not has_only_grades(assignment, stats):
        delays = [
            *unless_zero("{count} is late", "{count} are late", stats.late),
            *unless_zero("{count} is overdue", "{count} are overdue", stats.missing),
        ]
        figures.append(Figure(_("Handed in"), count_of(stats.submitted, stats.students), delays))
    states = [_("{count} released", count=stats.released)] if stats.graded else []
    states += unless_zero("{count} is excused", "{count} are excused", stats.excused)
    figures.append(Figure(_("Graded"), count_of(stats.graded, stats.students), states))
    if stats.graded and stats.maximum:
        median = _("median {points}", points=phrases.format_points(stats.median_hundredths))
        figures.append(Figure(_("Mean"), _points_of(stats.mean_hundredths, stats.maximum), [median]))
    return KeyFigures(figures)


def score_histogram(stats: Statistics) -> Histogram:
    highest = max([stats.maximum, *stats.scores_hundredths])  # A bonus can exceed the maximum.
    return Histogram(_("Students by score"), ranges(stats.scores_hundredths, -(-highest // 100)))


async def report(chat: Chat, assignment: Assignment, stats: Statistics) -> list[Content]:
    """Returns the charts and lists that have something to show."""
    blocks: list[Content] = [score_histogram(stats)] if stats.graded else []
    if any(part.graded for part in stats.parts):
        blocks.append(BarChart(_("Mean by question"), [*map(_part_figure, stats.parts)]))
    if assignment.questions:
        blocks += await _right_answers(chat, assignment)
    if assignment.autograded:
        blocks += await _failed_tests(chat, assignment)
    if stats.frequent_deductions:
        blocks.append(frequent_deductions(stats))
    return [*blocks, *clear_differences(stats)]


def _points_of(hundredths: int, maximum: int) -> str:
    return count_of(phrases.format_points(hundredths), phrases.format_points(maximum))


def _part_figure(part: PartStatistics) -> Figure:
    progress = ngettext(
        "{part} of {count} submission graded",
        "{part} of {count} submissions graded",
        part.pieces,
        part=part.graded,
    )
    if not part.in_mean:
        return Figure(part.name, "", [progress])
    left_out = unless_zero(
        "{count} has only a total", "{count} have only a total", part.graded - part.in_mean
    )
    percent = round(100 * part.mean_hundredths / part.maximum) if part.maximum else None
    return Figure(part.name, _points_of(part.mean_hundredths, part.maximum), [progress, *left_out], percent)


async def _right_answers(chat: Chat, assignment: Assignment) -> list[BarChart]:
    quiz, figures = await chat.lms.get(Quiz, assignment.id), []
    for number, (question, results) in enumerate(zip(quiz.questions, quiz.results, strict=True), start=1):
        if question.essay or question.opinion or not results.answers:
            continue
        label, percent = _("Question {number}", number=number), round(100 * results.right / results.answers)
        count = count_of(results.right, results.answers)
        figures.append(Figure(label, percentage(percent), [count], percent, question_excerpt(question)))
    heading = _("Right answers")
    if len(figures) > QUESTIONS_SHOWN:
        heading = _("Fewest right answers")
        figures = sorted(figures, key=lambda figure: figure.percent or 0)[:QUESTIONS_SHOWN]
    return [BarChart(_of_whole_class(chat, heading), figures)] if figures else []


async def _failed_tests(chat: Chat, assignment: Assignment) -> list[Table]:
    tests = (await chat.lms.get(Autograder, assignment.id)).failed_tests[:FAILED_TESTS_SHOWN]
    rows = [
        (phrases.shorten(one_line(test.name), 100), count_of(test.failed, test.students)) for test in tests
    ]
    return [Table((_of_whole_class(chat, _("Most failed tests")), _("Students")), rows)] if rows else []


def _of_whole_class(chat: Chat, heading: str) -> str:
    """The nodes do not count answers and failed tests by section."""
    return _("{heading} (all sections)", heading=heading) if chat.options.sections else heading
