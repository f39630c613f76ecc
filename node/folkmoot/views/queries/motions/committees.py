"""Committees as the API shows them: who may decide on what, and what they decided."""

from typing import Literal

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import build_ballot_result
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.councils import list_offices
from folkmoot.views.queries.motions.committee_elections import list_elections
from folkmoot.views.queries.motions.redundant_actions import list_absent_members
from folkmoot.views.schemas.committees import ComingAnswer, CommitteeAnswer, CommitteeDecision
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.operations.committees import Committee
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id


def list_committees(service: CouncilSource, council: Council) -> list[CommitteeAnswer]:
    """List each committee with its members, powers and decisions. They are sorted by name, dissolved ones last."""
    names = PeopleNames(service, council)
    decisions = _group_decisions(service, council)
    current = council.head.committees
    dissolved = sorted({name for link in council.branch.links for name in link.committees} - current.keys())
    elections = list_elections(service, council, names)
    answers = [
        replace(
            _build_committee(names, name, committee, decisions.get(name, [])),
            elections=[one for one in elections if one.committee == name],
        )
        for name, committee in sorted(current.items())
    ]
    return answers + [CommitteeAnswer(name, "", [], None, True, decisions.get(name, [])) for name in dissolved]


def build_coming_state(service: CouncilSource, council: Council) -> ComingAnswer:
    """Return the council's state with all decisions, even those that are not part of its latest signed state yet.

    Members who propose a change have to start from this state.
    """
    names = PeopleNames(service, council)
    state = council.coming()
    return ComingAnswer(
        offices=list_offices(service, council, state),
        committees=[
            _build_committee(names, name, committee, []) for name, committee in sorted(state.committees.items())
        ],
        matters=sorted((format_operation_id(parent), matter) for parent, matter in state.matters),
        away=sorted(map(format_operation_id, list_absent_members(council))),
        suspended=sorted(
            format_operation_id(id) for id, member in state.members.items() if member.seat and member.seat.suspended
        ),
    )


def _build_committee(
    names: PeopleNames, name: str, committee: Committee, decisions: list[CommitteeDecision]
) -> CommitteeAnswer:
    return CommitteeAnswer(
        committee=name,
        remit=committee.remit,
        members=[names.person(member) for member in committee.members],
        since=committee.since,
        dissolved=False,
        decisions=decisions,
    )


def _group_decisions(service: CouncilSource, council: Council) -> dict[str, list[CommitteeDecision]]:
    """Map the name of each committee to its decisions that have taken effect or lapsed, the latest first."""
    decisions: dict[str, list[CommitteeDecision]] = {}
    for link in reversed(council.branch.links):
        for effect in link.effects:
            ballot = council.ballot_box.ballots.get(effect.get("ballot", b""))
            if ballot is not None and ballot.body.committee is not None:
                decision = _build_decision(service, council, ballot, link.number, effect)
                decisions.setdefault(ballot.body.committee, []).append(decision)
    return decisions


def _build_decision(
    service: CouncilSource, council: Council, ballot: Ballot, epoch: int, effect: EpochEntry
) -> CommitteeDecision:
    state: Literal["stands", "set aside", "lapsed"] = "stands" if ballot.id in council.head.resolved else "set aside"
    result = build_ballot_result(service, council, ballot)
    text = "" if result is None else f"{result.words.rstrip('.')} ({result.figures})."
    if effect["kind"] == "lapse":
        state = "lapsed"
        text = f"Without effect: {describe_failure(effect['why'])}."
    return CommitteeDecision(
        format_operation_id(ballot.id), find_ballot_title(service, council, ballot), epoch, state, text
    )
