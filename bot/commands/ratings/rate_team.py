"""/rateteam: a student rates each member of their team, and can add a comment for the staff.

It asks lasting questions: each answer is saved at once, and the stored answers decide the next question.
So a student can go on later, in any chat. The page shows all questions as one grid instead.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple, TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import NewTeamRating, RatedMember, TeammateScore, TeamRatings
from bot.commands.assignments.assignments import ASSIGNMENT, find_assignment
from bot.commands.ratings import router
from bot.commands.ratings.score_tables import criterion_names, score_table
from bot.commands.routing import menu_button
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import InPlaceOption
from bot.core.declarations.args import Choice, Words
from bot.core.declarations.listeners import Listener, MayBeAnswer
from bot.core.declarations.roles import STUDENTS
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Frontend, Reply
from bot.core.phrases import item_label
from bot.core.richtext import Block, Content, Text, quote
from bot.replies import as_saved, button, card
from documents.language.name_order import as_spoken
from documents.language.words import folded, number
from protos.rules.team_ratings import COMMENT_CHARACTERS_MAX, CRITERIA_MAX, OTHER_RATERS_MIN, SCORE_MAX

_COMMENT, _REMOVE, _DONE = "comment", "remove", "done"


class Question(NamedTuple):
    student: str
    criterion: int

    @property
    def option(self) -> str:
        return f"about={self.student}.{self.criterion}"


def _parse_question(word: str) -> Question:
    student, _dot, criterion = word.rpartition(".")
    return Question(student, arguments.whole_number(0, CRITERIA_MAX - 1)(criterion))


def _parse_scores(words: str) -> list[TeammateScore]:
    """Reads "ada.0:4,linus.0:3"."""
    pairs = (each.rpartition(":") for each in words.split(","))
    given = {_parse_question(question): _score(score) for question, _colon, score in pairs}
    return [
        TeammateScore(student=each.student, criterion=each.criterion, score=score)
        for each, score in given.items()
    ]


@dataclass(frozen=True, slots=True)
class Teammate:
    username: str
    name: str
    scores: Sequence[int | None]
    """Those that the student has given, by criterion."""


@dataclass(frozen=True, slots=True)
class RatingGrid(Block):
    assignment: str
    criteria: Sequence[str]
    members: Sequence[Teammate]
    comment: str
    score_max: int = SCORE_MAX
    comment_max: int = COMMENT_CHARACTERS_MAX

    @property
    def text(self) -> Text:
        return Text()


async def _choices(chat: Chat, values: object) -> list[Choice]:
    found = [ratings for ratings in await chat.lms.get_all(TeamRatings) if ratings.teams]
    if not found:
        raise BadValue(_("You have no teammates to rate."))
    offered = [ratings for ratings in found if ratings.is_open] or found
    return [Choice(each.id, item_label(each.id, each.assignment_title), each.due) for each in offered]


async def _only_one_meant(chat: Chat, values: object) -> str | None:
    """The only ratings that the student owes, or else the only ones that they can give."""
    owed = [each for each in await chat.lms.get_all(TeamRatings) if each.is_owed]
    return owed[0].id if len(owed) == 1 else await arguments.only_choice(_choices)(chat, values)


class _CommentListener(Listener):
    async def doubt_about_text(self, chat: Chat, words: Words) -> MayBeAnswer | None:
        if words.get("step") != _COMMENT:
            return None
        id_, found = words["assignment"], await unless_failed(chat.lms.get_all(TeamRatings))
        if found is not None and not any(each.id == id_ and each.teams and each.is_open for each in found):
            return None  # the command says why it takes no comment
        return MayBeAnswer(
            _("Save this as your comment on the team?"), _("Save it as my comment"), f"rateteam:{id_}"
        )


class RateTeamArgs(TypedDict):
    assignment: str
    about: Question | None
    step: str | None
    scores: list[TeammateScore] | None
    text: str | None


@router.command(
    "rateteam",
    N_("rate your teammates"),
    "/rateteam A1",
    STUDENTS,
    replace(
        ASSIGNMENT,
        parse=arguments.never_text(ASSIGNMENT.parse),
        choices=_choices,
        known=_only_one_meant,
    ),
    InPlaceOption("about", _parse_question),
    InPlaceOption("step", arguments.one_of(_COMMENT, _REMOVE, _DONE)),
    InPlaceOption("scores", _parse_scores),
    arguments.text_arg(
        "text",
        N_("What do you want to tell the staff about your team?"),
        COMMENT_CHARACTERS_MAX,
        required=False,
    ),
    listener=_CommentListener(),
    only_shows=lambda chat, values: not (values["text"] or values["scores"]),
    label=N_("Rate your team"),
)
async def rate_team(chat: Chat, values: RateTeamArgs) -> Reply:
    id_, question, step, text = values["assignment"], values["about"], values["step"], values["text"]
    ratings = await _read(chat, id_)
    if text and not ratings.is_open:
        raise BadValue(_("These ratings are closed. To tell the instructors about your team, use /personal."))
    if scores := values["scores"]:
        rating = NewTeamRating(assignment_id=id_, scores=scores, comment=text or "")
        receipt = await chat.lms.post(chat.request_id, rating)
        return as_saved(_finished_card(chat, await _read(chat, id_)), receipt)
    if question and text:
        return await _save_score(chat, ratings, question, _score(text))
    if text or step == _REMOVE:
        receipt = await chat.lms.post(chat.request_id, NewTeamRating(assignment_id=id_, comment=text or ""))
        return as_saved(_next_card(chat, await _read(chat, id_)), receipt)
    return _next_card(chat, ratings, question, asks_comment=step == _COMMENT)


def _score(typed: str) -> int:
    """Reads "4", "a 4" and "four". Raises BadValue."""
    said = number(re.sub(r"^(?:an?|eine) |[.!]$", "", folded(typed).strip()))
    return arguments.whole_number(0, SCORE_MAX)(typed if said is None else str(said))


async def _read(chat: Chat, assignment_id: str) -> TeamRatings:
    """Raises BadValue unless the student has a team to rate."""
    for ratings in await chat.lms.get_all(TeamRatings):
        if ratings.id == assignment_id and ratings.teams:
            return ratings
    assignment = await find_assignment(chat, assignment_id)
    if assignment.rules.ratings_due is None:
        raise BadValue(_("Teammates do not rate each other in {assignment}.", assignment=assignment.label))
    raise BadValue(_("You have no teammates to rate in {assignment}.", assignment=assignment.label))


async def _save_score(chat: Chat, before: TeamRatings, question: Question, score: int) -> Reply:
    was_complete = _own(chat, before).has_rated
    given = TeammateScore(student=question.student, criterion=question.criterion, score=score)
    receipt = await chat.lms.post(chat.request_id, NewTeamRating(assignment_id=before.id, scores=[given]))
    ratings = await _read(chat, before.id)
    following = Question(question.student, question.criterion + 1)
    reply = _next_card(
        chat, ratings, following, asks_comment=not (was_complete or _own(chat, ratings).comment)
    )
    return replace(as_saved(reply, receipt), is_receipt=_own(chat, ratings).has_rated)


def _own(chat: Chat, ratings: TeamRatings) -> RatedMember:
    return next(member for member in ratings.teams[0].members if member.username == chat.username)


def _next_card(
    chat: Chat, ratings: TeamRatings, wanted: Question | None = None, *, asks_comment: bool = False
) -> Reply:
    """Asks the wanted question if it exists, or else the first without an answer."""
    if not ratings.is_open:
        return _closed_card(chat, ratings)
    members = sorted(ratings.teams[0].members, key=lambda member: member.username == chat.username)
    questions = [Question(each.username, place) for each in members for place in range(len(ratings.criteria))]
    answered = {(each.student, each.criterion) for each in _own(chat, ratings).given}
    asked = (
        wanted if wanted in questions else next((each for each in questions if each not in answered), None)
    )
    if asked and chat.incoming.frontend is Frontend.PAGE:
        return _grid_card(chat, ratings, members)
    if asked:
        return _question_card(chat, ratings, questions, questions.index(asked))
    return _comment_card(chat, ratings) if asks_comment else _finished_card(chat, ratings)


def _grid_card(chat: Chat, ratings: TeamRatings, members: list[RatedMember]) -> Reply:
    own = _own(chat, ratings)
    given = {(each.student, each.criterion): each.score for each in own.given}
    rows = [
        Teammate(
            each.username,
            _("You") if each is own else as_spoken(each.display_name),
            [given.get((each.username, place)) for place in range(len(ratings.criteria))],
        )
        for each in members
    ]
    return card(
        _title(ratings),
        _("0 is nothing, 3 a fair share, and 5 outstanding. Only the staff see your ratings."),
        RatingGrid(ratings.id, criterion_names(ratings), rows, own.comment),
    ).ending_question()


def _question_card(chat: Chat, ratings: TeamRatings, questions: list[Question], place: int) -> Reply:
    question = questions[place]
    name = next(each.display_name for each in ratings.teams[0].members if each.username == question.student)
    criterion = criterion_names(ratings)[question.criterion]
    reply = card(
        _("{criterion}: how do you rate yourself?", criterion=criterion)
        if question.student == chat.username
        else _("{criterion}: how do you rate {name}?", criterion=criterion, name=name),
        _(
            "{assignment}, rating {number} of {count}. They count when you have given all.",
            assignment=_title(ratings),
            number=place + 1,
            count=len(questions),
        ),
        _("0 is nothing, 3 a fair share, and 5 outstanding. Only the staff see your ratings."),
        buttons=[button(_("Back"), "rateteam", ratings.id, questions[place - 1].option).quiet]
        if place
        else [],
    )
    scores = tuple(
        button(str(score), "rateteam", ratings.id, question.option, str(score))
        for score in range(SCORE_MAX + 1)
    )
    reply = replace(reply, buttons=(scores, *reply.buttons))
    return reply.on_items(ratings.id).answered_by(f"rateteam:{ratings.id}:{question.option}")


def _comment_card(chat: Chat, ratings: TeamRatings) -> Reply:
    comment = _own(chat, ratings).comment
    skip = button(
        _("Keep the comment") if comment else _("No comment"), "rateteam", ratings.id, f"step={_DONE}"
    )
    remove = button(_("Remove the comment"), "rateteam", ratings.id, f"step={_REMOVE}").dangerous
    reply = card(
        _("You have rated your team for {assignment}", assignment=_title(ratings)),
        *([quote(comment)] if comment else []),
        _("If you like, type a comment on your team now. Only the staff read it."),
        buttons=[skip, remove] if comment else [skip],
    )
    return reply.on_items(ratings.id).answered_by(f"rateteam:{ratings.id}:step={_COMMENT}")


def _finished_card(chat: Chat, ratings: TeamRatings) -> Reply:
    changes = [
        button(
            _("Rate {name} again", name=each.display_name),
            "rateteam",
            ratings.id,
            Question(each.username, 0).option,
        ).quiet.as_choice
        for each in ratings.teams[0].members
    ]
    label = _("Edit the comment") if _own(chat, ratings).comment else _("Add a comment")
    reply = card(
        _("You have rated your team for {assignment}", assignment=_title(ratings)),
        *_given(chat, ratings),
        _("You can change this until {when}.", when=chat.calendar.deadline(ratings.due)),
        buttons=[
            *(
                each.outside_page
                for each in [*changes, button(label, "rateteam", ratings.id, f"step={_COMMENT}")]
            ),
            button(_("Edit"), "rateteam", ratings.id, Question(chat.username, 0).option).in_page,
        ],
    )
    return reply.ending_question()


def _closed_card(chat: Chat, ratings: TeamRatings) -> Reply:
    if ratings.teams[0].is_final:
        why = _("Grades that include your team's ratings have been released.")
    else:
        why = _(
            "Ratings are accepted from the assignment's opening until {when}.",
            when=chat.calendar.deadline(ratings.due),
        )
    headline = _("The ratings for {assignment} are closed", assignment=_title(ratings))
    return card(headline, why, *_given(chat, ratings), buttons=[menu_button("assignments")]).ending_question()


def _given(chat: Chat, ratings: TeamRatings) -> list[Content]:
    own = _own(chat, ratings)
    shown: list[Content] = [score_table(ratings, own)]
    if own.comment:
        shown += [_("Your comment for the staff:"), quote(own.comment)]
    if len(ratings.teams[0].members) <= OTHER_RATERS_MIN:
        shown.append(
            _("In a pair, a calculated grade would reveal your rating. So the staff read it, and decide.")
        )
    return shown


def _title(ratings: TeamRatings) -> str:
    return item_label(ratings.id, ratings.assignment_title)
