"""The words for a comment, its points, and its places in the work."""

from bot.arguments.places import PHOTOS
from bot.client import Comment, Mark, MarkPlace
from bot.core import phrases
from bot.core.i18n import _
from bot.core.richtext import Text, join, quote


def signed(hundredths: int) -> str:
    """Returns points with their sign, such as "−2" or "+0.5"."""
    return ("−" if hundredths < 0 else "+") + phrases.format_points(abs(hundredths))


def amounts(comment: Comment) -> list[tuple[str, int]]:
    """Returns the criteria with what the comment adds to each, which is negative for a deduction."""
    deducted = [(each.criterion, -each.amount) for each in comment.deductions]
    return [*deducted, *((each.criterion, each.amount) for each in comment.bonuses)]


def net_points(comment: Comment) -> int:
    return sum(amount for _criterion, amount in amounts(comment))


def price(comment: Comment) -> str:
    """Returns a text such as "proof −2, style −1". It is empty for a comment without points."""
    return ", ".join(f"{criterion} {signed(amount)}".strip() for criterion, amount in amounts(comment))


def comment_line(comment: Comment) -> str:
    """Returns the words and then the points, such as "Say why. (proof −2)"."""
    return f"{comment.text} ({price(comment)})" if amounts(comment) else comment.text


def comment_label(comment: Comment) -> str:
    """Returns a label for a button. The points come first, because it is shortened."""
    total = net_points(comment)
    return phrases.shorten(f"{signed(total)} {comment.text}" if total else comment.text)


def place_text(place: MarkPlace) -> str:
    """Returns a text such as "sort.py, lines 3–5"."""
    file = place.member or place.name
    if place.page == 1 and file.lower().endswith(PHOTOS):
        return file
    if place.page:
        within = _("page {page}", page=place.page)
    elif place.cell:
        within = _("cell {cell}", cell=place.cell)
    elif place.last_line > place.first_line:
        within = _("lines {first}–{last}", first=place.first_line, last=place.last_line)
    else:
        within = _("line {line}", line=place.first_line)
    return ", ".join(filter(None, (file, within)))


def place_texts(mark: Mark) -> list[str]:
    """Two places on one page have the same text, which is returned once."""
    return list(dict.fromkeys(map(place_text, mark.places)))


def about_mark(mark: Mark | None) -> list[Text]:
    """Returns the line that says which comment a regrade request is about."""
    return [join((_("About:"), quote(comment_line(mark.comment))), " ")] if mark else []
