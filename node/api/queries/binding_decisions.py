"""Find out whether the texts that a council's parent councils adopted are in force in that council."""

from collections.abc import Iterator

from node.api.messages.attachments import format_version_title, signed_at
from node.api.queries.ballot_results import find_certificate
from node.api.queries.endorsements import build_ballot_endorsement
from node.api.queries.matters import is_bound_by
from node.api.schemas.endorsements import BindingAnswer
from node.api.schemas.news import DecidedAnswer
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.council.federation.adopted_texts import EndorsementResult
from protocol.council.operations.seats import Instruct
from protocol.council.voting.ballot import Ballot
from protocol.council.voting.ballot_terms import read_effect
from protocol.ids import format_operation_id


def list_endorsement_results(service: CouncilService, council: Council) -> Iterator[DecidedAnswer]:
    """List the texts that parent councils asked this council to agree to (endorse), if the answers have been
    counted.
    """
    for id in sorted(council.head.parents & service.councils.keys()):
        parent = service.councils[id]
        for ballot in parent.box.ballots.values():
            asked = any(
                one.person == council.id and one.seat is not None and not one.seat.suspended
                for one in ballot.roll.values()
            )
            found = build_binding_answer(service, parent, ballot, council) if ballot.endorsing and asked else None
            if found is not None:
                yield _build_decided_answer(service, parent, ballot, found)


def _build_decided_answer(
    service: CouncilService, parent: Council, ballot: Ballot, found: BindingAnswer
) -> DecidedAnswer:
    certified, text = find_certificate(ballot), found.endorsement
    assert certified is not None
    called = get_endorsement_title(service, parent, ballot)
    return DecidedAnswer(
        sort="ballot",
        id=format_operation_id(ballot.id),
        title=called,
        kind={"holds": "in-force", "refused": "returned"}.get(found.state),
        words=called,
        time=max(signed_at(service, parent, certified.operation), text.since or 0 if found.state == "holds" else 0),
        epoch=None,
        agreed=None,
        brief=None,
        above=found,
    )


def get_endorsement_title(service: CouncilService, parent: Council, ballot: Ballot) -> str:
    """Return the title of the text that a parent council's ballot asks the member councils to endorse.

    Returns a description instead if this node does not have the log in which the text was proposed.
    """
    asks = parent
    subject, effect = ballot.body.endorses or b"", read_effect(ballot.body.effect)
    if isinstance(effect, Instruct) and effect.parent in service.councils:
        parent = service.councils[effect.parent]
    if subject in parent.talk.proposal_of:
        return format_version_title(service, parent, subject)
    return build_ballot_endorsement(service, asks, ballot).title


def build_binding_answer(
    service: CouncilService, parent: Council, ballot: Ballot, child: Council
) -> BindingAnswer | None:
    """Return the outcome of a ballot in which `parent` asked its member councils to endorse a text.

    None until the ballot is counted. If `parent` only forwarded the question from its own parent council, return the
    outcome in that higher council.

    child: the member council from whose side it is seen.
    """
    certified, effect = find_certificate(ballot), read_effect(ballot.body.effect)
    if certified is None:
        return None
    text = build_ballot_endorsement(service, parent, ballot)
    if isinstance(effect, Instruct):
        top = service.councils.get(effect.parent)
        asked = None if top is None else top.box.ballots.get(effect.ballot)
        further = None if top is None or asked is None else build_binding_answer(service, top, asked, parent)
        return further or BindingAnswer("answered" if text.state == "answered" else "lapsed", text)
    due = ballot.effect(certified)
    if not isinstance(due, EndorsementResult):
        return BindingAnswer("lapsed", text)
    if not due.given:
        return BindingAnswer("refused", text)
    taken_back = not is_bound_by(child, parent.id, text.matter or "")
    if text.state != "in force":
        return BindingAnswer("soon" if text.state == "endorsed" else "lapsed", text, taken_back)
    proposal = parent.talk.proposal_of.get(due.subject)
    held = None if proposal is None else parent.head.in_force(proposal)
    now = parent.charter.digest() if proposal is None else None if held is None else held.version
    return BindingAnswer("holds" if now == due.subject else "replaced", text, taken_back)
