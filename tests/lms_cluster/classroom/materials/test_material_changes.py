"""Materials that are withdrawn or replaced after they were published."""

import pytest

from lms_cluster.api.spelling import Vocabulary
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import file_of
from lms_cluster.classroom.questions.tutoring import passages_for
from lms_cluster.errors import LmsError
from protos.command_pb2 import RecordTutorAnswer, ReplaceMaterial
from protos.lms_pb2 import (
    EVENT_KIND_MATERIAL_PUBLISHED,
    EVENT_KIND_MATERIAL_UPDATED,
    EVENT_KIND_MATERIAL_WITHDRAWN,
    EVENT_KIND_TAKEN_BACK,
    KIND_AUDIT,
    KIND_FAQ_ENTRY,
    KIND_MATERIAL,
    KIND_PROGRESS,
    KIND_QUERY,
    OUTDATED_REPLACED,
    OUTDATED_UNSPECIFIED,
    OUTDATED_WITHDRAWN,
    Item,
    NewAnswer,
    NewMaterialWithdrawal,
    NewReading,
)
from storage.state.blobs import unused_files
from tests import thread_writes
from tests.lms_cluster.classroom.materials.versions import (
    QUESTION,
    answered,
    outdated,
    quoting,
    replace,
    version,
)
from tests.lms_cluster.course import INSTRUCTOR, TUTOR, Course, token

ROOM = "The exam is in room 204."
BOOKS = "You may bring one book."


def withdraw(course: Course, material: str) -> Item:
    new = NewMaterialWithdrawal(material_id=material)
    return course.accepted("grace", withdraw_material=new).item


def given_to_tutor(course: Course) -> list[str]:
    with course.classroom.reading():
        return [passage.text for passage in passages_for(QUESTION, course.now_ms)]


def notices(course: Course, username: str = "ann") -> list[tuple[int, str]]:
    return [
        (event.kind, event.item.id)
        for event in course.events(username)
        if event.kind != EVENT_KIND_TAKEN_BACK
    ]


# --- withdrawn ---


def test_students_no_longer_get_a_withdrawn_material_in_any_way(course: Course) -> None:
    material = course.material("Solutions", ROOM)
    assert course.ids("ann", KIND_MATERIAL, filter={"words": "exam room"}) == [material]
    withdraw(course, material)
    for username in ("ann", "root"):
        assert course.ids(username, KIND_MATERIAL) == []
        assert course.ids(username, KIND_MATERIAL, filter={"words": "exam room"}) == []
        assert course.refusal(username, KIND_MATERIAL, id=material).reason == "NO_SUCH_ITEM"
        with course.classroom.reading(), pytest.raises(LmsError, match="no material"):
            file_of(principal_of(token(username)), material, "", course.now_ms)
    assert course.refused("ann", read_material=NewReading(material_id=material)).reason == "NO_SUCH_ITEM"
    assert given_to_tutor(course) == []


def test_instructors_still_see_it_as_withdrawn(course: Course) -> None:
    material = course.material("Solutions", ROOM)
    assert withdraw(course, material).material.withdrawn
    (listed,) = course.get("alan", KIND_MATERIAL).items
    assert (listed.id, listed.material.withdrawn) == (material, True)
    assert course.one("alan", KIND_MATERIAL, material).material.text == ROOM


def test_students_are_notified_only_if_they_knew_of_it(course: Course) -> None:
    known = course.material("Solutions", ROOM)
    silent = course.accepted("grace", publish_material=version(course, BOOKS, silent=True)).item.id
    withdraw(course, known)
    withdraw(course, silent)
    assert notices(course)[1:] == [(EVENT_KIND_MATERIAL_WITHDRAWN, known)]
    material = course.events("ann")[1].item.material
    assert (material.title, material.HasField("file"), material.text) == ("Solutions", False, "")


def test_a_material_is_withdrawn_only_once(course: Course) -> None:
    new = NewMaterialWithdrawal(material_id=course.material("Solutions", ROOM))
    course.accepted("grace", withdraw_material=new)
    assert course.refused("alan", withdraw_material=new).reason == "MATERIAL_WITHDRAWN"
    unknown = NewMaterialWithdrawal(material_id="M99")
    assert course.refused("grace", withdraw_material=unknown).reason == "NO_SUCH_ITEM"


def test_progress_counts_only_materials_that_students_can_read(course: Course) -> None:
    solutions, _ = course.material("Solutions", ROOM), course.material("Raft", BOOKS)
    course.accepted("ann", read_material=NewReading(material_id=solutions))
    withdraw(course, solutions)
    progress = course.one("ann", KIND_PROGRESS, "ann").progress
    assert (progress.materials, progress.materials_read) == (1, 0)


def test_spelling_is_not_corrected_to_words_of_a_withdrawn_material(course: Course) -> None:
    solutions, _ = course.material("Solutions", "Use the Fibonacci heap."), course.material("Raft", BOOKS)
    vocabulary = Vocabulary()

    def corrections() -> list[str]:
        with course.classroom.reading():
            while vocabulary.catch_up():
                pass
            return [
                each.word for doubt in vocabulary.doubts("the Fibonaci heap") for each in doubt.candidates
            ]

    assert corrections() == ["Fibonacci"]
    withdraw(course, solutions)
    assert corrections() == []


# --- answers that quote it ---


def test_an_answer_that_quotes_it_is_outdated_and_leaves_the_faq(course: Course) -> None:
    material, other = course.material("Solutions", ROOM), course.material("Raft", BOOKS)
    question, unrelated = answered(course, material, ROOM), answered(course, other, BOOKS)
    for each in (question, unrelated):
        course.accepted("grace", moderate_thread=thread_writes.endorsement(each))
        course.into_faq(each)
    assert course.ids("bob", KIND_FAQ_ENTRY) == [question, unrelated]
    withdraw(course, material)
    assert outdated(course, question) == [OUTDATED_WITHDRAWN]
    assert outdated(course, unrelated) == [OUTDATED_UNSPECIFIED]
    assert course.ids("bob", KIND_FAQ_ENTRY) == [unrelated]
    assert ROOM not in given_to_tutor(course)


def test_an_outdated_answer_cannot_return_to_the_faq(course: Course) -> None:
    material = course.material("Solutions", ROOM)
    question = answered(course, material, ROOM)
    # The instructor sends the tutor's answer as their own.
    course.accepted("grace", answer=NewAnswer(query_id=question, text=ROOM, publish=True))
    withdraw(course, material)
    assert outdated(course, question) == [OUTDATED_WITHDRAWN, OUTDATED_WITHDRAWN]
    assert course.ids("bob", KIND_FAQ_ENTRY) == []
    publish = NewAnswer(query_id=question, publish=True)
    assert course.refused("grace", answer=publish).reason == "ANSWER_OUTDATED"
    assert (
        course.refused("grace", moderate_thread=thread_writes.endorsement(question)).reason
        == "ANSWER_OUTDATED"
    )
    course.accepted("grace", answer=NewAnswer(query_id=question, text="See the notice board.", publish=True))
    assert course.ids("bob", KIND_FAQ_ENTRY) == [question]


def test_answers_that_quote_it_from_the_faq_are_outdated_too(course: Course) -> None:
    material = course.material("Solutions", ROOM)
    first = answered(course, material, ROOM)
    course.accepted("grace", moderate_thread=thread_writes.endorsement(first))
    course.into_faq(first)
    second = answered(course, first, ROOM, "bob")
    withdraw(course, material)
    assert outdated(course, second, "bob") == [OUTDATED_WITHDRAWN]


def test_an_answer_that_the_tutor_began_before_is_refused_and_the_question_waits(course: Course) -> None:
    material = course.material("Solutions", ROOM)
    first = answered(course, material, ROOM)
    course.accepted("grace", moderate_thread=thread_writes.endorsement(first))
    course.into_faq(first)
    question = course.question("ann", TUTOR, QUESTION)
    withdraw(course, material)
    for source in (material, first):
        late = RecordTutorAnswer(query_id=question, answer=quoting(source, ROOM))
        assert course.refused("", record_tutor_answer=late).reason == "ANSWER_OUTDATED"
    assert outdated(course, question) == []


def test_an_instructors_own_answer_stays(course: Course) -> None:
    material = course.material("Solutions", ROOM)
    question = course.question("ann", INSTRUCTOR, QUESTION)
    course.accepted("grace", answer=NewAnswer(query_id=question, text="In room 204.", publish=True))
    withdraw(course, material)
    assert course.ids("bob", KIND_FAQ_ENTRY) == [question]


# --- replaced ---


def test_the_new_text_takes_the_place_of_the_old_one(course: Course) -> None:
    material = course.material("Syllabus", ROOM)
    moved = "The exam is in room 7."
    new = replace(course, material, moved)
    assert (new.id, new.material.earlier_versions, new.material.file.name) == (material, 1, "syllabus.txt")
    assert course.one("ann", KIND_MATERIAL, material).material.text == moved
    assert course.ids("ann", KIND_MATERIAL, filter={"words": "204"}) == []
    assert course.ids("ann", KIND_MATERIAL, filter={"words": "exam room 7"}) == [material]
    assert given_to_tutor(course) == [moved]


def test_students_get_one_notice_of_a_new_version(course: Course) -> None:
    material = course.material("Syllabus", ROOM)
    replace(course, material, BOOKS)
    replace(course, material, ROOM, silent=True)
    assert notices(course) == [
        (EVENT_KIND_MATERIAL_PUBLISHED, material),
        (EVENT_KIND_MATERIAL_UPDATED, material),
    ]


def test_an_answer_stays_valid_if_its_quote_is_in_the_new_text(course: Course) -> None:
    material = course.material("Syllabus", f"{ROOM} {BOOKS}")
    room, books = answered(course, material, ROOM), answered(course, material, BOOKS)
    for each in (room, books):
        course.accepted("grace", moderate_thread=thread_writes.endorsement(each))
        course.into_faq(each)
    text = "Bring a pen. You may\nbring one book."
    replace(course, material, "The exam is on Friday.", text)
    assert outdated(course, room) == [OUTDATED_REPLACED]
    assert outdated(course, books) == [OUTDATED_UNSPECIFIED]
    assert course.ids("bob", KIND_FAQ_ENTRY) == [books]
    (cited,) = course.one("ann", KIND_QUERY, books).query.answers[0].citations
    current = course.one("ann", KIND_MATERIAL, material).material.text
    assert (current[cited.start : cited.end], cited.place) == ("You may\nbring one book.", "page 2")
    assert cited.quote == "You may\nbring one book."


def test_a_quote_from_the_old_version_is_refused(course: Course) -> None:
    material = course.material("Syllabus", ROOM)
    question = course.question("ann", TUTOR, QUESTION)
    replace(course, material, BOOKS)
    late = RecordTutorAnswer(query_id=question, answer=quoting(material, ROOM))
    assert course.refused("", record_tutor_answer=late).reason == "ANSWER_OUTDATED"
    current = RecordTutorAnswer(query_id=question, answer=quoting(material, BOOKS))
    course.accepted("", record_tutor_answer=current)


def test_the_earlier_version_and_its_file_are_kept(course: Course) -> None:
    material = course.material("Syllabus", ROOM)
    replace(course, material, BOOKS)
    with course.classroom.reading():
        assert unused_files() == []


def test_a_withdrawn_material_cannot_be_replaced(course: Course) -> None:
    material = course.material("Syllabus", ROOM)
    withdraw(course, material)
    new = ReplaceMaterial(material_id=material, version=version(course, BOOKS))
    assert course.refused("grace", replace_material=new).reason == "MATERIAL_WITHDRAWN"
    assert course.refused("ann", replace_material=new).reason == "WRONG_ROLE"


# --- the audit ---


def test_the_audit_shows_who_withdrew_and_replaced_it(course: Course) -> None:
    material = course.material("Syllabus", ROOM)
    replace(course, material, BOOKS)
    withdraw(course, material)
    records = course.get("root", KIND_AUDIT, filter={"object": material}).items
    assert [(each.audit.username, each.audit.command) for each in records] == [
        ("grace", "withdraw_material"),
        ("grace", "replace_material"),
        ("grace", "publish_material"),
    ]


def test_only_instructors_get_the_files_of_earlier_versions(course: Course) -> None:
    material = course.accepted("grace", publish_material=version(course, ROOM)).item.id
    old = course.one("grace", KIND_MATERIAL, material).material.file
    replace(course, material, BOOKS)
    replaced_at = course.one("grace", KIND_MATERIAL, material).material.published_at
    earlier = course.one("alan", KIND_MATERIAL, material).material.earlier_files
    assert [(each.file, each.replaced_at) for each in earlier] == [(old, replaced_at)]
    assert not course.get("alan", KIND_MATERIAL).items[0].material.earlier_files
    assert not course.one("ann", KIND_MATERIAL, material).material.earlier_files
    with course.classroom.reading():
        assert file_of(principal_of(token("alan")), material, old.sha256, course.now_ms) == old
        assert file_of(principal_of(token("alan")), material, "", course.now_ms) != old
        with pytest.raises(LmsError, match="has no such file"):
            file_of(principal_of(token("ann")), material, old.sha256, course.now_ms)


def test_answers_return_with_the_last_hidden_source_unless_their_quote_is_gone(course: Course) -> None:
    def set_state(item_id: str, state: str) -> None:
        course.accepted(
            "grace", set_publication={"items": [{"item_id": item_id, "state": f"PUBLICATION_STATE_{state}"}]}
        )

    rooms, books = course.material("Rooms", ROOM), course.material("Books", BOOKS)
    first, changed = answered(course, rooms, ROOM), answered(course, books, BOOKS)
    both = course.question("ann", TUTOR, QUESTION)
    answer = quoting(rooms, ROOM)
    answer.citations.extend(quoting(books, BOOKS).citations)
    course.accepted("", record_tutor_answer=RecordTutorAnswer(query_id=both, answer=answer))
    for each in (first, changed, both):
        course.accepted("grace", moderate_thread=thread_writes.endorsement(each))
        course.into_faq(each)
    second = answered(course, first, ROOM, "bob")
    withdraw(course, rooms)
    set_state(books, "UNPUBLISHED")
    set_state(rooms, "PUBLISHED")
    assert course.ids("bob", KIND_FAQ_ENTRY) == [first]
    assert outdated(course, second, "bob") == [OUTDATED_UNSPECIFIED]
    published = course.accepted(
        "grace", set_publication={"items": [{"item_id": books, "state": "PUBLICATION_STATE_PUBLISHED"}]}
    )
    assert course.ids("bob", KIND_FAQ_ENTRY) == [first, changed, both]
    course.accepted("grace", undo={"undo_ids": [published.report.undo_id]})
    replace(course, books, "Bring nothing.")
    set_state(books, "PUBLISHED")
    assert course.ids("bob", KIND_FAQ_ENTRY) == [first]
