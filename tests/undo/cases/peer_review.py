"""A request for a further peer review."""

from tests.undo.scenes import Scene, Write, case


@case("add_reviewer")
def reviewer_for_late_work(scene: Scene) -> Write:
    id_ = scene.assignment(reviews=1).id
    for student in ("ann", "bob"):
        scene.course.submission(student, id_)
    scene.wait(25)
    review = scene.send("ann", claim_review={"assignment_id": id_}).item.id
    scene.send("ann", write_review={"id": review, "earned": 1_500, "feedback": "Clear."})
    return scene.by_staff(add_reviewer={"submission_id": scene.course.submission("cid", id_)})
