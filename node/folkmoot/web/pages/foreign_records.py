"""Serve the signed records of councils above, from which a phone says what it signs (foreign_records.js).

Members only get the records behind what those pages show them: having a council's log is not enough.
"""

from collections.abc import Iterator
from typing import Any

from litestar import Response, get
from litestar.params import FromPath

from folkmoot.engine.councils.passed_questions import read_tellers_answer
from folkmoot.engine.federation.parent_councils import find_announcement
from folkmoot.views.messages.federation.waiting_effects import find_asked_effect
from folkmoot.views.queries.ballots.ballot_texts import list_ballot_versions
from folkmoot.views.queries.federation.councils_above import list_questions, list_readable_paths
from folkmoot.views.queries.federation.list_routes import find_question_route, list_running_routes
from folkmoot.views.queries.federation.passed_questions import find_passed_question, find_question_behind
from folkmoot.views.queries.federation.reviews import list_reviews
from folkmoot.views.queries.federation.tier_ballots import list_tier_questions
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import digest, parse_operation_id

_Readable = tuple[Council, bytes]
"""An operation's council and id. Of its contents, only the title is sent."""


@get("/c/{council:str}/foreign/{id:str}", sync_to_thread=False)
def send_foreign_record(visit: VisitDependency, id: FromPath[str]) -> Response[bytes]:
    """Return what has this hash, as CBOR: `{header, contents}` of an operation, `{value}`, or `{}`.

    For a member's key or a parent's id, `{naming}` is the operation of the member's own council that has its name.
    For a passed vote that is not here, it is the tellers' ballot that carries its words.
    """
    return Response(encode(_find_record(visit, parse_operation_id(id))), media_type="application/cbor")


def _find_record(visit: Visit, id: bytes) -> dict[str, Any]:
    council = next(
        (council for council, readable in _list_readable(visit, id) if readable == id and id in council), None
    )
    if council is None or (envelope := visit.service.find_envelope(council.id, id)) is None:
        if (naming := _find_naming(visit, id)) is not None:
            return {"naming": naming}
        return next(({"value": value} for value in _list_values(visit) if digest(encode(value)) == id), {})
    shown = [envelope.operation.body.get("title")]
    if (ballot := council.ballot_box.ballots.get(id)) is not None and read_tellers_answer(ballot) is not None:
        shown.append(ballot.body.text)  # It has the title of the question.
    contents = [
        content or visit.service.find_attachment(council.id, id, index) if index in shown else None
        for index, content in enumerate(envelope.contents)
    ]
    return {"header": envelope.operation.header, "contents": [one and [one.salt, one.data] for one in contents]}


def _find_naming(visit: Visit, key: bytes) -> bytes | None:
    if (passed := find_passed_question(visit.service, visit.council, key)) is not None:
        return next((one.ballot.id for one in passed.ballots if one.ballot.body.text is not None), None)
    people = reversed(visit.council.branch.people.items())
    membership = next((id for id, member in people if key == member.person or key in member.devices), None)
    return membership or find_announcement(visit.service, visit.council, key)


def _list_readable(visit: Visit, id: bytes) -> Iterator[_Readable]:
    service = visit.service
    home = visit.council
    for *_, top in list_readable_paths(service, home):
        yield top, top.id
    for other in service.councils.values():  # A council that has left a parent still needs its name.
        if other.branch.seats_of(home.id):
            yield other, other.id
    for parent, ballot in list_questions(service, home):
        yield parent, ballot.id
        yield from _list_subjects(visit, parent, ballot)
    if (passed := find_question_behind(service, home, id)) is not None:
        yield from ((passed.middle, one.ballot.id) for one in passed.ballots)
        if passed.way.origin is not None:
            yield passed.way.origin, passed.id
    if (route := find_question_route(service, home, id)) is not None:
        yield route.origin, id
    for route in list_running_routes(service, home):
        yield from _list_subjects(visit, route.origin, route.ballot)
    for tier in list_tier_questions(service, home, id):
        yield tier.origin, id
    for tier in list_tier_questions(service, home):
        yield from _list_subjects(visit, tier.origin, tier.above)
    for review in list_reviews(service, home):
        if review.proposal is not None:
            yield from _list_names(
                service.councils[parse_operation_id(review.council)], parse_operation_id(review.subject)
            )


def _list_subjects(visit: Visit, parent: Council, ballot: Ballot) -> Iterator[_Readable]:
    """Yield the texts that a ballot is about."""
    origin = parent
    effect = ballot.body.effect or {}
    if ballot.endorsing and effect:
        top = visit.service.councils.get(effect["parent"])
        original = None if top is None else top.ballot_box.ballots.get(effect["ballot"])
        if top is None or original is None or original.body.endorses != ballot.body.endorses:
            return
        origin = top
        ballot = original
    for version in list_ballot_versions(origin, ballot):
        yield from _list_names(origin, version)


def _list_names(council: Council, id: bytes) -> Iterator[_Readable]:
    """Yield an operation for its title, and the earlier versions from which it inherits that."""
    yield council, id
    proposal = council.discussion.proposals.get(council.discussion.proposal_of.get(id, b""))
    while proposal is not None and id != proposal.id and proposal.versions[id].body.title is None:
        id = proposal.versions[id].body.data()["replaces"]
        yield council, id


def _list_values(visit: Visit) -> Iterator[object]:
    """Yield what answers refer to by a digest: reviewers' questions, and instructions that we are asked to confirm."""
    for link in visit.council.head.seats.values():
        for (_, subject), review in link.scrutiny.items():
            yield from ([subject, question] for question in review.questions)
    for parent, ballot in list_questions(visit.service, visit.council):
        waiting = parent.head.pending.get(ballot.body.endorses or b"")
        if waiting is not None and isinstance(waiting.effect, Instruct):
            yield waiting.effect.data()
        elif (asked := find_asked_effect(visit.service, parent, ballot)) and isinstance(asked.sheet.effect, Instruct):
            yield asked.sheet.effect.data()  # A higher tier's, which the parent passes on.


ROUTES = [send_foreign_record]
