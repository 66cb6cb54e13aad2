"""Deletes or empties the rows of erased users as their models declare, except what they share with others."""

from collections.abc import Mapping
from typing import Any

from peewee import Expression, ModelSelect, Tuple, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.files import uploads_of_students
from lms_cluster.classroom.papers.marks import GRADING, holding_marks
from lms_cluster.classroom.people.erased_users import ERASED, erased_usernames
from lms_cluster.classroom.privacy.owned_rows import belongs_to, file_columns, owned_models
from lms_cluster.classroom.questions.faq_copies import replace_copies
from lms_cluster.classroom.rules_versions import LARGE_FILES_VERSION, PRIVATE_QUESTIONS_VERSION
from lms_cluster.classroom.threads.deletion import class_threads, remove_posts
from storage.state import blobs
from storage.state.connection import BaseModel
from storage.state.events import Audience
from storage.state.models.attempts import Attempt
from storage.state.models.course import TextVersion
from storage.state.models.faq import IS_ENTRYS_POST, KnownAnswer
from storage.state.models.grading import Regrade
from storage.state.models.log import Event
from storage.state.models.peer_review import PeerReview
from storage.state.models.submissions import Submission, SubmissionFile, SubmissionReceipt
from storage.state.models.threads import (
    IS_ANSWER,
    IS_BY_TUTOR,
    IS_FOR_CLASS,
    NO_TERM,
    Post,
    Thread,
    of_question,
)
from storage.state.models.tutor import AnswerCitation, Endorsement, TutorAnswer, TutorTurn
from storage.state.personal import Fate, written_columns
from storage.state.sets import tuples, values

_AT_ONCE = 500
"""The number of files or chunks that one statement deletes."""
_QUESTION_ID = fn.PRINTF(f"{ids.QUERY.letter}%d", Thread.number)


def shared_submissions(erased: Any) -> ModelSelect[Submission]:
    """Selects the numbers of the erased users' submissions that they share with a remaining member of their
    team. `erased` is a list or a query of usernames."""
    work = fn.COALESCE(Submission.team_submission, Submission.number)
    other = Submission.alias()
    of_remaining = other.select(other.number).where(other.student.not_in(erased))
    is_shared = fn.EXISTS(of_remaining.where(other.number == work)) | fn.EXISTS(
        of_remaining.where(other.team_submission == work)
    )
    return Submission.select(Submission.number).where(Submission.student.in_(erased) & is_shared)


def erase_rows(context: ApplyContext) -> list[str]:
    """Covers all users who were ever erased, because work that was shared at an earlier erasure may no longer
    be. Returns the ids of their questions. Afterwards, the index of the FAQ must be rebuilt."""
    questions = Thread.select().where(belongs_to(Thread, erased_usernames()), Thread.past_term != NO_TERM)
    question_ids = list(map(ids.QUERY.id, values(questions.select(Thread.number))))
    remove_posts(erased_usernames(), class_threads(), context)
    _erase_copies(questions.where(~IS_FOR_CLASS), context)
    files: set[str] = set()
    spared = _spared()
    for model, owned in reversed(list(owned_models())):
        own = belongs_to(model, erased_usernames())
        if model in spared:
            own &= ~spared[model]
        if owned.fate is Fate.DELETED:
            for column in file_columns(model):
                files.update(values(model.select(column).where(own)))
            model.delete().where(own).execute()
        elif owned.fate is Fate.EMPTIED:
            for text in written_columns(model):
                model.update({text: ERASED}).where(own, text != "").execute()
    _close_questions()
    gone = Submission.select(Submission.number).where(
        belongs_to(Submission, erased_usernames()), ~spared[Submission]
    )
    PeerReview.update(feedback=ERASED).where(PeerReview.piece.in_(gone), PeerReview.is_sent).execute()
    Regrade.update(resolved=True).where(belongs_to(Regrade, erased_usernames())).execute()
    _delete_uploads(files if context.version < LARGE_FILES_VERSION else set())
    return question_ids


def _spared() -> Mapping[type[BaseModel], Expression]:
    """Conditions for the rows that stay as they are: attempts at quizzes, work of a team, entries of the FAQ
    in an instructor's words, class threads, and notifications of others."""
    shared = shared_submissions(erased_usernames())
    reworded = Thread.select(Thread.number).where(Thread.wording != "")
    in_faq = KnownAnswer.select(KnownAnswer.thread).where(KnownAnswer.thread.in_(reworded))
    answers = in_faq.select(KnownAnswer.thread, KnownAnswer.post)
    by_tutor = in_faq.join(Post, on=IS_ENTRYS_POST).where(IS_BY_TUTOR)
    return {
        **{table: table.submission.in_(holding_marks()) for table in GRADING},
        Attempt: Attempt.ordinal > 0,
        Submission: Submission.number.in_(shared),
        SubmissionFile: SubmissionFile.submission.in_(shared),
        SubmissionReceipt: SubmissionReceipt.submission.in_(shared),
        KnownAnswer: KnownAnswer.thread.in_(reworded) | KnownAnswer.thread.in_(class_threads()),
        Thread: Thread.number.in_(in_faq) | IS_FOR_CLASS,
        Post: (Post.number == 0)
        | Tuple(Post.thread, Post.number).in_(answers)
        | Post.thread.in_(class_threads()),
        TutorAnswer: TutorAnswer.thread.in_(by_tutor),
        AnswerCitation: AnswerCitation.thread.in_(by_tutor),
        Endorsement: Endorsement.thread.in_(in_faq),
        Event: Event.audience != int(Audience.PERSON),
    }


def _erase_copies(questions: ModelSelect[Thread], context: ApplyContext) -> None:
    """Erases the questions from rows that refer to them by id: earlier wordings, events, and quotes of the
    FAQ."""
    if context.version >= PRIVATE_QUESTIONS_VERSION:
        wordings = tuples(questions.select(Thread.number, Thread.wording))
        replace_copies({number: wording or ERASED for number, wording in wordings}, context)
    else:
        _erase_quotes_before_rules_10(questions)
    TextVersion.delete().where(TextVersion.item_id.in_(questions.select(_QUESTION_ID))).execute()
    Event.delete().where(Event.item_id.in_(questions.select(_QUESTION_ID))).execute()


def _erase_quotes_before_rules_10(questions: ModelSelect[Thread]) -> None:
    is_quoted = _QUESTION_ID.in_(AnswerCitation.select(AnswerCitation.material_id))
    quoted = questions.where(is_quoted, Thread.wording != of_question(Post.text))
    for thread in list(quoted.order_by(Thread.number)):
        cited = AnswerCitation.material_id == ids.QUERY.id(thread.number)
        quoting = AnswerCitation.select(AnswerCitation.thread).where(cited)
        for column, has_copy in (
            (AnswerCitation.heading, AnswerCitation.thread.in_(quoting)),
            (Post.text, Post.thread.in_(quoting) & IS_ANSWER),
            (KnownAnswer.answer, KnownAnswer.thread.in_(quoting)),
        ):
            without = fn.REPLACE(column, thread.question.text, thread.wording or ERASED)
            column.model.update({column: without}).where(has_copy).execute()


def _close_questions() -> None:
    """Resolves the questions of erased users. Those in the FAQ keep one answer. The others are hidden; their
    rows stay, so that no later question gets their ids."""
    own = belongs_to(Thread, erased_usernames()) & ~IS_FOR_CLASS
    numbers = Thread.select(Thread.number).where(own)
    in_faq = Thread.number.in_(KnownAnswer.select(KnownAnswer.thread))
    published = numbers.where(in_faq)
    Post.update(number=1).where(Post.thread.in_(published), Post.number > 0).execute()
    KnownAnswer.update(post=1).where(KnownAnswer.thread.in_(numbers)).execute()
    Post.update(text=ERASED).where(Post.thread.in_(numbers), Post.number == 0, Post.text != "").execute()
    wording = Thread.select(Thread.wording).where(Thread.number == Post.thread)
    Post.update(text=wording).where(Post.thread.in_(published), Post.number == 0).execute()
    TutorTurn.update(opened_id="").where(TutorTurn.thread.in_(numbers)).execute()
    TutorTurn.update(corrected="").where(TutorTurn.thread.in_(published)).execute()
    Thread.update(answered=True, resolved=True).where(own).execute()
    Thread.update(past_term=NO_TERM).where(own, ~in_faq).execute()


def _delete_uploads(unprotected: set[str]) -> None:
    """Deletes the files that no item contains. Nobody knows whose data the unused or unfinished uploads of
    the staff have, such as an import. Those of remaining students stay, unless they are `unprotected`."""
    of_students, arriving = uploads_of_students()
    waiting = of_students - unprotected
    unused = [sha256 for sha256 in blobs.unused_files() if sha256 not in waiting]
    chunks = [key for key in blobs.unused_chunks() if key not in arriving]
    for start in range(0, max(len(unused), len(chunks)), _AT_ONCE):
        blobs.delete_unused(unused[start : start + _AT_ONCE], chunks[start : start + _AT_ONCE])
