"""Questions for the tutor of a running cluster."""

from protos.lms_pb2 import KIND_QUERY, QUERY_STATE_PENDING, RECIPIENT_TUTOR, NewQuery, Query
from tests.lms_cluster.cluster import Person
from tests.waiting import eventually

PARKING = "An automobile may stand behind the library."
QUESTION = "Where do I leave my car?"


async def ask(person: Person, text: str, node_id: str = "n1") -> str:
    posted = await person.post(node_id, query=NewQuery(text=text, recipient=RECIPIENT_TUTOR))
    assert posted.item.query.state == QUERY_STATE_PENDING
    return posted.item.id


async def query(person: Person, query_id: str, node_id: str) -> Query:
    (item,) = (await person.get(node_id, kind=KIND_QUERY, id=query_id)).items
    return item.query


async def answered(person: Person, query_id: str, node_id: str) -> Query:
    async def probe() -> Query | None:
        found = await query(person, query_id, node_id)
        return found if found.answers else None

    found = await eventually(probe)
    assert found is not None
    return found
