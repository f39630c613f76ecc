"""Find out which of the totals that were sent for a survey count. Any member can send some, for any seat."""

from collections.abc import Iterator
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.surveys import Survey
from folkmoot_protocol.council.operations.surveys import SurveySum
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.light_client.survey_sums import CertifiedSums, SumProof, SurveyStatements, read_certified_sums

_VERDICTS = WeakKeyDictionary[Council, dict[bytes, CertifiedSums | Refusal]]()
"""A council -> the id of each `survey.sum` that was verified -> the result. Proofs can be large."""


def map_counted_sums(
    service: CouncilSource, council: Council, survey: Survey, statements: SurveyStatements
) -> dict[bytes, CertifiedSums]:
    """Map each seat that has answered a survey to its totals: the first valid ones by tellers that the seat knows."""
    counted = {}
    for seat in council.head.seats:
        sent = list_valid_sums(service, council, survey, statements, seat)
        first = next((sums for sums in sent if is_by_known_tellers(council, survey, seat, sums)), None)
        if first is not None:
            counted[seat] = first
    return counted


def is_by_known_tellers(council: Council, survey: Survey, seat: bytes, sums: CertifiedSums) -> bool:
    """Return whether the seat has had the signers of these totals, or their predecessors, since the survey began."""
    states = council.branch.links[council.dag.epoch[council.dag.rows[survey.id]] :]
    links = (state.seats[seat] for state in reversed(states) if seat in state.seats)
    return any((link.profile, link.tellers) in sums.vouching for link in links)


def list_valid_sums(
    service: CouncilSource, council: Council, survey: Survey, statements: SurveyStatements, seat: bytes
) -> Iterator[CertifiedSums]:
    """Yield the totals that were sent for a seat with a valid proof, in the order of the log."""
    verdicts = _VERDICTS.setdefault(council, {})
    for operation in survey.sums.get(seat, ()):
        if council.erased(operation):
            verdicts.pop(operation, None)
        if operation not in verdicts and (proof := _load_proof(service, council, operation)) is not None:
            verdicts[operation] = read_certified_sums(statements, council.head.seats[seat].council, proof)
        if isinstance(sums := verdicts.get(operation), CertifiedSums):
            yield sums


def _load_proof(service: CouncilSource, council: Council, operation: bytes) -> SumProof | None:
    envelope = service.find_envelope(council.id, operation)
    body = council.surveys.operations[operation].body
    assert isinstance(body, SurveySum)
    parts = [] if envelope is None else [envelope.contents[getattr(body, name)] for name in SumProof._fields]
    data = [part.data for part in parts if part is not None]
    return SumProof(*data) if len(data) == len(SumProof._fields) else None
