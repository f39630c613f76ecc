"""Describe a counted ballot as an entry in the list of decisions."""

from typing import Final

import msgspec

from folkmoot.engine.councils.history_index import get_version
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.effects import describe_effect
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.messages.federation.referrals import find_referral
from folkmoot.views.messages.motions.effect_wording import word_entry
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.ballots.ballot_results import build_result_line
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.cache import cached_by_results
from folkmoot.views.queries.federation.deciding_delegates import name_voting_federation
from folkmoot.views.queries.federation.helper_ballots import describe_vote_above
from folkmoot.views.queries.federation.late_instructions import find_referral_failure
from folkmoot.views.queries.motions.assignments import build_assignment_answer
from folkmoot.views.queries.motions.decision_status import find_end_reason
from folkmoot.views.queries.motions.rules_and_tasks import find_subject, is_rule
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id

ENDORSEMENT_EFFECTS: Final = frozenset({"in-force", "returned"})
"""Kinds of changes that follow when member councils endorse a text or refuse to."""


@cached_by_results
def list_counted_ballots(council: Council) -> list[tuple[int, bytes]]:
    """Return `(time of the result in ms, ballot id)` for each counted ballot, the oldest first."""
    return sorted(
        (ballot.final.time, ballot.id) for ballot in council.ballot_box.ballots.values() if ballot.final is not None
    )


def build_ballot_decision(
    service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot
) -> DecidedAnswer:
    """Return the entry of a counted ballot in its own council's list of decisions."""
    assert ballot.final is not None
    time = ballot.final.time
    settled = next((council.settled[id] for id in sorted(ballot.certificates) if id in council.settled), None)
    effect = None if settled is None or settled[1]["kind"] in ("decision", "lapse") else settled[1]
    referral = find_referral(council, ballot.body.endorses, ballot.epoch) if ballot.endorsing else None
    if referral is not None and settled is not None and effect is not None:
        answer = _build_endorsement_result(service, council, names, *settled, time)
        late = find_referral_failure(service, council, referral) if referral.state == "in force" else None
        ended = describe_failure(late, names.language) if late else find_end_reason(council, names, *settled)
        return msgspec.structs.replace(answer, sort="ballot", id=format_operation_id(ballot.id), ended=ended)
    if ballot.endorsing and settled is not None and settled[1]["kind"] in ENDORSEMENT_EFFECTS:
        return _build_endorsement_result(service, council, names, *settled, time)
    above = describe_vote_above(service, council, ballot)
    title = find_ballot_title(service, council, ballot) if above is None else above.label
    wording = None if effect is None else word_entry(service, council, names, effect)
    return DecidedAnswer(
        sort="ballot",
        id=format_operation_id(ballot.id),
        title=title,
        kind=None if effect is None else str(effect["kind"]),
        words=(title or "a vote") if effect is None else describe_effect(service, council, names, effect),
        effect_title=None if wording is None else wording.title,
        effect_rows=[] if wording is None else wording.rows,
        time=time,
        epoch=None if settled is None else settled[0],
        agreed=None,
        brief=build_result_line(council, names, ballot),
        ended=None if settled is None else find_end_reason(council, names, *settled),
        deed=build_assignment_answer(service, council, names, ballot.id),
        on=format_operation_id(ballot.id),
        rule=is_rule(council, find_subject(council, ballot.id)),
        committee=ballot.body.committee,
        federation=name_voting_federation(council, ballot),
        assessment=hooks.find_assessment.find(service.faults, service, council, names, ballot)
        if ballot.body.pins
        else None,
    )


def _build_endorsement_result(
    service: CouncilSource, council: Council, names: PeopleNames, epoch: int, effect: EpochEntry, time: int
) -> DecidedAnswer:
    """Build the entry in the list of decisions for a text that the member councils were asked to endorse.

    The entry has the outcome but no vote counts, since no member of this council voted in that ballot.

    epoch: the number of the council's signed state that records the outcome.
    effect: the outcome, as plain data.
    """
    proposal = council.discussion.proposal_of.get(get_version(effect))
    wording = word_entry(service, council, names, effect)
    return DecidedAnswer(
        sort="motion" if proposal is None else "proposal",
        id=format_operation_id(effect["reason"] if proposal is None else proposal),
        title=None,
        kind=str(effect["kind"]),
        words=describe_effect(service, council, names, effect),
        effect_title=None if wording is None else wording.title,
        effect_rows=[] if wording is None else wording.rows,
        time=time,
        epoch=epoch,
        agreed=None,
        brief=None,
        ended=None,
        deed=None,
        on=None,
    )
