"""Serve the signed records of councils above, against which a phone checks its pages (foreign_records.js).

Members only get the records behind what those pages show them: having a council's log is not enough.
"""

from collections.abc import Iterator
from typing import Any, Final

from litestar import Response, get
from litestar.params import FromPath

from node.api.messages.waiting_effects import find_asked_effect
from node.api.queries.ballot_texts import list_ballot_versions
from node.api.queries.councils_above import list_paths, list_questions
from node.api.queries.reviews import list_reviews
from node.web.visits import Visit, VisitDependency
from protocol.codec import encode
from protocol.council.council import Council
from protocol.council.operations.kinds import CharterChange
from protocol.council.voting.ballot import Ballot
from protocol.ids import digest, parse_operation_id

_NAME: Final = ("name", "title", "founding")
_WHOLE: Final = (*_NAME, "text")

_Readable = tuple[Council, bytes, tuple[str, ...]]
"""An operation's council and id, and the fields whose contents may be read."""


@get("/c/{council:str}/foreign/{id:str}", sync_to_thread=False)
def send_foreign_record(visit: VisitDependency, id: FromPath[str]) -> Response[bytes]:
    """Return what has this hash, as CBOR: `{header, contents}` of an operation, `{value}`, or `{}`.

    For the key of a person in the visitor's own council, return `{membership}`.
    """
    return Response(encode(_find_record(visit, parse_operation_id(id))), media_type="application/cbor")


def _find_record(visit: Visit, id: bytes) -> dict[str, Any]:
    for membership, member in reversed(list(visit.council.branch.people.items())):
        if member.person == id and member.seat is None:
            return {"membership": membership}
    found = [one for one in _list_readable(visit) if one[1] == id and id in one[0]]
    if not found or (envelope := visit.service.find_envelope(found[0][0].id, id)) is None:
        return next(({"value": value} for value in _list_values(visit) if digest(encode(value)) == id), {})
    indexes = [envelope.operation.body.get(field) for *_, fields in found for field in fields]
    contents = [
        content or visit.service.find_attachment(found[0][0].id, id, index) if index in indexes else None
        for index, content in enumerate(envelope.contents)
    ]
    return {"header": envelope.operation.header, "contents": [one and [one.salt, one.data] for one in contents]}


def _list_readable(visit: Visit) -> Iterator[_Readable]:
    service, home = visit.service, visit.council
    for *_, top in list_paths(service, home):
        yield top, top.id, ()
    for parent, ballot in list_questions(service, home):
        yield parent, ballot.id, _WHOLE
        yield from _list_subjects(visit, parent, ballot)
    for review in list_reviews(service, home):
        if review.proposal is not None:
            yield from _list_names(
                service.councils[parse_operation_id(review.council)], parse_operation_id(review.subject)
            )


def _list_subjects(visit: Visit, parent: Council, ballot: Ballot) -> Iterator[_Readable]:
    """Yield the texts that a ballot is about, and whatever its effect names."""
    origin, effect = parent, ballot.body.effect or {}
    if ballot.endorsing and effect:
        top = visit.service.councils.get(effect["parent"])
        original = None if top is None else top.box.ballots.get(effect["ballot"])
        if top is None or original is None or original.body.endorses != ballot.body.endorses:
            return
        origin, ballot, effect = top, original, {}
    for version in list_ballot_versions(origin, ballot):
        yield origin, version, _WHOLE
        yield from _list_names(origin, version)
    asked = find_asked_effect(visit.service, origin, ballot)
    for id in _list_ids(effect if asked is None else asked.sheet.effect.data()):
        yield from _list_names(origin, id)


def _list_names(council: Council, id: bytes) -> Iterator[_Readable]:
    """Yield an operation for its name or title, and the earlier versions from which it inherits that."""
    yield council, id, _NAME
    proposal = council.talk.proposals.get(council.talk.proposal_of.get(id, b""))
    while proposal is not None and id != proposal.id and proposal.versions[id].body.title is None:
        id = proposal.versions[id].body.data()["replaces"]
        yield council, id, _NAME


def _list_ids(value: object) -> Iterator[bytes]:
    if isinstance(value, bytes):
        yield value
    elif isinstance(value, dict | list | tuple):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _list_ids(item)


def _list_values(visit: Visit) -> Iterator[object]:
    """Yield what decisions refer to by a digest: waiting effects, charters, and a reviewer's questions."""
    head = visit.council.head
    yield from (waiting.effect.data() for waiting in head.pending.values())
    if head.amendment is not None:
        yield head.amendment.charter.data()
    for link in head.seats.values():
        for (_, subject), review in link.scrutiny.items():
            yield from ([subject, question] for question in review.questions)
    for parent, ballot in list_questions(visit.service, visit.council):
        if (asked := find_asked_effect(visit.service, parent, ballot)) is not None:
            effect = asked.sheet.effect
            yield effect.charter if isinstance(effect, CharterChange) else effect.data()


ROUTES = [send_foreign_record]
