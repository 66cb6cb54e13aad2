"""Replaces a material that the tutor has quoted."""

from protos.command_pb2 import PublishMaterial, RecordTutorAnswer, ReplaceMaterial, Section
from protos.lms_pb2 import KIND_QUERY, Answer, Citation, Item, NewMaterial
from tests.lms_cluster.course import TUTOR, Course

QUESTION = "Which room is the exam in?"


def version(course: Course, *texts: str, title: str = "Syllabus", silent: bool = False) -> PublishMaterial:
    file = course.upload("grace", f"{title}{texts}".encode(), "syllabus.txt")
    sections = [Section(place=f"page {page}", text=text) for page, text in enumerate(texts, start=1)]
    return PublishMaterial(material=NewMaterial(title=title, file=file, silent=silent), sections=sections)


def replace(course: Course, material: str, *texts: str, silent: bool = False) -> Item:
    new = ReplaceMaterial(material_id=material, version=version(course, *texts, silent=silent))
    return course.accepted("grace", replace_material=new).item


def quoting(material: str, quote: str) -> Answer:
    return Answer(text=quote, citations=[Citation(material_id=material, quote=quote, end=len(quote))])


def answered(course: Course, material: str, quote: str, student: str = "ann") -> str:
    """A question that the tutor answers with the quote."""
    question = course.question(student, TUTOR, QUESTION)
    answer = quoting(material, quote)
    course.accepted("", record_tutor_answer=RecordTutorAnswer(query_id=question, answer=answer))
    return question


def outdated(course: Course, question: str, student: str = "ann") -> list[int]:
    return [answer.outdated for answer in course.one(student, KIND_QUERY, question).query.answers]
