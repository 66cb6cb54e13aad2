"""The documents and questions that were written for training."""

from training.courses import FOLDER, parse_course
from tutor.evaluation.dataset import single_spaced

FAQ = """# FAQ

## Can I join late?
Yes. All lessons stay online.

=== questions
I get\\nan error ==> -
too late? ==> stay online
"""


def test_every_answer_is_in_its_document() -> None:
    files, missing = sorted(FOLDER.glob("*.md")), []
    for file in files:
        course = parse_course("syllabus", file.read_text(encoding="utf-8"))
        texts = [single_spaced(each.text) for each in course.passages]
        assert course.queries, file.name
        for query in course.queries:
            assert query.text.strip(), file.name
            missing += [
                (file.name, each)
                for each in query.answers
                if not each or not any(each in text for text in texts)
            ]
    assert files
    assert missing == []


def test_in_an_faq_the_whole_entry_answers() -> None:
    assert [(each.text, each.answers) for each in parse_course("faq", FAQ).queries] == [
        ("I get\nan error", ()),
        ("too late?", ("Yes. All lessons stay online.",)),
    ]
