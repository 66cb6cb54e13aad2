"""Questions, the tutor and the FAQ."""

from typing import Any

from lms_cluster.classroom.questions.conversations import conversation_for
from lms_cluster.classroom.questions.explanation_requests import pending_explanations
from lms_cluster.classroom.questions.explanations import explain_request
from lms_cluster.classroom.questions.logistics_answers import answer_logistics
from lms_cluster.classroom.questions.opened_items import opened_passages
from lms_cluster.classroom.questions.tutoring import passages_for
from protos import lms_pb2 as lms
from tests.lms_cluster.course import INSTRUCTOR, TUTOR, at
from tests.secrecy.coursework_moves import running
from tests.secrecy.model import Answer, Person, Question, is_administrator, is_staff
from tests.secrecy.story import MINUTE_MS, NotPossible, Story, markers_in, move

SUBJECT = "What is a quorum"
ABOUT_COURSE = ("What is the rubric of {task}?", "When is {task} due?", "Where is the exam?")


def _recent(story: Story) -> Question:
    return story.pick(story.questions if story.chance(0.2) else story.questions[-4:])


def _answered_by_tutor(story: Story) -> Question:
    answered = [each for each in story.questions if each.answers and each.answers[0].by_tutor]
    return story.pick([each for each in answered if not each.asker.erased][-4:])


def _in_thread(story: Story, question: Question) -> str:
    return story.mark(question.shows_thread, is_erased=lambda: question.asker.erased)


def _files(story: Story, question: Question, author: Person | None) -> list[lms.File]:
    """They stay in the thread, also those of an answer in the FAQ. Only its asker may read the name of an
    anonymous file, so the media type repeats the marker of the content."""
    if question.asker.erased:
        return []
    file = story.file(author, question.shows_thread, is_erased=lambda: question.asker.erased)
    is_anonymous = author is question.asker and not question.is_personal
    name = f"{story.mark(lambda reader: reader is author)}.txt" if is_anonymous else file.name
    return [lms.File(sha256=file.sha256, name=name, media_type=f"text/{file.name}")]


def _wording(story: Story, question: Question, number: int) -> str:
    """Number 0 is the asker's own."""

    def is_in_faq(reader: Person) -> bool:
        is_private = question.private and number == 0
        return question.wordings == number and not is_private and question.shows_entry(reader)

    word = story.mark(
        question.shows_thread,
        is_in_faq,
        quoted_to=question.quoted_to,
        is_reworded=lambda: question.wordings != number,
        is_erased=lambda: number < question.erased_wordings,
    )
    return f"{SUBJECT}, {word}?"


def _opened_id(story: Story, asker: Person) -> str:
    """Often an item that the asker may not read."""
    graded = [each for each in story.work if each.grades]
    kinds = (
        [each.id for each in graded],
        [each.id for each in graded if each.is_of(asker)],
        [each.id for each in story.tasks],
        list(story.materials),
    )
    return story.pick(story.pick(kinds) or [""])


@move(14)
def ask(story: Story) -> None:
    asker, for_tutor = story.author_for("ask"), story.chance(0.8)
    assert asker is not None
    question = Question(asker, None if for_tutor else is_staff, story.chance(0.15), for_tutor=for_tutor)
    question.text = _wording(story, question, 0)
    if story.chance(0.15):
        question.text = story.pick(ABOUT_COURSE).format(task=story.pick(story.tasks).id)
    new = {"text": question.text, "corrected": question.text.lower(), "private": question.private}
    new["files"] = [] if for_tutor else _files(story, question, asker)
    new["opened_id"] = _opened_id(story, asker) if story.chance(0.6) else ""
    question.id = story.send("ask", asker, recipient=TUTOR if for_tutor else INSTRUCTOR, **new).item.id
    story.questions.append(question)
    if for_tutor:
        question.reply = _tutor_reply(story, question)


def _tutor_reply(story: Story, question: Question) -> dict[str, Any]:
    """Repeats the question and the heading of its source wherever the real tutor can."""
    with story.course.classroom.reading():
        from_classroom = answer_logistics(question.text, story.course.now_ms)
        passages = passages_for(SUBJECT, story.course.now_ms)
        conversation = conversation_for(question.id, story.course.now_ms, passages)
        opened = opened_passages(question.id, story.course.now_ms, passages)
    story.check(question.asker, "the opened item", opened)
    further = conversation.passages if conversation else ()
    story.check(story.newcomer, "what the tutor may quote", [from_classroom, *passages, *further])
    about_opened = bool(opened) and story.chance(0.8)
    passages = opened if about_opened else passages
    if from_classroom or not passages:
        return {"answer": from_classroom or lms.Answer(text="Nothing.", abstained=True)}
    source = story.pick((passages[0], passages[-1], story.pick(passages)))
    answer = lms.Answer(text=source.text)
    names = {name: getattr(source, name) for name in ("material_id", "material_title", "place", "heading")}
    answer.citations.add(quote=source.text, **names)
    question.short_answer, slots = f"{question.text} {source.heading}".strip(), []
    if story.chance(0.4):
        answer.parts.add(question=question.text, short_answer=question.short_answer, citation_count=1)
        answer.text = f"{question.text}\n\n{question.short_answer}\n\n{source.text}"
    elif story.chance(0.3):
        answer.abstained, answer.text = True, f"May help:\n\n“{source.heading}”\n{source.text}"
    else:
        slots = [{"basis": {"question": question.text, "heading": source.heading, "text": source.text}}]
    continues = conversation is not None and story.chance(0.4)
    answer.next_term = source.text  # the tutor takes it from the quote
    steps = [{"study": lms.STUDY_DEFINITION, "term": answer.next_term}]
    return {
        "answer": answer,
        "next_steps": steps,
        "slots": slots,
        "continues": continues,
        "about_opened": about_opened,
    }


@move(16)
def record_tutor_answer(story: Story) -> None:
    question = story.pick(each for each in story.questions if each.reply)
    reply, question.reply = question.reply or {}, None
    story.send("record_tutor_answer", query_id=question.id, **reply)
    given = Answer(question, by_tutor=True)
    question.answers.append(given)
    for word in markers_in(list(reply["answer"].citations)):
        story.markers[word].quoted_to.append(given.is_shown)
    cited = {citation.material_id for citation in reply["answer"].citations}
    for source in story.questions:
        if source.id in cited:
            source.quoted_to.append(given.is_shown)
    if reply.get("continues"):
        before = story.questions[: story.questions.index(question)]
        previous = [each for each in before if each.asker is question.asker and each.for_tutor][-1]
        question.earlier = [*previous.earlier, previous]
        question.private = True
    if reply.get("about_opened"):
        question.private = True
        question.is_about_feedback = any(work.id in cited for work in story.work)
    if question.staff or not (question.earlier or reply.get("about_opened")):
        question.pass_on()


@move(3)
def record_short_answers(story: Story) -> None:
    question = _answered_by_tutor(story)
    story.send("record_short_answers", query_id=question.id, short_answers=[question.short_answer])


@move(3)
def record_explanation(story: Story) -> None:
    """Only the asker reads it, even if the staff or the FAQ have the question."""
    question = _answered_by_tutor(story)
    story.course.model_server()
    story.send("request_explanation", question.asker, query_id=question.id, server_id="llm")
    with story.course.classroom.reading():
        prompts = [
            explain_request(each, story.course.now_ms)
            for each in pending_explanations(100)
            if f"Q{each.thread_id}" == question.id
        ]
    story.check(question.asker, "what the model server gets", prompts)
    text = story.mark(lambda reader: reader is question.asker, is_erased=lambda: question.asker.erased)
    story.send("record_explanation", query_id=question.id, attempt=1, text=text)


@move(2)
def send_personal_message(story: Story, *, asks_for_time: bool = False) -> None:
    task = story.pick(running(story)) if asks_for_time or story.chance() else None

    def is_recipient(reader: Person) -> bool:
        return reader.role == lms.ROLE_INSTRUCTOR or (task is not None and reader.may_extend)

    question = Question(story.pick(story.students), is_recipient, private=True, is_personal=True)
    new: dict[str, Any] = {
        "text": _in_thread(story, question),
        "files": _files(story, question, question.asker),
    }
    if task:
        new |= {"assignment_id": task.id, "due": at(task.closes_ms + 500 * MINUTE_MS)}
    question.id = story.send("send_personal_message", question.asker, **new).item.id
    story.questions.append(question)


@move()
def decide_time_request(story: Story) -> None:
    send_personal_message(story, asks_for_time=True)
    story.send("decide_time_request", query_id=story.questions[-1].id, grant=story.chance())


@move(4)
def follow_up(story: Story) -> None:
    question = _recent(story)
    author = question.asker if story.chance(0.8) else story.author_for("follow_up")
    files = _files(story, question, author)
    new = {"text": _in_thread(story, question), "files": files}
    if story.chance():
        story.send("follow_up", author, query_id=question.id, **new, with_earlier=True)
    else:
        story.send("reply_in_thread", author, thread_id=question.id, **new, handover={"with_earlier": True})
    question.pass_on()


@move(4)
def rate(story: Story) -> None:
    question, is_wrong = _answered_by_tutor(story), story.chance(0.3)
    rating = lms.RATING_WRONG if is_wrong else lms.RATING_HELPFUL
    story.send(
        "rate",
        question.asker if story.chance(0.8) else None,
        query_id=question.id,
        rating=rating,
        with_earlier=True,
    )
    if is_wrong:
        question.pass_on()


def _answer_text(story: Story, given: Answer, edits: int = 0) -> str:
    """Only staff read its earlier versions."""
    word = story.mark(
        lambda reader: is_staff(reader) and given.question.shows_thread(reader),
        lambda reader: given.edits == edits and given.is_shown(reader),
    )
    return f"A quorum is {word}."


@move(8)
def answer(story: Story) -> None:
    question, publish = _recent(story), story.chance(0.7)
    wording = _wording(story, question, question.wordings + 1) if publish and story.chance() else ""
    given, author = Answer(question), story.author_for("answer")
    new = {"text": _answer_text(story, given), "files": _files(story, question, author)}
    if story.chance():
        story.send("answer", author, query_id=question.id, **new, publish=publish, wording=wording)
    else:
        story.send(
            "reply_in_thread", author, thread_id=question.id, **new, endorse=publish, gap={"wording": wording}
        )
    question.answers.append(given)
    question.wordings += bool(wording)
    if publish:
        question.in_faq = given


@move(2)
def correct(story: Story) -> None:
    given = Answer(question := _answered_by_tutor(story))
    author = story.author_for("correct")
    files = _files(story, question, author)
    new = {"text": _answer_text(story, given), "files": files}
    if story.chance():
        story.send("correct", author, query_id=question.id, **new)
    else:
        story.send("reply_in_thread", author, thread_id=question.id, **new, corrects_tutor=True)
    question.answers.append(given)
    # An entry with the staff's own answer is not the corrected one.
    if question.in_faq and question.in_faq.by_tutor:
        question.in_faq = None


@move(5)
def endorse(story: Story) -> None:
    question = _answered_by_tutor(story)
    story.send("record_short_answers", query_id=question.id, short_answers=[question.short_answer])
    story.send("endorse", query_id=question.id)
    if len(question.answers) == 1 and story.chance(0.8):
        story.send("moderate_thread", thread_id=question.id, action="MODERATION_PUBLISH")
        question.in_faq = question.answers[0]
    if story.chance():
        _reword(story, question)


@move(2)
def edit_answer(story: Story) -> None:
    given = story.pick(each for question in story.questions for each in question.answers if not each.by_tutor)
    question, text = given.question, _answer_text(story, given, given.edits + 1)
    if question.asker.erased:  # the erasure has renumbered the answers
        raise NotPossible
    place = question.answers.index(given)
    story.send("edit_answer", query_id=question.id, answer=place, text=text, edits=given.edits)
    given.edits += 1


def _mostly_in_faq(story: Story) -> Question:
    in_faq = [each for each in story.questions if each.in_faq]
    return story.pick(in_faq if story.chance(0.8) else story.questions)


@move(4)
def reword_question(story: Story) -> None:
    _reword(story, _mostly_in_faq(story))


def _reword(story: Story, question: Question) -> None:
    story.send("reword_question", query_id=question.id, text=_wording(story, question, question.wordings + 1))
    question.wordings += 1


@move()
def withdraw(story: Story) -> None:
    question = _mostly_in_faq(story)
    story.send("withdraw", query_id=question.id)
    question.in_faq = None


@move()
def reveal(story: Story) -> None:
    story.send("reveal", query_id=_recent(story).id, reason=story.mark(is_administrator))
