"""The papers of a copier's file, and corrections of their pages. Clients cut the PDFs."""

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import assignment_for_work
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.files import NAME_MAX, attached
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import ItemFiles, collection, command
from lms_cluster.classroom.papers.marks import delete_grading, move_places
from lms_cluster.classroom.papers.matching import PAPER, attach_paper, paper_as_seen, paper_file
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import EXAM_PAGES_MAX, PAPER_PAGES_MAX, PAPERS_AT_ONCE, STACK_PAGES_MAX
from storage.state.models.assignments import Assignment
from storage.state.models.files import StoredFile
from storage.state.models.papers import Paper, Stack
from storage.state.sets import among, values

STACK = ids.IdKind("", "stack")


@command(
    "add_papers",
    posted="papers",
    roles=STAFF,
    action="upload scans",
    label="scans arrive",
    correctable=True,
    has_effects=False,
)
def add_papers(data: lms.NewPapers, context: ApplyContext) -> lms.PostResponse:
    assignment, sent = assignment_for_work(data.assignment_id), data.stack
    context.object = ids.ASSIGNMENT.id(assignment.number)
    if not assignment.on_paper:
        raise lms_error("NOT_AN_EXAM", assignment=context.object)
    pages_read = sent.pages_read + sum(page.scan > 0 for paper in data.papers for page in paper.pages)
    fields = Fields()
    fields.sha256("stack.sha256", sent.sha256)
    fields.line("stack.name", sent.name, NAME_MAX)
    fields.between("stack.page_count", sent.page_count, pages_read, STACK_PAGES_MAX)
    fields.between("stack.exam_pages", sent.exam_pages, 1, EXAM_PAGES_MAX)
    fields.between("papers", len(data.papers), 1, PAPERS_AT_ONCE)
    fields.done()
    key = {"assignment": assignment.number, "sha256": sent.sha256}
    stack = Stack.get_or_none(**key) or Stack.create(
        **key, name=sent.name, page_count=sent.page_count, exam_pages=sent.exam_pages
    )
    if stack.pages_read != sent.pages_read:
        raise lms_error("STACK_CHANGED", file=sent.name)
    earlier = Paper.select(Paper.first_sha256).where(
        Paper.assignment == assignment.number, Paper.stack != stack
    )
    known = set(values(earlier.where(among(Paper.first_sha256, [each.sha256 for each in data.papers]))))
    for paper in data.papers:
        if paper.sha256 in known:
            stack.repeated_papers += 1
        else:
            _store(_new_paper(stack, paper), paper, context)
    stack.pages_read = pages_read
    stack.save()
    return context.accepted(_stack_item(stack))


@command(
    "change_papers",
    posted="paper_change",
    roles=STAFF,
    action="correct scans",
    label="scans are corrected",
    final=lambda data: "FINAL_DELETION" if data.stack_id else "",
)
def change_papers(data: lms.NewPaperChange, context: ApplyContext) -> lms.PostResponse:
    stack = None
    if data.stack_id:
        stack = STACK.existing(Stack, data.stack_id)
        Paper.delete().where(Paper.stack == stack, Paper.submission.is_null()).execute()
        if Paper.select().where(Paper.stack == stack).exists():
            # The same file can then bring the deleted papers back.
            stack.sha256, stack.page_count = "", stack.pages_read
            stack.save()
        else:
            stack.delete_instance()
    for sent in () if data.stack_id else data.papers:
        is_new = stack is not None and not sent.id
        paper = _new_paper(stack, sent) if stack and is_new else paper_as_seen(sent.id, sent.seen_sha256)
        stack = paper.stack
        if sent.pages or is_new:
            _store(paper, sent, context)
        elif paper.student_id:
            raise lms_error("PAPER_HAS_STUDENT")
        else:
            paper.delete_instance()
            if paper.submission_id:
                delete_grading(paper.submission_id)
    if stack is None:
        raise invalid_field("papers", "EMPTY")
    context.object = ids.ASSIGNMENT.id(stack.assignment_id)
    return context.accepted()


def _new_paper(stack: Stack, sent: lms.NewPaper) -> Paper:
    return Paper(assignment=stack.assignment_id, stack=stack, first_sha256=sent.sha256)


def _store(paper: Paper, sent: lms.NewPaper, context: ApplyContext) -> None:
    """Raises LmsError INVALID_FIELD."""
    fields, has_new_file = Fields(), sent.sha256 != paper.file_id
    fields.between("pages", len(sent.pages), 1, PAPER_PAGES_MAX)
    if has_new_file:
        attached("file", paper_file(sent.sha256), context, fields)
    fields.done()
    pages = [
        lms.PaperPage(scan=each.scan, exam_page=each.exam_page, finding=each.finding or None)
        for each in sent.pages
    ]
    paper.pages = lms.Paper(pages=pages, checked=sent.checked).SerializeToString(deterministic=True)
    paper.file_id = sent.sha256
    # The first page that stays, since one from elsewhere must not move the paper.
    own = [each.scan for each in sent.pages if each.scan and (each.earlier_page or not paper.number)]
    paper.position = max(paper.position or 0, min(own, default=0))
    paper.save()
    if has_new_file and paper.submission_id:
        move_places(paper.submission_id, sent)
        if paper.student_id:
            attach_paper(paper, context)


def delete_nameless_papers(past_term: int) -> None:
    """When a term's students are erased, nobody is left to whom these could be given."""
    assignments = Assignment.select(Assignment.number).where(Assignment.past_term == past_term)
    Paper.delete().where(Paper.student.is_null(), Paper.assignment.in_(assignments)).execute()


@collection(lms.KIND_STACK, ids=STACK, see_all=STAFF, action="see scans", filters=["assignment_id"])
def find_stacks(search: Search) -> list[lms.Item]:
    query = search.of_assignment(Stack.select(), Stack.assignment)
    return [_stack_item(row) for row in search.page(query, Stack.number)]


def _stack_item(row: Stack) -> lms.Item:
    stack = lms.Stack(**{each.name: getattr(row, each.name) for each in lms.Stack.DESCRIPTOR.fields})
    return lms.Item(id=STACK.id(row.number), stack=stack)


@collection(
    lms.KIND_PAPER,
    ids=PAPER,
    see_all=STAFF,
    action="see scans",
    filters=["assignment_id"],
    files=lambda item, search: ItemFiles([item.paper.file]),
)
def find_papers(search: Search) -> list[lms.Item]:
    query = search.of_assignment(Paper.select(Paper, StoredFile).join(StoredFile), Paper.assignment)
    rows, items = list(search.page(query, Paper.number)), []
    names = shown_names(row.student_id for row in rows if row.student_id)
    for row in rows:
        paper = lms.Paper.FromString(row.pages)
        paper.stack_id, paper.position = STACK.id(row.stack_id), row.position
        paper.file.CopyFrom(paper_file(row.file_id, row.file.size))
        if row.student_id:
            paper.student, paper.student_name = row.student_id, names[row.student_id]
        items.append(lms.Item(id=PAPER.id(row.number), paper=paper))
    return items
