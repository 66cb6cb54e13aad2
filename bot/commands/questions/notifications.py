"""Notifications about questions and answers."""

from bot.client import Event, PostState, Thread
from bot.commands.questions import personal_threads, router
from bot.commands.questions.answers import answer_text, earlier_turns, handover_button, unfinished_answer
from bot.commands.questions.ask import ASKS_ON, answer_buttons, instructors_offer
from bot.commands.questions.attachments import file_lines
from bot.commands.questions.thread_lists import label_of, view_button
from bot.commands.questions.thread_steps import steps_of_post
from bot.commands.questions.threads import links, reply_call, signed_post, typed_text
from bot.commands.routing import Notice
from bot.core import phrases
from bot.core.blocks import facts
from bot.core.dates import Calendar
from bot.core.i18n import _, ngettext
from bot.core.messages import Role
from bot.core.richtext import Text, lines, quote
from bot.replies import button
from bot.replies.notices import (
    EXCERPT_CHARACTERS_MAX,
    edit_of_event,
    excerpt_of,
    new_sentences,
    of_event,
    open_item_button,
)
from protos import lms_pb2 as lms


@router.notification(Thread, lms.EVENT_KIND_QUERY_ASKED)
def asked(event: Event, thread: Thread, calendar: Calendar) -> Notice | None:
    if thread.is_withdrawn:
        return None
    question, answers = thread.question, f"answer:{thread.id}"
    to_files = ((button(_("Open the attachments"), "questions", thread.id),),) if question.files else ()
    if thread.is_personal:
        details = lines(*personal_threads.message_lines(thread, calendar, is_preview=True))
        buttons = tuple((each,) for each in personal_threads.staff_buttons(thread))
        if len(question.text) > personal_threads.PREVIEW_CHARACTERS:
            buttons += ((personal_threads.thread_button(thread.id),),)
        return Notice(personal_threads.headline(thread), details, (*to_files, *buttons), answers)
    to_answer = button(_("Answer {query}", query=thread.label), "answer", thread.id).primary
    is_cut = len(question.text) > EXCERPT_CHARACTERS_MAX
    to_rest = ((button(_("Open the question"), "questions", thread.id),),) if is_cut and not to_files else ()
    return Notice(
        _("{pseudonym} asks a question", pseudonym=thread.asker_name),
        lines(excerpt_of(question.text), *file_lines(question.files)),
        (*to_files, (to_answer,), *to_rest),
        answers,
    )


@router.notification(Thread, lms.EVENT_KIND_MESSAGE_RECEIVED)
def message_received(event: Event, thread: Thread, calendar: Calendar) -> Notice:
    return _in_thread(personal_threads.headline(thread), typed_text(thread.question.text), thread)


@router.notification(Thread, lms.EVENT_KIND_QUERY_FOLLOWED_UP)
def followed_up(event: Event, thread: Thread, calendar: Calendar) -> Notice | None:
    if thread.is_withdrawn:
        return None
    follow_up = of_event(event, thread.follow_ups, lambda each: each.posted_at)
    words = follow_up.text if follow_up else ""
    files = file_lines(follow_up.files if follow_up else ())
    preview = lines(quote(phrases.excerpt(words, personal_threads.PREVIEW_CHARACTERS)), *files)
    if thread.is_staff_message:
        headline = _("{name} has replied to {thread}", name=thread.asker_name, thread=thread.label)
        return _in_thread(headline, preview, thread, "answer")
    if thread.is_personal:
        headline = _("{name} adds to a personal message", name=thread.asker_name)
        return _in_thread(headline, preview, thread, "answer")
    if words:
        headline = _(
            "{pseudonym} has a follow-up to {query}", pseudonym=thread.asker_name, query=thread.label
        )
    else:
        headline = _("{pseudonym} asks for an instructor", pseudonym=thread.asker_name)
    return _in_thread(
        headline,
        lines(*earlier_turns(thread), excerpt_of(words or thread.question.text), *files),
        thread,
        "answer",
    )


@router.notification(Thread, lms.EVENT_KIND_ANSWER_DOUBTED)
def doubted(event: Event, thread: Thread, calendar: Calendar) -> Notice:
    details = lines(*earlier_turns(thread), excerpt_of(thread.question.text))
    return _in_thread(_doubted(thread), details, thread, "answer")


def _doubted(thread: Thread) -> str:
    if thread.tutor_answer is not None and thread.tutor_answer.abstained:
        return _("The tutor's passages did not help with {query}", query=thread.label)
    return _("A student rated the tutor's answer to {query} as wrong", query=thread.label)


@router.notification(Thread, lms.EVENT_KIND_QUERY_ANSWERED)
def answered(event: Event, thread: Thread, calendar: Calendar) -> Notice:
    answer = of_event(event, thread.answers, lambda each: each.posted_at)
    files = file_lines(answer.files if answer else ())
    if thread.is_staff_message and answer is not None:
        headline = _("Personal message from {name}", name=answer.author)
        return _in_thread(headline, lines(quote(answer.text), *files), thread)
    if thread.is_personal and answer is not None:
        return _in_thread(
            _("{name} has answered your personal message", name=answer.author),
            lines(quote(answer.text), *files),
            thread,
        )
    headline = _("Your question {query} was answered", query=thread.label)
    if answer is None or answer.details is None or not answer.by_tutor:
        excerpt = lines(excerpt_of(thread.preview_of(answer) if answer else ""), *files)
        return _in_thread(headline, excerpt, thread)
    if answer.details.abstained and answer.citations:
        headline = _("The tutor has found passages for {query}", query=thread.label)
    elif answer.details.abstained:
        headline = _("The tutor has no answer to {query}", query=thread.label)
    details = lines(answer_text(answer.details, calendar), *instructors_offer(thread))
    return Notice(headline, details, answer_buttons(thread), ASKS_ON, unfinished_answer(thread, calendar))


@router.notification(Thread, lms.EVENT_KIND_TIME_REQUEST_DECIDED)
def decided(event: Event, thread: Thread, calendar: Calendar) -> Notice | None:
    if (request := thread.time_request) is None:
        return None
    due = facts((_("Due"), calendar.due(request.current_due)))
    return _in_thread(
        personal_threads.headline(thread), lines(personal_threads.outcome(request, calendar), due), thread
    )


def _in_thread(headline: str, details: Text | str, thread: Thread, on_reply: str = "followup") -> Notice:
    """A notice with a button that opens the question. A reply to it begins the command `on_reply`."""
    opens = (
        personal_threads.thread_button(thread.id)
        if thread.is_personal
        else open_item_button("questions", thread.id, thread.question.text)
    )
    return Notice(headline, details, opens, f"{on_reply}:{thread.id}", invites_reply=on_reply == "followup")


@router.notification(Thread, lms.EVENT_KIND_ANSWER_EDITED)
def edited(event: Event, thread: Thread, calendar: Calendar) -> Notice:
    edited = next((each for each in thread.answer_details if edit_of_event(event, each.edits)), None)
    words = new_sentences(event, edited.edits, edited.text) if edited else ""
    if thread.is_personal:
        return _in_thread(_("An answer to your personal message was corrected"), words, thread)
    return _in_thread(
        _("An answer to your question {query} was corrected", query=thread.label), words, thread
    )


@router.notification(Thread, lms.EVENT_KIND_ANSWER_REVIEWED)
def reviewed(event: Event, thread: Thread, calendar: Calendar) -> Notice:
    corrections = [each for each in thread.answer_details if each.correction]
    valid = corrections[-1] if corrections else thread.tutor_answer
    headline = _("Your question {query} was reviewed by an instructor", query=thread.label)
    return _in_thread(
        headline,
        lines(excerpt_of(valid.preview if valid else ""), *file_lines(valid.files if valid else ())),
        thread,
    )


@router.notification(Thread, lms.EVENT_KIND_TUTOR_DELAYED)
def tutor_delayed(event: Event, thread: Thread, calendar: Calendar) -> Notice | None:
    if thread.answers:
        return None  # The answer has its own notification.
    headline = _("The tutor is offline and has not answered {query}", query=thread.label)
    details = _("Your question is saved and will be answered. You can also ask an instructor.")
    return Notice(headline, details, handover_button(thread))


@router.notification(Thread, lms.EVENT_KIND_TUTOR_OFF)
def tutor_off(event: Event, thread: Thread, calendar: Calendar) -> Notice | None:
    if thread.answers:
        return None  # The answer has its own notification.
    headline = _("The tutor was turned off before it answered {query}", query=thread.label)
    details = _(
        "Your question is saved, in case the tutor is turned on again. You can also ask an instructor."
    )
    return Notice(headline, details, handover_button(thread))


@router.notification(Thread, lms.EVENT_KIND_THREAD_STARTED)
def started(event: Event, thread: Thread, calendar: Calendar) -> Notice:
    """Only a digest has it, and only once."""
    return new_threads(1)


def new_threads(count: int) -> Notice:
    headline = ngettext("New thread in the forum", "{count} new threads in the forum", count)
    return Notice(headline, buttons=view_button("unread"))


@router.notification(Thread, lms.EVENT_KIND_THREAD_REPLIED)
def replied(event: Event, thread: Thread, calendar: Calendar) -> Notice | None:
    post = of_event(event, thread.posts[1:], lambda each: each.posted_at)
    if post is None or thread.excerpt:
        return None
    # Staff have a name in every thread, students only after their first post.
    is_staff = bool(thread.own_name) and all(each.by_staff for each in thread.posts if each.own)
    is_addressed = thread.own or (post.by_staff and bool(thread.own_name))
    return Notice(
        _("{name} has replied to {thread}", name=post.author, thread=label_of(thread)),
        lines(excerpt_of(post.text), *file_lines(post.files)),
        open_item_button("questions", thread.id, thread.title),
        reply_call(Role.INSTRUCTOR if is_staff else Role.STUDENT, thread.id),
        invites_reply=thread.may_reply and is_addressed and not is_staff,
    )


@router.notification(Thread, lms.EVENT_KIND_THREAD_MODERATED)
def moderated(event: Event, thread: Thread, calendar: Calendar) -> Notice:
    label, own = label_of(thread), [each for each in thread.posts if each.own]
    if thread.merged_into:
        return Notice(_("{thread} was merged into another thread", thread=label), buttons=links(thread)[0])
    states = (
        (
            any(each.state is PostState.HIDDEN for each in own),
            _("One of your posts was hidden from the class."),
        ),
        (thread.endorsed and any(each.endorsed for each in own), _("Your answer is endorsed.")),
    )
    return Notice(
        _("The staff have reviewed your post in {thread}", thread=label),
        " ".join(words for applies, words in states if applies) or _("The post is visible to the class."),
        open_item_button("questions", thread.id, thread.title),
    )


@router.notification(Thread, lms.EVENT_KIND_THREAD_NEEDS_REVIEW)
def needs_review(event: Event, thread: Thread, calendar: Calendar) -> Notice | None:
    if not (waiting := [each for each in thread.posts if each.reports or each.state is PostState.HELD]):
        return None
    post = of_event(event, waiting, lambda each: each.posted_at) or waiting[-1]
    steps = tuple(each.button(thread, post) for each in steps_of_post(Role.INSTRUCTOR, thread, post))
    opens = (open_item_button("questions", thread.id, thread.title),)
    # Nobody should approve files that they have not seen.
    buttons = (opens,) if post.files or not steps else (steps, opens)
    return Notice(_("A post in {thread} needs a review", thread=label_of(thread)), signed_post(post), buttons)
