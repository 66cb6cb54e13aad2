"""/deductions: lists the comments of an assignment, and changes one in all grades that have it."""

import json
from collections.abc import Sequence
from dataclasses import asdict, replace

from bot import arguments
from bot.arguments.timely_work import on_grades
from bot.arguments.titles import original_id
from bot.chat import Chat
from bot.client import Assignment, Comment, CommentChange, Deduction, Grade, Submission
from bot.commands.assignments.assignments import CHOSEN_ASSIGNMENT, find_assignment
from bot.commands.grading import router
from bot.commands.grading.comment_input import (
    COMMENT,
    MERGE,
    POINTS,
    TEXT,
    DeductionsArgs,
    is_change,
    most_used_first,
    repriced,
    the_comment,
    typed_points,
)
from bot.commands.grading.comment_sentences import with_comments_assignment
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Listing, Row, facts
from bot.core.command import Present
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation
from bot.core.declarations.roles import STAFF
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Reply
from bot.core.richtext import quote
from bot.replies import PAGE, button, card, paginate, saved_card
from bot.replies.grade_lines import grade_points
from bot.replies.mark_lines import comment_label, comment_line, place_text, price
from bot.replies.people_lists import in_name_order

COMMAND = "deductions"


async def preview_change(chat: Chat, values: DeductionsArgs) -> Card | None:
    """The card names the change of the comment. The core adds the grades that change with it."""
    if not is_change(values):
        return None
    if sum(map(bool, (values["text"] or values["points"], values["merge"], values["delete"]))) > 1:
        raise BadValue(_("Change, merge or delete a comment in separate steps."))
    assignment, old = await find_assignment(chat, values["assignment"]), await the_comment(chat, values)
    title = assignment.label
    if values["delete"]:
        change = CommentChange(old.id)
        shown = card(_("Delete this comment of {assignment}?", assignment=title), quote(comment_line(old)))
    else:
        if values["merge"]:
            new = await the_comment(chat, values, "merge")
            change = CommentChange(old.id, merge_into=new.id)
            headline = _("Merge two comments of {assignment}?", assignment=title)
        else:
            new = _replacement(old, values, assignment)
            change = CommentChange(old.id, new)
            headline = _("Change this comment of {assignment}?", assignment=title)
        shown = card(
            headline, facts((_("Before"), quote(comment_line(old))), (_("After"), quote(comment_line(new))))
        )
    return Card(replace(shown, is_dangerous=bool(values["delete"])), json.dumps(asdict(change)))


def _replacement(old: Comment, values: DeductionsArgs, assignment: Assignment) -> Comment:
    new = replace(old, text=values["text"] or old.text)
    if values["points"]:
        with arguments.blaming("points"):
            new = repriced(new, values["points"], assignment)
    if new == old:
        raise BadValue(_("The comment is unchanged: {comment}", comment=comment_line(old)))
    return Comment(text=new.text, deductions=new.deductions, bonuses=new.bonuses)


def _prepared_change(prepared: str) -> CommentChange:
    change = json.loads(prepared)
    if new := change["replacement"]:
        deductions, bonuses = (
            tuple(Deduction(**each) for each in new[key]) for key in ("deductions", "bonuses")
        )
        change["replacement"] = Comment(text=new["text"], deductions=deductions, bonuses=bonuses)
    return CommentChange(**change)


async def _present(chat: Chat, values: DeductionsArgs) -> Present | None:
    if not values["comment"]:
        return None
    comment = await the_comment(chat, values)
    return Present({"text": comment.text, "points": typed_points(comment)}, implied=("change",))


@router.command(
    COMMAND,
    N_("list deductions and other comments, or change one in all grades"),
    '/deductions A1 comment="base case" points=-1',
    STAFF,
    CHOSEN_ASSIGNMENT,
    COMMENT,
    POINTS,
    MERGE,
    arguments.yes_no_option("delete", N_("Delete the comment from all grades? yes or no.")),
    ButtonOption("change", arguments.one_of("text", "points", "merge")),
    PAGE,
    TEXT,
    confirm=Confirmation(preview_change, when=N_("Asks for confirmation before it changes a comment.")),
    present=_present,
    label=N_("Deductions"),
    sentence_fit=on_grades,
    sentence_tags=with_comments_assignment,
)
async def deductions(chat: Chat, values: DeductionsArgs) -> Reply:
    if is_change(values):
        return await change_everywhere(chat, values["assignment"], _prepared_change(values[PREPARED]))
    assignment = await find_assignment(chat, values["assignment"])
    if values["comment"]:
        return await _work_with(chat, assignment, await the_comment(chat, values), values["page"])
    return _comment_list(
        assignment, await chat.lms.get_all(Comment, assignment_id=assignment.id), values["page"]
    )


async def change_everywhere(chat: Chat, assignment_id: str, change: CommentChange) -> Reply:
    receipt = await chat.lms.change_comment_everywhere(chat.request_id, change)
    if change.replacement:
        headline = _("Changed the comment: {comment}", comment=comment_line(change.replacement))
    else:
        headline = _("Merged the comments") if change.merge_into else _("Deleted the comment")
    back = menu_button(COMMAND, assignment_id)
    if not receipt.item:
        return saved_card(receipt, headline, buttons=[back])
    # The button leads to a card, because the assignment can have other drafts too.
    release = button(
        _("Release {assignment}", assignment=phrases.item_label(assignment_id)), "release", assignment_id
    )
    drafts = ngettext(
        "{count} grade has a new draft. The student sees it after the next release.",
        "{count} grades have a new draft. Students see them after the next release.",
        receipt.item,
    )
    return saved_card(receipt, headline, drafts, buttons=[release.primary, back])


def _comment_list(assignment: Assignment, comments: Sequence[Comment], page: int | None) -> Reply:
    if not comments:
        return card(
            _(
                "{assignment} has no comments yet. You write them while you grade.",
                assignment=assignment.label,
            ),
            buttons=[menu_button("gradenext", assignment.id)],
        )
    shown = paginate(most_used_first(comments), page, COMMAND, assignment.id)
    rows = [
        Row(
            price(each) or _("No points"),
            [ngettext("used {count} time", "used {count} times", each.uses)],
            body=quote(each.text),
            button=button(comment_label(each), COMMAND, assignment.id, f"comment={each.id}"),
        )
        for each in shown.items
    ]
    headline = ngettext(
        "{assignment} has {count} comment",
        "{assignment} has {count} comments",
        shown.total,
        assignment=assignment.label,
    )
    return shown.card(headline, Listing(rows), buttons=[button(_("Statistics"), "stats", assignment.id)])


async def _work_with(chat: Chat, assignment: Assignment, comment: Comment, page: int | None) -> Reply:
    call = (COMMAND, assignment.id, f"comment={comment.id}")
    grades = await chat.lms.get_all(Grade, assignment_id=assignment.id, comment_id=comment.id)
    if chat.hides_names:
        work = await chat.lms.get_for(
            Submission, {each.student for each in grades}, assignment_id=assignment.id
        )
        originals = {each.id: original_id(each) for each in work}
        grades = [_anonymous(each, originals.get(each.id, each.id)) for each in grades]
    else:
        grades = in_name_order(grades, lambda each: (each.student_name, each.student))
    shown = paginate(grades, page, *call)
    edits = [
        button(_("Edit the text"), *call, "change=text"),
        button(_("Change the points"), *call, "change=points"),
    ]
    if not page:  # A page has the form instead.
        edits = [each.outside_page for each in edits]
    return shown.card(
        ngettext(
            "{count} grade of {assignment} has this comment",
            "{count} grades of {assignment} have this comment",
            shown.total,
            assignment=assignment.label,
        ),
        quote(comment_line(comment)),
        Listing([_work_row(each, comment) for each in shown.items]),
        buttons=[
            *edits,
            button(_("Merge"), *call, "change=merge"),
            button(_("Delete"), *call, "delete=yes"),
            menu_button(COMMAND, assignment.id),
        ],
    )


def _anonymous(grade: Grade, work_id: str) -> Grade:
    """The marks are left out too, because their places have the names of files."""
    number = _("Submission {number}", number=arguments.number_of(work_id))
    if work_id != grade.id:
        number = _("{submission}, teammate", submission=number)
    return replace(grade, student_name=number, marks=())


def _work_row(grade: Grade, comment: Comment) -> Row:
    places = [place for mark in grade.marks if mark.comment.id == comment.id for place in mark.places]
    name = phrases.shorten(grade.student_name)
    return Row(
        grade.student_name,
        [grade_points(grade), *map(place_text, places[:1])],
        badge=None if grade.released else Badge(_("Draft grade")),
        button=button(name, "gradenext", grade.assignment_id, f"submission={grade.id}"),
    )
