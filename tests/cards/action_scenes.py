"""For each action that confirms what the page has shown: how to get there, and what it sends."""

from dataclasses import replace

from bot.client import PieceKey
from bot.commands.grading_queue import requests
from bot.commands.places.gradebook import CellEdit, ColumnEdit, GridEdit, GridRequest
from bot.commands.quizzes.editor import QuizEdits, WhichQuiz
from bot.commands.routing import actions
from bot.commands.submissions.hand_in import HandIn, OpenSheet
from bot.content.files.stamps import ChosenWork
from bot.core.dispatch.action_runner import ActionCall
from tests.cards.scenes import SCENES, Scene

CONFIRM_NOTHING = {
    *("note_look", "open_pile", "open_piece", "leave_piece", "discard_changes", "take_over"),
    *("give_comment", "take_back_comment", "adjust_points", "set_feedback", "set_region"),
    *("start_thread", "reply_in_thread", "edit_post", "change_thread", "mark_threads_read", "set_forum_mode"),
    *("name_week", "delete_week", "order_weeks", "put_in_week", "rename_item"),
    "send_review",
    "reply_to_regrade",
    "subscribe_calendar",
    *("start_quiz", "save_answer", "hand_in_quiz"),
    *("vote", "open_poll", "poll_step"),
    "set_push",
    "press_hand_in",  # It stores nothing.
    "undo",  # The nodes refuse it if its values have changed since.
    "tick_attendance",  # Each tick names the status that the page has shown.
    # They name the file and the student that the page has shown. The tests of scans have their rivals.
    *("add_stack", "remove_stack", "arrange_papers", "match_paper"),
    *("remove_file", "move_file", "rotate_file", "mark_pages"),
}
"""They change no grade: at most the grader's unsaved marks, which `save_piece` confirms. Those of a quiz
name the revisions that the page has shown."""

_MARKED = "grace: /gradenext A2 others=yes | -2 clarity: Hard."
_SAVED = f"{_MARKED} | [Save]"
_UNGRADED, _GRADED = PieceKey("S4"), PieceKey("S4", version=1)
_MILDER = requests.Wording("Hard.", -100, "clarity")
_OTHER_MARKS = SCENES["gradenext, button"].rival
_OTHER_DEVICE = "ada.2: /submit A7 From the phone. | [Hand in]"
_OTHER_TEAM = "alan: /setteams A2 edsger dora | [Confirm]"
_OTHER_PRICE = "alan: /deductions A2 comment=Hard points=-3 | [Confirm]"


def _call(name, request):
    return ActionCall(actions()[name], request)


async def _opened(course, piece):
    return (await course.act("grace", _call("open_piece", requests.OpenPiece(piece)))).reply.result.desk.work


async def _save(course):
    work = await _opened(course, _UNGRADED)
    return _call("save_piece", requests.SavePiece(work.piece, work.earned, work.shown))


async def _save_ahead(course):
    seen = requests.SeenMarks(2000, 0, "", (replace(_MILDER, points=-200),), ("S4",))
    return _call("save_piece", requests.SavePiece(_UNGRADED, 0, None, seen))


async def _answer(course):
    work = await _opened(course, PieceKey("S5", version=2))
    request = requests.AnswerRegrade(work.piece, work.earned, work.shown, answer="Yes.", messages_read=1)
    return _call("answer_regrade", request)


async def _reprice(course):
    call = _call("write_comment", requests.WriteComment(_GRADED, _MILDER, decision="all"))
    return replace(call, request=(await course.act("grace", call)).reply.result.choices[0].request)


async def _correct_quiz(course):
    stored = (await course.act("grace", _call("quiz_to_edit", WhichQuiz("A4")))).reply.result
    (question,) = stored.quiz.questions
    answers = tuple(replace(each, right=not each.right) for each in question.answers)
    quiz = replace(stored.quiz, questions=(replace(question, answers=answers),))
    edits = QuizEdits("A4", stored.version, quiz, sets_settings=False)
    preview = (await course.act("grace", _call("preview_quiz", edits))).reply.result
    return replace(_call("save_quiz", edits), effects=int(preview.effects, 16))


async def _type_score(course):
    view = (await course.act("grace", _call("gradebook", GridRequest(row_count=10)))).reply.result
    ((student, cell, column),) = (
        (row.student, cell, column)
        for row in view.rows
        for cell, column in zip(row.cells, view.columns, strict=True)
        if cell.submission_id == "S4"
    )
    edit = CellEdit(student, 900, cell.value, cell.attempt)
    return _call("enter_scores", GridEdit((ColumnEdit("A2", column.maximum, (edit,)),)))


async def _hand_in(course):
    card = (await course.act("ada", _call("work_sheet", OpenSheet("A7")))).reply.result.card
    request = HandIn(ChosenWork("A7", "Mine.", ()), uploads=(), stamp="")
    return replace(_call("hand_in", request), effects=int(card.effects, 16))


def _after_question(name, request):
    async def confirmed(course):
        before, call = course.rows(), _call(name, request)
        question = await course.act("grace", call)
        assert question.effects, question.reply.text.plain
        assert not course.change_since(before)
        return replace(call, effects=question.effects)

    return confirmed


_reword = _after_question("reword_comment", requests.RewordComment(_GRADED, "C1", _MILDER))
_delete = _after_question("delete_comment", requests.DeleteComment(_GRADED, "C1"))

ACTION_SCENES = {
    "save_piece": Scene(_MARKED, _OTHER_MARKS, "comments", action=_save),
    "save_piece, ahead of its steps": Scene(_MARKED, _OTHER_MARKS, "comments", action=_save_ahead),
    "save_piece, ahead of a new team": Scene(_MARKED, _OTHER_TEAM, "changed", action=_save_ahead),
    "answer_regrade": Scene("grace: /regrades", "alan: /grade S5 1 replaces=v2", "changed", action=_answer),
    "enter_scores": Scene("grace: /gradebook", "alan: /grade S4 1", "changed", action=_type_score),
    "save_quiz": Scene("grace: /quiz A4", SCENES["changequiz"].rival, "1 score", action=_correct_quiz),
    "hand_in": Scene("ada: /assignments A7", _OTHER_DEVICE, "press again", action=_hand_in),
    "write_comment": Scene(_SAVED, _OTHER_PRICE, action=_reprice),
    "reword_comment": Scene(_SAVED, _OTHER_PRICE, action=_reword),
    "delete_comment": Scene(_SAVED, _OTHER_PRICE, action=_delete),
}
