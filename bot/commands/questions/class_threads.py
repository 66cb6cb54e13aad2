"""Writing in threads from the chat: /post, replies, /thread and /forum."""

from collections.abc import Sequence
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import (
    Citation,
    Forum,
    ForumMode,
    NewReply,
    NewThread,
    PostState,
    Receipt,
    Thread,
    ThreadAudience,
    ThreadPost,
)
from bot.commands.questions import router
from bot.commands.questions.answers import source
from bot.commands.questions.ask import asking
from bot.commands.questions.attachments import (
    FILES,
    anonymous_file_lines,
    file_lines,
    upload_post_files,
    without_text,
)
from bot.commands.questions.corrections import publication_card
from bot.commands.questions.personal_threads import withdrawal_buttons
from bot.commands.questions.questions import QUESTION_ID, WHICH_QUESTION
from bot.commands.questions.suggestions import similar_threads, suggestions
from bot.commands.questions.thread_lists import MODES, label_of, pause_note, read_view, view_button
from bot.commands.questions.thread_steps import (
    VOUCHING,
    ThreadStep,
    outcome_of,
    steps_of_post,
    take_step,
    text_digest,
)
from bot.commands.questions.threads import faq_entry, readers_of, reply_call, signed_post, typed_text
from bot.content.files.photos import upload_anonymously
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ButtonOption, TextArg
from bot.core.declarations.args import Arg, Choice, Option, PartQuestion
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, NoCard, Prepared
from bot.core.declarations.roles import INSTRUCTORS, STAFF, STUDENTS
from bot.core.declarations.understanding import Addressee
from bot.core.errors import unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Button, FileRef, Reply, Role
from bot.core.richtext import Content
from bot.core.turn import repeatable
from bot.replies import PAGE_ITEMS, button, card, saved_card, upload_files
from bot.replies.disabled_students import REPLY_NOT_READ
from bot.replies.passage_places import page_of
from bot.replies.spots import Spot
from bot.settings.course import FORUM
from protos.limits import POST_CHARACTERS_MAX, TEXT_CHARACTERS_MAX

_NAMED, _UNNAMED, _AS_BEFORE, _PRIVATE = "named", "unnamed", "same", "private"
"""The prepared input of a post. It keeps what the card has promised, also if the thread changes."""
_MODE_LABELS = {
    ForumMode.OPEN: N_("Allow posts"),
    ForumMode.HELD: N_("Hold posts for approval"),
    ForumMode.OFF: N_("Turn posts off"),
}
POST_NUMBER = arguments.number_option("post", N_("Which reply? Its number, or 0 for the question."), 0, 9_999)


class Posting(Prepared):
    text: str
    files: tuple[FileRef, ...]


async def _post_card(
    chat: Chat, headline: str, values: Posting, thread: Thread | None, *below: Content
) -> Card:
    """A student without a name in the thread chooses one here."""
    own_name = thread.own_name if thread else ""
    files, is_student = values["files"], chat.role is Role.STUDENT
    notes: list[Content] = [*file_lines(files)]
    if is_student:
        if not (thread and any(each.own and not each.anonymous for each in thread.posts)):
            notes = [*anonymous_file_lines(files)]
        notes.append(
            _("You write as {name}.", name=own_name)
            if own_name
            else _("Classmates and staff see a pseudonym.")
        )
    others = [repeatable.again(chat, _("Send under my name"), _NAMED)] if is_student and not own_name else []
    if thread and _was_private(thread):
        others.append(repeatable.again(chat, _("Reply privately"), _PRIVATE))
    shown = card(headline, typed_text(values["text"]), *notes, *below, buttons=others)
    if thread and thread.audience is not ThreadAudience.CLASS:
        return Card(shown, _PRIVATE)
    return Card(shown, _AS_BEFORE if own_name else _UNNAMED)


def _was_private(thread: Thread) -> bool:
    """Whether the class reads the thread again, and the user has not written since its last private reply."""
    states = [each.state for each in thread.posts if each.own or each.state is PostState.PRIVATE]
    return thread.audience is ThreadAudience.CLASS and states[-1:] == [PostState.PRIVATE]


def _open_button(thread_id: str) -> Button:
    return button(_("Open the thread"), "questions", thread_id)


async def _receipt(chat: Chat, receipt: Receipt[str], text: str, *, endorses: bool = False) -> Reply:
    thread = await unless_failed(chat.lms.get(Thread, receipt.item))
    own = [each for each in thread.posts if each.own] if thread else []
    is_held = own and own[-1].state is PostState.HELD
    sent = saved_card(
        receipt,
        _("Posted as {name}", name=own[-1].author) if own else _("Posted"),
        typed_text(text),
        *file_lines(own[-1].files if own else ()),
        *([readers_of(thread)] if thread and thread.audience is not ThreadAudience.CLASS else []),
        _("The class sees it when the staff have approved it.")
        if is_held
        else _("You will be notified of replies."),
        buttons=[
            _open_button(receipt.item),
            *(withdrawal_buttons(thread) if thread else ()),
        ],
    )
    if endorses and own:
        private = _("The question is private, so nobody else sees the answer.")
        sent = sent.with_line(outcome_of(ThreadStep.ENDORSE, own[-1].number) if own[-1].endorsed else private)
    return replace(sent, on_reply=reply_call(chat.role, receipt.item))


class PostArgs(Prepared):
    text: str | None
    files: tuple[FileRef, ...]
    about: str | None
    conversation: str | None


async def _text_of_post(chat: Chat, values: PostArgs) -> str:
    """A post that a button has begun also has the student's messages, and what the tutor has shown."""
    if not values["conversation"]:
        return values["text"] or ""
    thread = await chat.lms.tutor_turn(values["conversation"])
    if not thread.own or thread.tutor.is_about_feedback:
        raise BadValue(_("This conversation cannot be posted to the class."))
    asked = dict.fromkeys([*(turn.text for turn in thread.tutor.earlier), thread.question.text])
    cited = (each for turn in thread.tutor.earlier for each in turn.answer.citations)
    read = dict.fromkeys(_source_line(chat, each) for each in cited)
    # The thread's title has them in one line.
    sentences = (f"{each}." if each[-1:].isalnum() and "\n" not in each else each for each in asked)
    parts = [values["text"] or "", "\n".join(sentences)]
    if read:
        parts.append("\n".join([_("The tutor has shown me:"), *read]))
    return "\n\n".join(filter(None, parts))[:POST_CHARACTERS_MAX]


def _source_line(chat: Chat, citation: Citation) -> str:
    """A post has no markup, so the link is an address."""
    web_url = chat.services.web_url
    if not (web_url and arguments.is_item_id(citation.material_id, "M")):
        return f"- {source(citation)}"
    place = f"materials/{citation.material_id}/{Spot(page=page_of(citation.place))}".rstrip("/")
    return f"- {source(citation)}: {web_url}#{place}"


async def preview_post(chat: Chat, values: PostArgs) -> Card:
    if chat.role is Role.STUDENT and (paused := await pause_note(chat)):
        raise BadValue(paused)
    posting = Posting(text=await _text_of_post(chat, values), files=values["files"])
    found = await suggestions(chat, posting["text"]) if chat.role is Role.STUDENT else []
    return await _post_card(chat, _("Post this to the class?"), posting, None, *found)


@router.command(
    "post",
    N_("start a thread that the class can read and answer"),
    "/post Why does a candidate vote for itself?",
    STUDENTS | STAFF,
    Option("about", N_("Which assignment or material is it about?"), arguments.item_id("A", "M")),
    ButtonOption("conversation", arguments.item_id("Q")),
    TextArg(
        "text",
        N_("What do you want to post to the class?"),
        parse=arguments.bounded(POST_CHARACTERS_MAX),
        choices=without_text,
        replaced_by=("conversation",),
    ),
    FILES,
    confirm=Confirmation(preview_post, label=N_("Send")),
    label=N_("Post to the class"),
    recipient=lambda words, item: _("Post to the class"),
    writes_to=Addressee.OTHERS,
)
async def post(chat: Chat, values: PostArgs) -> Reply:
    text = await _text_of_post(chat, values)
    receipt = await asking(chat).post(
        chat.request_id,
        NewThread(
            text=text,
            audience=ThreadAudience.CLASS,
            named=values.get(PREPARED) == _NAMED,
            subject_id=values["about"] or "",
            files=await upload_post_files(chat, values["files"], named=values.get(PREPARED) == _NAMED),
        ),
    )
    # The card right above has all of a conversation.
    return await _receipt(chat, receipt, text.partition("\n")[0] if values["conversation"] else text)


async def preview_reply(chat: Chat, thread: Thread, values: Posting) -> Card | NoCard:
    has_warning = _was_private(thread) or thread.student_disabled
    if thread.own_name and not (values["files"] or chat.began_plainly or has_warning):
        return NoCard(_AS_BEFORE if thread.audience is ThreadAudience.CLASS else _PRIVATE)
    headline = _("Send this as a reply to {thread}?", thread=label_of(thread))
    readers = f"{readers_of(thread)} {REPLY_NOT_READ}" if thread.student_disabled else readers_of(thread)
    return await _post_card(chat, headline, values, thread, readers)


async def send_reply(chat: Chat, thread: Thread, values: Posting, *, endorses: bool = False) -> Reply:
    thread_id, chosen = thread.id, values.get(PREPARED)
    named = chosen == _NAMED if chosen in {_NAMED, _UNNAMED} else None
    if thread.started_for_class:
        files = await upload_post_files(chat, values["files"], thread_id, named=named)
    elif thread.posts[0].anonymous:
        files = await upload_anonymously(chat, values["files"])
    else:
        files = await upload_files(chat, values["files"])
    receipt = await asking(chat).post(
        chat.request_id,
        NewReply(
            thread_id=thread_id,
            text=values["text"],
            named=named,
            private=chosen == _PRIVATE,
            endorse=endorses,
            files=files,
        ),
    )
    return await _receipt(chat, receipt, values["text"], endorses=endorses)


def _parse_step(word: str) -> ThreadStep:
    return ThreadStep(arguments.one_of(*(each.value for each in ThreadStep))(word))


def _post_of(thread: Thread, number: int | None) -> ThreadPost:
    if found := next((each for each in thread.posts if each.number == (number or 0)), None):
        return found
    raise BadValue(_("This thread has no reply with that number."))


class ThreadArgs(TypedDict):
    question: str
    step: ThreadStep | None
    post: int | None
    seen: str | None
    text: str | None


async def _ask_for_edit(chat: Chat, values: ThreadArgs) -> PartQuestion | None:
    if values["step"] is not ThreadStep.EDIT or values["text"] is not None:
        return None
    old = _post_of(await chat.lms.get(Thread, values["question"]), values["post"]).text
    return PartQuestion(_("Current text:\n{text}\n\nWhat is the new text?", text=old), str, whole=True)


async def preview_step(chat: Chat, values: ThreadArgs) -> Reply | None:
    """Asks before a text enters the FAQ, and before the class gets a post that the user has not seen."""
    if values["step"] not in VOUCHING:
        return None
    thread = await chat.lms.get(Thread, values["question"])
    chosen = _post_of(thread, values["post"])
    if values["seen"] not in {None, text_digest(chosen)}:
        return None
    if values["step"] is ThreadStep.SHOW:
        is_unseen = values["seen"] is None and chosen.state in {PostState.HELD, PostState.HIDDEN}
        return card(_("Show this post to the class?"), *file_lines(chosen.files)) if is_unseen else None
    is_answer = chosen in thread.answers if thread.started_in_private else chosen.number > 0
    if not is_answer or chosen.by_tutor or chosen.endorsed or thread.is_private:
        return None
    return await publication_card(chat, thread, chosen.text)


async def _latest(chat: Chat, values: object) -> list[Choice]:
    return [Choice(each.id, label_of(each)) for each in await read_view(chat, "all", PAGE_ITEMS)]


@router.command(
    "thread",
    N_("follow or moderate a thread; edit or report a post"),
    "/thread Q1 follow",
    STUDENTS | STAFF,
    Arg("question", WHICH_QUESTION, parse=QUESTION_ID, choices=_latest),
    Arg(
        "step",
        N_(
            "What should happen: follow, unfollow, edit, delete or report? Staff also have endorse, "
            "unendorse, pin, unpin, close, reopen, merge, hide and show."
        ),
        parse=_parse_step,
        required=False,
    ),
    POST_NUMBER,
    ButtonOption("seen", arguments.bounded(16)),
    TextArg(
        "text",
        N_("What is the new text, the reason of the report, or the thread to merge into?"),
        parse=arguments.bounded(TEXT_CHARACTERS_MAX),
        required=False,
        parts=_ask_for_edit,
    ),
    confirm=Confirmation(
        preview_step,
        when=N_("Asks for confirmation before it adds to the FAQ, or shows a post to the class."),
    ),
    lists=("questions",),
    title=N_("Thread"),
)
async def change_thread(chat: Chat, values: ThreadArgs) -> Reply:
    thread, step, text = await chat.lms.get(Thread, values["question"]), values["step"], values["text"] or ""
    chosen = _post_of(thread, values["post"])
    if step is None:
        return _steps_card(chat, label_of(thread), thread, chosen)
    if values["seen"] not in {None, text_digest(chosen)}:
        return _steps_card(chat, _("The post was edited. Please read it again."), thread, chosen)
    if step is ThreadStep.DELETE and values["seen"] is None:
        sure = button(_("Delete"), "thread", thread.id, step.value, f"seen={text_digest(thread.posts[0])}")
        question = _("Delete all your posts in this thread? The others' posts stay.")
        return card(question, label_of(thread), buttons=[sure, _open_button(thread.id)])
    if step is ThreadStep.MERGE and not text:
        return await _merge_card(chat, thread)
    if step is ThreadStep.MERGE:
        text = QUESTION_ID(text)
    elif step in VOUCHING:
        text = chosen.text if values["seen"] else ""
    return await saved_step(chat, thread.id, step, chosen.number, text)


async def saved_step(chat: Chat, thread_id: str, step: ThreadStep, number: int = 0, text: str = "") -> Reply:
    receipt = await take_step(chat, thread_id, step, number, text)
    thread = await unless_failed(chat.lms.get(Thread, thread_id)) if step is ThreadStep.ENDORSE else None
    if thread and not thread.endorsed:
        endorsed = _("Endorsed the tutor's answer to {query}", query=label_of(thread))
        return saved_card(receipt, endorsed, buttons=[_open_button(thread_id)])
    entry, changes = await faq_entry(chat, thread) if thread else ([], [])
    onward = view_button("all") if step is ThreadStep.DELETE else _open_button(thread_id)
    buttons = [*(changes if entry else ()), onward]
    return saved_card(receipt, outcome_of(step, number), *entry, buttons=buttons)


def _steps_card(chat: Chat, headline: str, thread: Thread, chosen: ThreadPost) -> Reply:
    steps = [each.button(thread, chosen) for each in steps_of_post(chat.role, thread, chosen)]
    return card(headline, signed_post(chosen), buttons=[*steps, _open_button(thread.id)])


async def merge_targets(chat: Chat, thread: Thread, words: str = "") -> Sequence[Thread]:
    """The threads with the words. Without words, similar ones and then the latest."""
    found = [] if words else await similar_threads(chat, thread.posts[0].text)
    found += await read_view(chat, "all", 3 * PAGE_ITEMS, words)
    public = (each for each in found if each.audience is ThreadAudience.CLASS and not each.merged_into)
    return [*{each.id: each for each in public if each.id != thread.id}.values()][:PAGE_ITEMS]


async def _merge_card(chat: Chat, thread: Thread) -> Reply:
    if not (targets := await merge_targets(chat, thread)):
        raise BadValue(_("The class has no other thread to merge this one into."))
    return card(
        _("Which thread has the same question?"),
        buttons=[button(label_of(each), "thread", thread.id, "merge", each.id).as_choice for each in targets],
    )


class ForumArgs(TypedDict):
    mode: str | None


@router.command(
    "forum",
    N_("allow posts to the class, hold them for approval, or turn them off"),
    "/forum held",
    INSTRUCTORS,
    *FORUM.args(),
    present=FORUM.present,
    aside=True,
    title=N_("Forum"),
)
async def set_forum(chat: Chat, values: ForumArgs) -> Reply:
    forum = await chat.lms.get_only(Forum)
    mode = FORUM.table.with_words(forum, values, chat.calendar).mode
    buttons = [button(label, "forum", each.value) for each, label in _MODE_LABELS.items() if each is not mode]
    buttons += [view_button("review")] if forum.needs_review else []
    if not FORUM.table.given(values):
        return card(MODES[mode], buttons=buttons)
    return saved_card(await FORUM.save(chat, values), MODES[mode], buttons=buttons)
