"""A class file is read as a declaration of limited size."""

from documents.exercises.java_classes import packed_declarations
from tests.lms_cluster.course_files import zipped
from tests.parsers.samples import CLASS_FILE


def declaration(text: str) -> str:
    (found,) = packed_declarations("@Mark", [zipped({"Mark.class": text.encode("latin-1")})])
    return found


def test_an_annotation_has_its_marks_and_defaults() -> None:
    assert declaration(CLASS_FILE) == '@Weight(value=2) @interface Mark { Object value() default {"Mark"}; }'


def test_many_references_to_a_long_constant_make_a_class_unreadable() -> None:
    long = CLASS_FILE.replace("\0\4Mark", "\x10\0" + "a" * 4096)
    assert declaration(long.replace("[\0\1s\0\1", "[\1\0" + "s\0\1" * 256)) == declaration("")
