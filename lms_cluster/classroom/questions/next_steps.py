"""Stores the next steps that an answer of the tutor offers, and finds the one that a student has chosen.

A step has only the position of its text, so it shows nothing that the tutor may no longer quote.
"""

from collections.abc import Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.questions.turns import study_request_of, tutor_answer
from protos import lms_pb2 as lms
from protos import tutor_pb2 as tutor
from protos.limits import TITLE_CHARACTERS_MAX
from protos.tutor_index import NEXT_STEPS_MAX
from storage.state.models.materials import Material
from storage.state.models.threads import Thread
from storage.state.models.tutor import TutorAnswer

REQUESTS = (*range(lms.STUDY_SECTION_BEFORE + 1), lms.STUDY_HANDING_IN)
REPLIES = range(lms.STUDY_HANDING_IN + 1)
"""The values of lms.Study that a student can send, and that an answer can have."""
ABOUT_ITEMS = (lms.STUDY_OUTLINE, lms.STUDY_TASK)


def step_columns(steps: Sequence[tutor.Step]) -> dict[str, str]:
    """Returns the values for the columns of TutorAnswer."""
    kept = [each for each in steps if each.study and each.study in REPLIES][:NEXT_STEPS_MAX]
    written = (
        f"{each.study}/{ids.MATERIAL.number(each.place.material_id) or 0}/{each.place.start}/{each.place.end}"
        for each in kept
    )
    term = next((each.term for each in kept if each.term), "")
    return {"next_steps": " ".join(written), "next_term": term[:TITLE_CHARACTERS_MAX]}


def next_steps_of(answer: TutorAnswer) -> list[tutor.Step]:
    steps = []
    for written in answer.next_steps.split():
        study, material, start, end = map(int, written.split("/"))
        place = tutor.Place(material_id=ids.MATERIAL.id(material), start=start, end=end) if material else None
        steps.append(tutor.Step(study=tutor.Study.ValueType(study), place=place))
    return steps


def offering_question(thread: Thread) -> Thread | None:
    """Returns the asker's earlier question whose answer has the button that they pressed, if any."""
    number = ids.QUERY.number(study_request_of(thread).item_ids)
    if number is None or number >= thread.number:
        return None
    return Thread.get_or_none((Thread.number == number) & (Thread.asker == thread.asker_id))


def chosen_step(thread: Thread) -> tutor.Step:
    """A typed message has no place, nor has a step into a replaced text. The tutor then chooses one."""
    earlier = offering_question(thread)
    answer = tutor_answer(earlier) if earlier else None
    steps = next_steps_of(answer) if answer and not answer.post.outdated else []
    study = study_request_of(thread).study
    offered = (step for step in steps if step.study == study)
    step = next(offered, tutor.Step(study=tutor.Study.ValueType(study)))
    material = Material.get_or_none(Material.number == ids.MATERIAL.number(step.place.material_id))
    if answer and material and material.version > 1 and material.published_ms >= answer.post.posted_ms:
        step.ClearField("place")
    return step
