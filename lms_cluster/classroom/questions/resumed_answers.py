"""When an item is published again, the answers that quote it are current again, and return to the FAQ."""

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.people.erased_users import erased_usernames
from lms_cluster.classroom.questions.faq import text_in_faq
from lms_cluster.classroom.questions.outdated_answers import cites_outdated_source
from lms_cluster.classroom.questions.posts import posts_of
from protos import lms_pb2 as lms
from storage.state.models.faq import KnownAnswer
from storage.state.models.threads import ANSWER_KINDS, Post, Suspension, Thread
from storage.state.models.tutor import AnswerCitation
from storage.state.search import store_known_answer
from storage.state.sets import among


def resume_answers(item_id: str, context: ApplyContext) -> None:
    """Also follows the answers that quote these from the FAQ. One that quotes another hidden item waits for
    that one too."""
    sources = [item_id]
    while sources:
        citing = AnswerCitation.select(AnswerCitation.thread).where(
            among(AnswerCitation.material_id, sources)
        )
        suspended = Post.select().where(Post.thread.in_(citing), Post.suspension != Suspension.NONE)
        posts = [
            each
            for each in suspended.order_by(Post.thread, Post.number)
            if not cites_outdated_source(each.thread_id)
        ]
        for post in posts:
            _resume(post, context)
        sources = [ids.QUERY.id(post.thread_id) for post in posts]


def _resume(post: Post, context: ApplyContext) -> None:
    own = (Post.thread == post.thread_id) & (Post.number == post.number)
    Post.update(outdated=0, suspension=Suspension.NONE).where(own).execute()
    was_in_faq = post.suspension != Suspension.ANSWER and post.outdated == lms.OUTDATED_WITHDRAWN
    if was_in_faq and _may_return(post):
        question, answer = post.thread.faq_wording, text_in_faq(post, context)
        published = post.suspension == Suspension.PUBLISHED_ENTRY
        store_known_answer(post.thread_id, question, answer, post.number, published, context.now_ms)


def _may_return(post: Post) -> bool:
    """Not if staff have answered anew since, or the question is no longer for everybody."""
    thread = post.thread
    is_erased = (
        Thread.select().where(Thread.number == thread.number, Thread.asker.in_(erased_usernames())).exists()
    )
    is_public = not (thread.for_class or is_erased) and (thread.wording or not thread.private)
    is_newest = posts_of(thread, *ANSWER_KINDS)[-1].number == post.number
    return bool(is_public) and is_newest and KnownAnswer.get_or_none(KnownAnswer.thread == thread) is None
