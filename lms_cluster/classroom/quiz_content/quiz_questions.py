"""The questions of quizzes, and which answers are right."""

from collections.abc import Iterable, Mapping, Sequence
from fractions import Fraction

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.people.erased_users import ERASED
from lms_cluster.classroom.points import hundredths_of, points_text
from lms_cluster.classroom.quiz_content.partial_credit import (
    check_credit,
    percent_for_choices,
    percent_for_typed,
)
from lms_cluster.classroom.quiz_content.pictures import keep_pictures
from lms_cluster.classroom.quiz_content.question_groups import check_groups, one_attempt, quiz_maximum
from lms_cluster.classroom.quiz_content.typed_answers import (
    is_number,
    is_right_number,
    is_right_text,
    is_tolerance,
    stored_number,
)
from lms_cluster.classroom.rules_versions import (
    CODE_CHOICES_VERSION,
    EXACT_LETTERS_VERSION,
    QUIZ_DRAFTS_VERSION,
)
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import (
    POINTS_MAX,
    QUIZ_CHOICE_CHARACTERS_MAX,
    QUIZ_CHOICES_MAX,
    QUIZ_CHOICES_MIN,
    QUIZ_ESSAY_CHARACTERS_MAX,
    QUIZ_ESSAYS_MAX,
    QUIZ_EXPLANATION_CHARACTERS_MAX,
    QUIZ_POOL_MAX,
    QUIZ_QUESTION_CHARACTERS_MAX,
    QUIZ_QUESTIONS_MAX,
    QUIZ_TEXT_CHARACTERS_MAX,
    QUIZ_TEXTS_MAX,
    QUIZ_UNIT_CHARACTERS_MAX,
    essay_characters_max,
)
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect, CompiledStatement
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import Quiz, QuizAnswer

NO_CHOICE = -1
"""In a stored answer, for an item of a matching question."""


def check_quiz(data: lms.NewAssignment, fields: Fields, version: int) -> None:
    questions, most = data.quiz.questions, QUIZ_POOL_MAX if data.quiz.groups else QUIZ_QUESTIONS_MAX
    if not 1 <= len(questions) <= most:
        fields.wrong("quiz.questions", "COUNT_OUT_OF_RANGE", min=1, max=most, sent=len(questions))
        return
    for place, question in enumerate(questions):
        check_question(f"quiz.questions[{place}]", question, fields, version)
    if (essays := sum(question.essay for question in questions)) > QUIZ_ESSAYS_MAX:
        fields.wrong("quiz.questions", "QUIZ_ESSAYS", max=QUIZ_ESSAYS_MAX, sent=essays)
    check_groups(data.quiz, fields)
    total = quiz_maximum(data.quiz)
    if divmod(total, 100) != (data.points, data.hundredths):
        fields.wrong("points", "QUIZ_TOTAL", points=points_text(total), sent=points_text(hundredths_of(data)))
    if data.rubric:
        fields.wrong("rubric", "QUIZ_WITH_RUBRIC")
    if not data.HasField("cutoff"):
        fields.wrong("cutoff", "QUIZ_WITHOUT_CUTOFF")


def check_question(field: str, question: lms.QuizQuestion, fields: Fields, version: int) -> None:
    fields.text(f"{field}.text", question.text, QUIZ_QUESTION_CHARACTERS_MAX)
    fields.text(f"{field}.explanation", question.explanation, QUIZ_EXPLANATION_CHARACTERS_MAX, optional=True)
    fields.points(f"{field}.points", question.points, POINTS_MAX)
    fields.points(f"{field}.hundredths", question.hundredths, 99)
    is_text = question.short_text or question.texts or question.match_case
    if (is_text and (question.choices or question.number)) or (question.unit and not question.number):
        fields.wrong(field, "QUIZ_KIND")
    elif question.essay or question.items or question.opinion:
        _check_essay_pairs_or_opinion(field, question, fields)
    elif question.choices:
        _check_choices(field, question, fields, version)
    elif question.short_text:
        fields.between(f"{field}.texts", len(question.texts), 1, QUIZ_TEXTS_MAX, "COUNT_OUT_OF_RANGE")
        for text in question.texts[:QUIZ_TEXTS_MAX]:
            fields.line(f"{field}.texts", text, QUIZ_TEXT_CHARACTERS_MAX)
    else:
        if not is_number(question.number, version):
            fields.wrong(f"{field}.number", "QUIZ_NUMBER")
        if question.tolerance and not is_tolerance(question.tolerance, version):
            fields.wrong(f"{field}.tolerance", "QUIZ_NUMBER")
        fields.line(f"{field}.unit", question.unit, QUIZ_UNIT_CHARACTERS_MAX, optional=True)
    if question.partial_credit:
        check_credit(field, question, fields, version)


def _check_choices(field: str, question: lms.QuizQuestion, fields: Fields, version: int) -> None:
    check_choice = fields.text if version >= CODE_CHOICES_VERSION else fields.line
    for choice in question.choices:
        check_choice(f"{field}.choices", choice, QUIZ_CHOICE_CHARACTERS_MAX)
    right = list(question.right)
    in_order = right == sorted(set(right)) and right and right[-1] < len(question.choices)
    if not (_is_list(question.choices) and in_order):
        fields.wrong(f"{field}.choices", "QUIZ_CHOICES", min=QUIZ_CHOICES_MIN, max=QUIZ_CHOICES_MAX)


def _check_essay_pairs_or_opinion(field: str, question: lms.QuizQuestion, fields: Fields) -> None:
    choices, items, right = list(question.choices), list(question.items), question.right
    is_mixed = question.essay + bool(items) + question.opinion > 1 or question.short_text or question.number
    if is_mixed or (question.essay and (choices or right)) or (question.choose_all and not question.opinion):
        fields.wrong(field, "QUIZ_ONE_KIND")
    elif question.opinion and (right or not _is_list(choices)):
        fields.wrong(f"{field}.choices", "QUIZ_OPINION", min=QUIZ_CHOICES_MIN, max=QUIZ_CHOICES_MAX)
    elif items and not (
        _is_list(items)
        and _is_list(choices)
        and _is_sorted(choices)
        and len(right) == len(items)
        and max(right) < len(choices)
    ):
        fields.wrong(f"{field}.items", "QUIZ_PAIRS", min=QUIZ_CHOICES_MIN, max=QUIZ_CHOICES_MAX)
    else:
        for name, texts in (("choices", choices), ("items", items)):
            for text in texts:
                (fields.line if items else fields.text)(f"{field}.{name}", text, QUIZ_CHOICE_CHARACTERS_MAX)


def _is_sorted(choices: Sequence[str]) -> bool:
    """An erasure replaces a name, and leaves its choice in its place."""
    intact = [choice for choice in choices if ERASED not in choice]
    return intact == sorted(intact)


def _is_list(texts: Sequence[str]) -> bool:
    return QUIZ_CHOICES_MIN <= len(set(texts)) == len(texts) <= QUIZ_CHOICES_MAX


def check_questions_in_use(before: lms.NewQuiz, after: lms.NewQuiz, fields: Fields) -> None:
    """Before FAIR_POINTS_VERSION, existing answers keep their indexes, which must fit the new questions."""
    if [form_of(question) for question in before.questions] != [form_of(each) for each in after.questions]:
        fields.wrong("quiz", "QUIZ_IN_USE")


def form_of(question: lms.QuizQuestion) -> tuple[int, ...]:
    """What a stored answer depends on."""
    lengths = len(question.choices), len(question.items)
    return *lengths, question.choose_all, question.short_text, question.essay


def is_graded_by_staff(question: lms.QuizQuestion) -> bool:
    return question.essay and hundredths_of(question) > 0


def has_right_answer(question: lms.QuizQuestion) -> bool:
    return not (question.essay or question.opinion)


def put_quiz(assignment: Assignment, quiz: lms.NewQuiz) -> None:
    """Replaces the questions."""
    content = quiz.SerializeToString(deterministic=True)
    insert = Quiz.insert(assignment=assignment.number, content=content)
    insert.on_conflict(conflict_target=[Quiz.assignment], preserve=[Quiz.content]).execute()
    keep_pictures(assignment, quiz)


_quizzes = CompiledSelect(Quiz.select().where(Quiz.assignment.in_(LIST_PARAMETER)))


def quizzes_of(assignments: Sequence[int]) -> Mapping[int, lms.NewQuiz]:
    """Maps assignment numbers to quizzes, and omits other assignments."""
    rows = _quizzes.rows(list(assignments))
    return {row.assignment_id: lms.NewQuiz.FromString(bytes(row.content)) for row in rows}


def quiz_of(assignment: Assignment) -> lms.NewQuiz:
    """Raises LmsError NO_QUIZ."""
    quiz = quizzes_of([assignment.number]).get(assignment.number)
    if quiz is None:
        raise lms_error("NO_QUIZ", assignment=ids.ASSIGNMENT.id(assignment.number))
    return quiz


_set_marking_rules = CompiledStatement(
    Quiz.update(marking_rules=PARAMETER).where(
        (Quiz.assignment == PARAMETER)
        & ~fn.EXISTS(QuizAnswer.select(QuizAnswer.number).where(QuizAnswer.assignment == PARAMETER))
    )
)


def fix_marking_rules(assignment: Assignment, version: int) -> None:
    """Call it before an answer is stored. A quiz keeps the rules of its first answer, so that an upgrade
    changes no mark, and the same answer gets the same points for everybody."""
    if version >= EXACT_LETTERS_VERSION:
        _set_marking_rules.run(version, assignment.number, assignment.number)


def marking_rules(assignment: Assignment) -> int:
    """The version of the rules by which the answers to this quiz are marked."""
    return next((int(row.marking_rules) for row in _quizzes.rows([assignment.number])), 0)


def characters_max(quiz: lms.NewQuiz, place: int) -> int:
    """The limit for an answer in words."""
    essays = sum(question.essay for question in one_attempt(quiz))
    return essay_characters_max(essays) if quiz.questions[place].essay else QUIZ_TEXT_CHARACTERS_MAX


def checked_answer(
    quiz: lms.NewQuiz, place: int, data: lms.NewQuizAnswer, fields: Fields, version: int
) -> str:
    """The answer as it is stored: "0,2", "9.81" or a text as it was typed."""
    question = quiz.questions[place]
    if question.essay:
        is_shared = version >= QUIZ_DRAFTS_VERSION
        fields.text(
            "text", data.text, characters_max(quiz, place) if is_shared else QUIZ_ESSAY_CHARACTERS_MAX
        )
        return data.text
    if question.items:
        matched = [item for item in range(len(question.items)) if item not in data.open_items]
        if not matched or len(data.choices) != len(matched):
            fields.wrong("choices", "CHOICE_FOR_EACH_ITEM", count=len(matched or question.items))
        elif max(data.choices) >= len(question.choices):
            fields.wrong("choices", "UNKNOWN_CHOICE")
        pairs = dict(zip(matched, data.choices, strict=False))
        return stored_choices(pairs.get(item, NO_CHOICE) for item in range(len(question.items)))
    if question.choices:
        choices = sorted(set(data.choices))
        if not choices or choices[-1] >= len(question.choices):
            fields.wrong("choices", "UNKNOWN_CHOICE")
        elif len(choices) > 1 and not question.choose_all:
            fields.wrong("choices", "SEVERAL_CHOICES")
        return stored_choices(choices)
    if question.short_text:
        fields.line("text", data.text, QUIZ_TEXT_CHARACTERS_MAX)
        return data.text
    if not is_number(data.number, version):
        fields.wrong("number", "QUIZ_NUMBER")
        return ""
    return stored_number(data.number)


def is_right(question: lms.QuizQuestion, answer: str, rules: int) -> bool:
    """`rules` are the quiz's `marking_rules`."""
    if not has_right_answer(question):
        return False
    if question.items or (question.choices and question.choose_all):
        return answer == stored_choices(question.right)
    if question.choices:
        return int(answer) in question.right
    return (is_right_text if question.short_text else is_right_number)(question, answer, rules)


def points_for(question: lms.QuizQuestion, answer: str, rules: int) -> int:
    """Returns the automatic points in hundredths."""
    if question.items:
        return hundredths_of(question) * sum(right_pairs(question, answer)) // len(question.items)
    if question.opinion or is_right(question, answer, rules):
        return hundredths_of(question)
    return (hundredths_of(question) * partial_percent(question, answer, rules) + 50) // 100


def partial_percent(question: lms.QuizQuestion, answer: str, rules: int) -> Fraction:
    """Returns the credit for an answer that is not right."""
    if not question.partial_credit:
        return Fraction()
    if question.choices:
        return percent_for_choices(question, chosen(answer))
    return percent_for_typed(question, answer, rules)


def right_pairs(question: lms.QuizQuestion, answer: str) -> list[bool]:
    """For each item of a matching question, whether the answer has its right choice."""
    return [given == right for given, right in zip(chosen(answer), question.right, strict=True)]


def answer_key(quiz: lms.NewQuiz) -> list[tuple[object, ...]]:
    """All that `points_for` depends on, for each question."""
    return [
        (
            hundredths_of(each),
            list(each.right),
            each.choose_all,
            each.number,
            each.tolerance,
            list(each.texts),
            each.match_case,
            each.opinion,
            _credit_key(each),
        )
        for each in quiz.questions
    ]


def _credit_key(question: lms.QuizQuestion) -> list[object]:
    return [list(question.choices), list(question.partial_credit)] if question.partial_credit else []


def answer_message(
    place: int, question: lms.QuizQuestion, answer: str, rules: int, *, graded: bool
) -> lms.QuizAnswer:
    right = is_right(question, answer, rules) if graded and has_right_answer(question) else None
    percent = round(partial_percent(question, answer, rules)) if right is False else 0
    if question.short_text or question.essay:
        return lms.QuizAnswer(question=place, text=answer, right=right, percent=percent)
    if not question.choices:
        return lms.QuizAnswer(question=place, number=answer, right=right, percent=percent)
    pairs = sum(right_pairs(question, answer)) if graded and question.items else 0
    return lms.QuizAnswer(
        question=place,
        choices=[choice for choice in chosen(answer) if choice != NO_CHOICE],
        open_items=[item for item, choice in enumerate(chosen(answer)) if choice == NO_CHOICE],
        right=right,
        right_pairs=pairs,
        percent=percent,
    )


def chosen(answer: str) -> list[int]:
    return [int(choice) for choice in answer.split(",")]


def answer_line(place: int, question: lms.QuizQuestion, answer: str | None, is_draft: bool) -> str:
    """Writes an answer as a line of the submission's text. A dash stands for no answer. An essay or a
    draft follows its question, for the grader."""
    if answer is None:
        answer = "–"
    elif question.essay or is_draft:
        answer = f"{question.text}\n{'–' if is_draft and not answer else answer}\n"
    elif question.items:
        pairs = zip(question.items, chosen(answer), strict=True)
        answer = "; ".join(
            f"{item} → {'–' if at == NO_CHOICE else question.choices[at]}" for item, at in pairs
        )
    elif question.choices:
        answer = "; ".join(question.choices[choice] for choice in chosen(answer))
    elif question.unit:
        answer = f"{answer} {question.unit}"
    return f"{place + 1}. {answer}"


def without_right_answers(question: lms.QuizQuestion) -> lms.QuizQuestion:
    return lms.QuizQuestion(
        text=question.text,
        points=question.points,
        hundredths=question.hundredths,
        choices=question.choices,
        choose_all=question.choose_all,
        unit=question.unit,
        short_text=question.short_text,
        match_case=question.match_case,
        essay=question.essay,
        items=question.items,
        opinion=question.opinion,
        pictures=question.pictures,
    )


def stored_choices(choices: Iterable[int]) -> str:
    return ",".join(map(str, choices))
