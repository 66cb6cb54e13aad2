"""/ask: a question to the tutor with its answer as it arrives, or one to the instructors."""

import time
from collections.abc import AsyncIterator, Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import TypedDict

from bot import arguments
from bot.arguments import spelling
from bot.chat import Chat
from bot.client import (
    File,
    Forum,
    ForumMode,
    ListSlice,
    LmsClient,
    LmsError,
    NewThread,
    Rating,
    Receipt,
    Recipient,
    Spelling,
    Study,
    Thread,
    ThreadAudience,
    Tutoring,
    TutorPolicy,
)
from bot.commands.grading.own_marks import DEDUCTION, own_mark
from bot.commands.questions import router
from bot.commands.questions.answers import (
    FROM_CLASSROOM,
    handover_button,
    latest_answer,
    source_buttons,
    unfinished_answer,
)
from bot.commands.questions.ask_sentences import anonymous_message
from bot.commands.questions.attachments import FILES, anonymous_file_lines, file_lines, without_text
from bot.commands.questions.explanations import EXPLAIN, announced_explanation, explain, explain_buttons
from bot.commands.questions.source_pictures import picture_files
from bot.commands.questions.study import ONESELF, STEP, WHICH_STEP, both_ways, pressed_step, typed_study
from bot.commands.questions.study_replies import step_buttons
from bot.commands.questions.suggestions import suggestions
from bot.commands.routing import menu_button
from bot.content.files.photos import upload_anonymously
from bot.content.study.requests import Request, StudyQuestion
from bot.core.bad_values import BadValue, NotThisArgument
from bot.core.declarations.arg_kinds import TextArg
from bot.core.declarations.args import Arg, Choice, Words
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, NoCard, Prepared
from bot.core.declarations.roles import GROUP, STUDENTS
from bot.core.declarations.understanding import Addressee
from bot.core.errors import unless_failed
from bot.core.i18n import N_, AnyText, _, ngettext
from bot.core.messages import Button, FileRef, InGroup, Reply, Role, StreamedReply, Topic
from bot.core.richtext import Text, italic, lines, quote
from bot.core.turn import repeatable
from bot.core.turn.passwords import may_get_unseen_password
from bot.replies import as_saved, button, card, in_rows, saved_card
from bot.replies.code_check import Finding, check_code, is_python
from bot.replies.mark_lines import about_mark
from bot.replies.python_check.causes import search_words
from bot.replies.python_check.faults import FAULTS_MAX, NAME_ERROR
from bot.replies.python_check.pasted import last_line_of_traceback
from bot.replies.quiz_rules import why_off
from documents import fences
from documents.language.code_in_prose import read_code_in_prose
from documents.language.typed_text import has_code, split_selection
from documents.text_files import readable
from protos.limits import POST_CHARACTERS_MAX
from protos.shared.logs import Logger
from protos.tutor_index import MODELS_LOADING

log = Logger(__name__)

ANONYMOUS = N_("Nobody sees who asked. You will be notified when it is answered.")
PRIVATE = N_("This question is private: classmates never see it, not even anonymously.")
READERS = N_(
    "Instructors can read the first question of a conversation, without your name, and add it to the FAQ."
)
SEND_CODE = N_(
    "Please send your code with its line breaks, or as a file, and the error message if there is one."
)
WITH_EARLIER = N_("They also get the earlier messages of this conversation.")

ANSWER_SECONDS = 20.0
"""The reply waits this long for the answer. Later answers arrive as a notification."""
AWAY_SECONDS = 3.0
"""The tutor counts as offline if no node has reached it for so long."""
READ_SECONDS_MAX = 15.0
"""The longest that reading the question can take, including the client's retries."""
PAUSE_SECONDS_MIN = 0.4
PAUSE_SECONDS_MAX = 1.0
ASKS_ON = "ask"
"""A reply to the tutor's answer starts another question."""
_AS_TYPED = spelling.as_prepared(Spelling(""))
"""Prepared for a question that the tutor gets unchanged. It is stored, so it has the form of the others."""
_WITH_CODE = "with_code"
"""The prepared input of a question into which the student has had the attached programs pasted."""
_RECIPIENTS = {"tutor": N_("The tutor"), "instructor": N_("An instructor")}
_anon = arguments.translated({True: N_("anon")}, N_("Type anon, or leave it out."), NotThisArgument)


def _tutor_reply(
    chat: Chat,
    receipt: Receipt[Thread],
    remarks: Sequence[Text | AnyText],
    offers: Sequence[Button],
    explanation_offers: Sequence[Button],
    *,
    if_unsure: Sequence[Text] = (),
    is_first: bool = False,
    may_ask_back: bool = False,
) -> StreamedReply:
    """A line while the tutor works, then its answer, or the reason why there is none yet.

    `remarks` are shown above the answer, `offers` below its buttons. `explanation_offers` are added if a
    model has written the answer, or may still be writing it. `if_unsure` are remarks for a reply that is
    no sure answer. With `may_ask_back`, such a reply can be a choice instead. Who can read the question is
    said below the answer: once, and for each question that the student has made private.
    """
    chat_id, query_id = chat.incoming.chat, receipt.item.id
    in_group = chat.role is Role.GROUP
    above = [*remarks]
    readers = [str(PRIVATE)] if receipt.item.is_private else [str(READERS)] if is_first else []
    asked = lines(italic(_("Asking the tutor…")), *above)
    chat.services.shown_answers.begin(chat_id, query_id, ANSWER_SECONDS + READ_SECONDS_MAX)

    async def pieces() -> AsyncIterator[Text]:
        thread, away = receipt.item, False
        try:
            yield asked
            async for look in _poll(chat, receipt.item):
                thread, away = look
                if not (thread.answers or away):
                    yield lines(asked, "", _queue_line(thread.tutor.ahead)) if thread.tutor.ahead else asked
        finally:
            shown = [answer.posted_at for answer in thread.answers if answer.posted_at]
            chat.services.shown_answers.end(chat_id, query_id, shown)
        if thread.answers:
            if thread.answer_details[-1].model != FROM_CLASSROOM:
                chat.opened_id = thread.tutor.about_id
            outcome: Text | str = lines(
                latest_answer(thread, chat.calendar),
                *instructors_offer(thread, in_group=in_group),
                *_loading_note(chat, thread),
            )
        elif away:
            outcome = _("The tutor is offline. Your question is saved and will be answered when it is back.")
        else:
            outcome = _(
                "The tutor is still working on your question. You will be notified when it is answered."
            )
        shown_reply = partial(
            Reply, is_receipt=False, on_reply=ASKS_ON, unfinished=unfinished_answer(thread, chat.calendar)
        )
        if in_group:
            sources = in_rows(source_buttons(thread.id, thread.answer_details))
            text = lines(*remarks, outcome)
            files = await picture_files(chat, text)
            reply.final = shown_reply(text, sources, files, in_group=InGroup(Topic(thread.id)))
            return
        above.extend(if_unsure if all(each.abstained for each in thread.answer_details) else ())
        is_explained = any(each.generated and not each.abstained for each in thread.answer_details)
        is_working = not (thread.answers or away)
        further = [*(explanation_offers if is_explained or is_working else ()), *offers]
        to_class = [] if receipt.item.is_private else await _class_offer(chat, thread)
        buttons = (*answer_buttons(thread), *((each,) for each in further), *to_class)
        if may_ask_back and (choice := await both_ways(chat, thread)):
            outcome, buttons = choice.text, choice.buttons
        if not thread.answers:
            above.extend(readers)
        below = [italic(_("From the tutor, a program.") + f" {each}") for each in readers if thread.answers]
        text = lines(*above, *([""] if above else []), outcome, *announced_explanation(thread), *below)
        files = await picture_files(chat, text)
        reply.final = as_saved(shown_reply(text, buttons, files), receipt)

    reply = StreamedReply(pieces())
    return reply


def _loading_note(chat: Chat, thread: Thread) -> list[Text]:
    """Each chat is told once."""
    told, answer = chat.services.shown_answers.told_of_loading, thread.tutor_answer
    if answer is None or MODELS_LOADING not in answer.model or chat.incoming.chat in told:
        return []
    told.add(chat.incoming.chat)
    return [
        italic(
            _("The tutor is still loading its models. Until then it finds less and writes no short answers.")
        )
    ]


async def _class_offer(chat: Chat, thread: Thread) -> list[tuple[Button]]:
    """If the course has nothing on the question, or nothing more, classmates may know."""
    answer = thread.tutor_answer
    if answer is None or answer.citations or thread.tutor.is_about_feedback or not instructors_offer(thread):
        return []
    forum = await unless_failed(chat.lms.get_only(Forum))
    if forum is None or forum.mode is ForumMode.OFF:
        return []
    return [(button(_("Ask the class"), "post", f"conversation={thread.id}"),)]


def _queue_line(ahead: int) -> str:
    return ngettext("One question is ahead of yours.", "{count} questions are ahead of yours.", ahead)


async def _poll(chat: Chat, thread: Thread) -> AsyncIterator[tuple[Thread, bool]]:
    """Reads the question when its answer is announced, and now and then, until it has an answer, the time is
    up, or the tutor is offline (True)."""
    began = reached_at = time.monotonic()
    pause = PAUSE_SECONDS_MIN
    while time.monotonic() < began + ANSWER_SECONDS:
        await chat.services.shown_answers.pause(chat.incoming.chat, thread.id, pause)
        seen, now = await unless_failed(chat.lms.tutor_turn(thread.id)), time.monotonic()
        if seen is None:  # The question is saved anyway.
            return
        # The status is a call to every node, so it is requested only if the queue stands still.
        is_online = (
            bool(seen.answers) or seen.tutor.ahead < thread.tutor.ahead or await _tutor_reachable(chat)
        )
        if is_online:
            reached_at = now
        away = not is_online and now - reached_at >= AWAY_SECONDS
        # The queue does not move without a tutor.
        yield seen if is_online else replace(seen, tutor=replace(seen.tutor, ahead=0)), away
        if seen.answers or away:
            return
        thread, pause = seen, min(2 * pause, PAUSE_SECONDS_MAX)


async def _tutor_reachable(chat: Chat) -> bool:
    """Whether any node reaches the tutor, or no node answers."""
    nodes = [node for node in await chat.client.status() if not node.error]
    return not nodes or any(node.tutor_reachable for node in nodes)


def answer_buttons(
    thread: Thread, withdrawn: Collection[str] | None = None
) -> tuple[tuple[Button, ...], ...]:
    """The buttons for the student below the tutor's answer, or without one."""
    rows: list[tuple[Button, ...]] = [
        (each,) for each in source_buttons(thread.id, thread.answer_details, withdrawn)
    ]
    if thread.tutor.is_about_feedback:
        return (*rows, (button(_("Write to an instructor"), "personal"),))
    rows += in_rows([*explain_buttons(thread), *step_buttons(thread)], 2)
    if (answer := thread.tutor_answer) is not None and answer.can_be_rated:
        wrong = _("Not helpful") if answer.abstained else _("Wrong")
        rows.append((_rate(_("Helpful"), thread, Rating.HELPFUL), _rate(wrong, thread, Rating.WRONG)))
    if not thread.with_instructors:
        rows.append((handover_button(thread),))
    return tuple(rows)


def instructors_offer(thread: Thread, *, in_group: bool = False) -> list[str]:
    """The next step, if the materials have no sure answer. Other refusals speak for themselves."""
    answer = thread.answer_details[-1]
    has_searched = not answer.generated and answer.model not in {"", FROM_CLASSROOM}
    if not (answer.is_unsure and has_searched) or thread.with_instructors:
        return []
    if in_group:
        return ["", _("You can ask an instructor in the private chat with me.")]
    if thread.tutor.is_about_feedback:
        return ["", _("You can ask an instructor under your name.")]
    has_own_step = answer.study in (Study.UNCLEAR, Study.PRACTICE, Study.HANDING_IN)
    if answer.abstained and (answer.citations or has_own_step):
        return []  # the button below the quotes makes the offer
    return ["", _("You can ask an instructor. Nobody sees who asked.")]


def sent_lines(files: Sequence[File]) -> list[AnyText]:
    """The lines below a message without the student's name. With files, the bot cannot promise anonymity."""
    return [*file_lines(files), _("You will be notified when it is answered.")] if files else [ANONYMOUS]


def _rate(label: AnyText, thread: Thread, rating: Rating) -> Button:
    return button(label, "rate", thread.id, rating.value)


_QUESTION = arguments.bounded(POST_CHARACTERS_MAX)


async def _recipients(chat: Chat, values: object) -> list[Choice]:
    off = await _is_off(chat)
    asked = [each for each in Recipient if not (off and each is Recipient.TUTOR)]
    return [Choice(each.value, str(_RECIPIENTS[each.value])) for each in asked]


def _name_of_recipient(words: Mapping[str, str], item: str) -> str:
    if "to" not in words:
        return ""
    is_tutor = arguments.recipient(words["to"]) is Recipient.TUTOR
    return _("Question for the tutor") if is_tutor else _("Question for the instructors")


async def _require_on(chat: Chat, recipient: Recipient) -> None:
    if recipient is Recipient.TUTOR and await _is_off(chat):
        raise BadValue(why_off(await chat.lms.get_only(Tutoring)))


class _RecipientArg(Arg):
    async def question(self, chat: Chat, words: Words) -> AnyText:
        if await _is_off(chat):
            return _("Choose “An instructor” to ask them. Nobody sees who asks.")
        if chat.incoming.draws_blocks:
            return _(
                "Who should answer: the tutor (right away, from the course materials) or an "
                "instructor? Nobody sees who asks."
            )
        return self.prompt


async def _is_off(chat: Chat) -> bool:
    """False if the policy cannot be read now: the question then returns the error."""
    try:
        return (await chat.lms.get_only(Tutoring)).policy is TutorPolicy.OFF
    except LmsError as error:
        if error.code == "UNAUTHENTICATED":
            raise
        log.info("cannot look for the tutor's policy", code=error.code, reason=error.reason)
        return False


class AskArgs(Prepared):
    to: Recipient
    anon: bool | None
    question: str | None
    files: tuple[FileRef, ...]
    deduction: tuple[str, str] | None
    step: str | None
    explain: tuple[str, str] | None


def _typed(values: AskArgs) -> str:
    """A button for a deduction or a step needs no question."""
    return values["question"] or ""


async def preview_question(chat: Chat, values: AskArgs) -> Card | NoCard:
    """A question to the instructors gets a card if it has files, if the student has not typed the command, if
    the course has a similar thread or the answer, or if the matter sounds personal. A question to the tutor
    gets none, because the tutor quotes the FAQ itself. The prepared input is the corrected question."""
    if values["deduction"] or values["step"] or values["explain"]:
        return NoCard(_AS_TYPED)
    read = await spelling.corrected(chat.lms, _typed(values))
    prepared = spelling.as_prepared(read)
    if values["to"] is Recipient.TUTOR:
        return NoCard(prepared)
    found = await suggestions(chat, read.text)
    if not (found or values["files"] or chat.began_plainly or await _sounds_personal(chat, values)):
        return NoCard(prepared)
    buttons = []
    if chat.role is Role.STUDENT:
        buttons.append(repeatable.instead(chat, _("Add my name"), "personal", {"text": _typed(values)}))
    shown = card(
        _("Send this to the instructors without your name?"),
        quote(_typed(values)),
        *(anonymous_file_lines(values["files"]) or [_("Nobody sees who asked.")]),
        PRIVATE if values["anon"] else _("An instructor may add it to the FAQ, which the whole class reads."),
        *found,
        buttons=buttons,
    )
    return Card(shown, prepared)


async def _sounds_personal(chat: Chat, values: AskArgs) -> bool:
    """Nobody could help without knowing who asks. With `anon`, the student has chosen."""
    reader, text = chat.registry.understanding, _typed(values)
    reading = (
        await reader.read(chat, text) if reader and ONESELF.search(text) and not values["anon"] else None
    )
    return reading is not None and reading.command in {"personal", "moretime"}


def _mark_of_grade(word: str) -> tuple[str, str]:
    """Reads the ids of an assignment and of a mark, as in "A1/C3"."""
    assignment, _slash, mark = word.partition("/")
    return arguments.item_id("A")(assignment), DEDUCTION.parse(mark)


async def _known_recipient(chat: Chat, values: object) -> str | None:
    return Recipient.TUTOR.value if chat.role is Role.GROUP else None


class AskSoFar(TypedDict):
    anon: bool | None
    question: str | None


def _to_the_class(chat: Chat, values: AskSoFar) -> list[Button]:
    words = {"text": values["question"]} if values["question"] else {}
    return [] if values["anon"] else [repeatable.instead(chat, _("Post to the class"), "post", words)]


async def _question_choices(chat: Chat, values: AskArgs) -> list[Choice]:
    return await without_text(chat, values) if values["to"] is Recipient.INSTRUCTOR else []


@router.command(
    "ask",
    N_("ask the tutor or an instructor"),
    "/ask tutor What is a term in Raft?",
    STUDENTS | GROUP,
    _RecipientArg(
        "to",
        N_(
            "Who should answer: the tutor (immediately, from the course materials) or an "
            "instructor? Nobody sees who asks. With /ask anon, classmates never see the "
            "question either."
        ),
        parse=arguments.recipient,
        choices=_recipients,
        check=_require_on,
        known=_known_recipient,
        other_ways=_to_the_class,
    ),
    Arg(
        "anon",
        N_("Type anon to hide the question from classmates."),
        parse=_anon,
        required=False,
    ),
    TextArg(
        "question",
        N_("What is your question?"),
        parse=_QUESTION,
        choices=_question_choices,
        replaced_by=("deduction", "step", "explain"),
    ),
    FILES,
    replace(DEDUCTION, parse=_mark_of_grade),
    STEP,
    EXPLAIN,
    confirm=Confirmation(
        preview_question,
        when=N_(
            "Asks for confirmation before an instructor is asked, if there are files or similar threads, "
            "or the matter sounds personal."
        ),
        label=N_("Send"),
    ),
    begun_by_question=True,
    label=N_("Ask a question"),
    recipient=_name_of_recipient,
    writes_to=Addressee.OTHERS,
    sentence_claim=anonymous_message,
)
async def ask(chat: Chat, values: AskArgs) -> Reply | StreamedReply:
    recipient = values["to"]
    private = bool(values["anon"])
    if chat.role is Role.GROUP and (private or recipient is Recipient.INSTRUCTOR):
        raise BadValue(_("In a group only the tutor answers. Ask an instructor in the private chat with me."))
    if values["deduction"] and (recipient is Recipient.INSTRUCTOR or chat.role is Role.GROUP):
        raise BadValue(_("Open your grade with /grades in the private chat, and choose the deduction there."))
    if (values["step"] or values["explain"]) and recipient is Recipient.INSTRUCTOR:
        raise BadValue(WHICH_STEP)
    typed = _typed(values)
    if recipient is Recipient.INSTRUCTOR:
        files = await upload_anonymously(chat, values["files"])
        receipt = await asking(chat).post(
            chat.request_id,
            NewThread(text=typed, audience=ThreadAudience.STAFF, files=files, publishable=not private),
        )
        stored = await unless_failed(chat.lms.get(Thread, receipt.item)) if files else None
        asked = saved_card(
            receipt,
            _("Asked the instructors"),
            quote(typed),
            *sent_lines(stored.posts[0].files if stored else files),
            *((PRIVATE,) if private else ()),
            buttons=[
                button(_("Open the question"), "questions", receipt.item),
                menu_button("questions"),
                button(_("Withdraw the question"), "resolve", receipt.item).dangerous,
            ],
        )
        return replace(asked, on_reply=f"followup:{receipt.item}")
    with chat.services.shown_answers.asking(chat.incoming.chat):
        if values["explain"]:
            return await explain(chat, *values["explain"])
        return await _ask_tutor(chat, values)


def asking(chat: Chat) -> LmsClient:
    return chat.lms.comparing_password if may_get_unseen_password(chat) else chat.lms


async def _ask_tutor(chat: Chat, values: AskArgs) -> Reply | StreamedReply:
    """The cluster does not get the files. The chat keeps them for a hand-over to the instructors."""
    if values["deduction"]:
        return await _ask_about_mark(chat, values["deduction"], values)
    if values["step"]:
        return await _study(chat, values, await pressed_step(chat, values["step"]), Spelling(""))
    typed, private, prepared = _typed(values), bool(values["anon"]), values.get(PREPARED)
    programs = [file for file in values["files"] if is_python(file)]
    read, findings, error = Spelling(typed), [], ""
    if prepared != _AS_TYPED:
        findings = (await check_code(chat, typed, programs))[:FAULTS_MAX]
        error = last_line_of_traceback(typed) or _error_to_search(findings)
    if prepared == _WITH_CODE:
        contents = [readable(await chat.fetch(file)) for file in programs]
        typed, private = _QUESTION(typed + "".join(map(_code_block, contents))), True
    elif prepared and prepared != _AS_TYPED:
        read = spelling.from_prepared(prepared)
    is_only_text = not (prepared == _AS_TYPED or values["files"] or findings or error)
    if is_only_text and (reply := await _typed_study(chat, values, read)):
        return reply
    receipt = await asking(chat).ask_tutor(
        chat.request_id,
        typed,
        private,
        error or (read.text if read.words else ""),
        opened_id="" if values["files"] else chat.opened_id,
        new_subject=bool(values["files"]),
    )
    read_as, as_typed = [], []
    if receipt.item.tutor.spelling_corrected:
        read_as = [italic(_("Searched for: {error}", error=error))] if error else spelling.read_as(read)
        if prepared != _WITH_CODE:  # the button would ask without the code, and not privately
            as_typed = [repeatable.again(chat, _("Ask as typed"), _AS_TYPED)]
    is_student = chat.role is Role.STUDENT
    is_first = is_student and not private and await _is_first(chat, receipt.item)
    has_work = is_student and prepared != _WITH_CODE and has_code(typed)
    hand_in = [repeatable.begin(chat, _("Hand in this code"), "submit", typed)] if has_work else []
    remarks: list[Text | AnyText] = [each.text for each in findings]
    if (code := read_code_in_prose(typed)) and code.needs_program and not (findings or programs):
        remarks.append(SEND_CODE)
    repeatable.keep_files(chat, receipt.item.id)
    paste = []
    if values["files"] and prepared != _WITH_CODE:
        if not findings:
            remarks.append(_("The tutor answers only your text. An instructor can look at the attachments."))
        length = len(typed) + sum(file.size + len(_code_block("")) for file in programs)
        if programs and length <= POST_CHARACTERS_MAX:
            paste = [repeatable.again(chat, _("Paste my code into the question"), _WITH_CODE)]
    may_ask_back = is_student and not (prepared == _AS_TYPED or has_work or programs)
    return _tutor_reply(
        chat,
        receipt,
        [*remarks, *read_as],
        [*hand_in, *as_typed],
        paste,
        is_first=is_first,
        may_ask_back=may_ask_back,
    )


async def _typed_study(chat: Chat, values: AskArgs, read: Spelling) -> Reply | StreamedReply | None:
    found = await _find_study(chat, _typed(values), read)
    return await _study(chat, values, *found) if found else None


async def _find_study(
    chat: Chat, typed: str, read: Spelling
) -> tuple[StudyQuestion | Reply, Spelling] | None:
    """Returns the request to study, and the spelling in which it was found. A correction can destroy the
    words that show the kind of a message, as with "year" for "yeah"."""
    words, selection = split_selection(typed)
    if selection:  # the models would take the selected words for the student's own
        is_unclear = words == _("What does this mean?")
        return (StudyQuestion(Request(Study.UNCLEAR, "")), Spelling("")) if is_unclear else None
    for each in (*([read] if read.words else []), Spelling(typed)):
        if study := await typed_study(chat, each.text):
            return study, each
    return None


async def _study(
    chat: Chat, values: AskArgs, study: StudyQuestion | Reply, read: Spelling
) -> Reply | StreamedReply:
    if isinstance(study, Reply):
        typed = (
            []
            if values["step"] or chat.role is Role.GROUP
            else [(repeatable.again(chat, _("Ask as typed"), _AS_TYPED),)]
        )
        return replace(study, buttons=(*study.buttons, *typed))
    request, private = study.request, bool(values["anon"])
    receipt = await asking(chat).ask_tutor(
        chat.request_id,
        study.text or _typed(values),
        private,
        request.subject or (read.text if read.words else ""),
        opened_id="" if request.ids else chat.opened_id,
        new_subject=request.study in (Study.OUTLINE, Study.TASK),
        study=request.study,
        study_ids=request.ids,
    )
    is_first = chat.role is Role.STUDENT and not private and await _is_first(chat, receipt.item)
    remarks = [
        *(spelling.read_as(read) if read.words else ()),
        *study.remarks,
    ]
    as_typed = [repeatable.again(chat, _("Ask as typed"), _AS_TYPED)] if read.words else []
    return _tutor_reply(
        chat, receipt, remarks, [*study.offers, *as_typed], (), if_unsure=study.if_unsure, is_first=is_first
    )


async def _ask_about_mark(chat: Chat, deduction: tuple[str, str], values: AskArgs) -> StreamedReply:
    """The question is the comment itself, followed by the student's own words if there are any."""
    grade, mark = await own_mark(chat, *deduction)
    question = _QUESTION(" ".join(filter(None, (mark.comment.text, _typed(values)))))
    receipt = await chat.lms.ask_tutor(
        chat.request_id, question, opened_id=grade.id, new_subject=True, quotes_grade=True
    )
    return _tutor_reply(chat, receipt, about_mark(mark), (), ())


def _code_block(program: str) -> str:
    return "\n" + fences.fenced(program, "python")


def _error_to_search(findings: Sequence[Finding]) -> str:
    """An excerpt often uses names from elsewhere, so these do not replace the student's question."""
    certain = (
        each.fault for each in findings if each.file or each.fault.similar or each.fault.error != NAME_ERROR
    )
    return next(map(search_words, certain), "")


async def _is_first(chat: Chat, thread: Thread) -> bool:
    """Whether it is the student's first question to the tutor. False if that cannot be read now."""
    oldest = await unless_failed(chat.lms.tutor_turns_part(ListSlice(0, 1)))
    return oldest is not None and [turn.id for turn in oldest.items] == [thread.id]
