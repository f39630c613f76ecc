"""List a council's decisions for the API, including ballots that ended without one, the newest first."""

from bisect import insort
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from heapq import merge
from typing import Final, NamedTuple

from folkmoot.engine.councils.history_index import fold_epochs, get_version
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import proposal_title, signed_at
from folkmoot.views.messages.effects import describe_effect, find_unendorsed_subject
from folkmoot.views.messages.federation.referrals import is_referred
from folkmoot.views.messages.motions.effect_wording import word_entry
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import find_epoch_effect
from folkmoot.views.queries.federation.deciding_delegates import name_deciding_federation
from folkmoot.views.queries.federation.departures import list_all_parents
from folkmoot.views.queries.federation.helper_ballots import is_losing_answer, names_helper_ballot
from folkmoot.views.queries.federation.outcomes_above import OutcomesAbove
from folkmoot.views.queries.federation.recorded_outcomes import read_answers
from folkmoot.views.queries.motions.assignments import build_assignment_answer
from folkmoot.views.queries.motions.ballot_decisions import (
    ENDORSEMENT_EFFECTS,
    build_ballot_decision,
    list_counted_ballots,
)
from folkmoot.views.queries.motions.decision_status import find_end_reason
from folkmoot.views.queries.motions.endorsed_decisions import add_endorsed_text
from folkmoot.views.queries.motions.rules_and_tasks import is_rule
from folkmoot.views.queries.outcomes.question_outcomes import QuestionOutcomes
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id

_MINOR_EFFECTS: Final = frozenset({"admit", "lapse"})
"""Kinds of changes that members decide by motions, but that are too minor to list as decisions."""


class _Candidate(NamedTuple):
    """A possible entry, which costs far less than building it. max_time: the latest time that it can have, in ms."""

    max_time: int
    build: Callable[[], DecidedAnswer | None]


class _Steps(NamedTuple):
    """Finds the decisions of `council` that were only steps towards an outcome, which has its own entry."""

    council: Council
    own: QuestionOutcomes
    outcomes: OutcomesAbove | None

    def has_ballot(self, ballot: Ballot) -> bool:
        if self.outcomes is not None and self.outcomes.is_step(ballot):
            return True
        if ballot.endorsing:
            return read_answers(self.council, ballot) in ("sent back", "superseded")
        settled = find_epoch_effect(self.council, ballot)
        return settled is not None and self._is_answered(settled[1], ballot.id)

    def has_entry(self, entry: EpochEntry) -> bool:
        if self.outcomes is not None and entry["kind"] == "instruct":
            return self.outcomes.is_settled(entry["ballot"])
        return self._is_answered(entry, entry.get("reason", b""))

    def _is_answered(self, entry: EpochEntry, id: bytes) -> bool:
        """Return whether the member councils have answered what a decision put to them, or got another wording."""
        if not is_referred(entry):
            return False
        outcome = self.own.find(get_version(entry) or id)
        return outcome.is_amended or outcome.stage in ("in force", "replaced", "refused")


def list_decisions(
    service: CouncilSource,
    council: Council,
    since: int = 0,
    most: int | None = None,
    *,
    above: bool = False,
    with_steps: bool = False,
    until: int | None = None,
    with_ballots: bool = True,
) -> list[DecidedAnswer]:
    """List a council's decisions, the newest first. A decision that cannot be read is left out.

    since: only decisions after this time (ms).
    most: the maximum number to return; None for all.
    above: whether to include the texts and votes of the councils above. Each then replaces the answers given to it,
        and the answer of the council's own member councils replaces its delegates' decision.
    with_steps: whether to keep those steps, and leave out the outcomes that do not come from a parent council.
    until: only decisions of the council itself up to this time (ms).
    with_ballots: whether to include the results of the council's own ballots.
    """
    names = PeopleNames(service, council)
    sources = list[Iterable[_Candidate]]()
    outcomes: OutcomesAbove | None = None
    if above and list_all_parents(council):
        with service.faults.isolate("features", "the results in the councils above"):
            outcomes = OutcomesAbove(service, council)
            sources.append(_list_results_above(outcomes, with_steps=with_steps))
    steps = _Steps(council, QuestionOutcomes(service, council), outcomes) if above and not with_steps else None
    results = _list_results(service, council, names, steps) if with_ballots else iter(())
    for own in (results, _list_assented(service, council, names, steps)):
        sources.append(one for one in own if until is None or one.max_time <= until)
    decisions = list[DecidedAnswer]()
    for latest, build in merge(*sources, key=lambda one: -one.max_time):
        # Those from the same moment are ordered by their ids, so all of them are built.
        is_full = most is not None and len(decisions) >= most and (most <= 0 or latest < decisions[most - 1].time)
        if is_full or (since and latest <= since):
            break
        with service.faults.isolate("features", "a decision"):
            if (decision := build()) is not None and (not since or decision.time > since):
                row = decision if steps is None else add_endorsed_text(service, council, names, decision)
                insort(decisions, row, key=lambda one: (-one.time, one.id))
    return decisions[:most]


def _list_results(
    service: CouncilSource, council: Council, names: PeopleNames, steps: _Steps | None
) -> Iterator[_Candidate]:
    """Yield the council's counted ballots, the newest first. steps: those to leave out."""

    def build(ballot: Ballot) -> DecidedAnswer | None:
        if steps is not None and is_losing_answer(service, council, ballot):
            return None
        is_step = steps is not None and steps.has_ballot(ballot)
        return None if is_step else build_ballot_decision(service, council, names, ballot)

    for time, id in reversed(list_counted_ballots(council)):
        yield _Candidate(time, partial(build, council.ballot_box.ballots[id]))


def _list_results_above(outcomes: OutcomesAbove, *, with_steps: bool) -> Iterator[_Candidate]:
    def build(id: bytes) -> DecidedAnswer | None:
        if not with_steps:
            return outcomes.find_listed(id)
        # Among the steps, a row with neither `by` nor `above` stands for the council's own decision.
        row = outcomes.find(id)
        return row if row is not None and (row.by or row.above) else None

    return (_Candidate(latest, partial(build, id)) for latest, id in outcomes.list_candidates())


def _list_assented(
    service: CouncilSource, council: Council, names: PeopleNames, steps: _Steps | None
) -> Iterator[_Candidate]:
    """Yield the decisions that members made by agreeing to motions, or that followed from member councils' answers."""

    def build(effect: EpochEntry, time: int, number: int) -> DecidedAnswer | None:
        is_step = steps is not None and steps.has_entry(effect)
        if is_step or (
            effect["kind"] == "instruct" and names_helper_ballot(service, effect["parent"], effect["ballot"])
        ):
            return None
        entry = effect.copy()
        entry.setdefault("reason", council.branch.links[number].operation)
        return _build_assented_decision(service, council, names, entry, time, number)

    for number, effects in reversed(_list_assented_effects(council)):
        time = signed_at(service, council, council.branch.links[number].operation)
        for effect in reversed(effects):
            yield _Candidate(time, partial(build, effect, time, number))


def _add_assented_effects(groups: list[tuple[int, list[EpochEntry]]], _: Council, link: BranchEpoch) -> None:
    """Add the number of an epoch with its decisions that were made without a vote, if it has any."""
    if effects := [effect for effect in link.effects if _is_decided_without_vote(effect)]:
        groups.append((link.number, effects))


_list_assented_effects = fold_epochs(list[tuple[int, list[EpochEntry]]], _add_assented_effects)


def _is_decided_without_vote(effect: EpochEntry) -> bool:
    """Return whether a change (`effect`) was decided without a ballot, and so needs its own entry among the decisions.

    That is so if members signed a motion for it (except for minor changes), or if it follows from the member councils'
    answers to a request to endorse a text. Other changes are listed with the ballots that decided them.
    """
    if effect["kind"] == "lead":
        return False  # It lists assents, but decides nothing.
    if effect["kind"] == "returned" and "why" in effect:
        return False  # No council answered. The entry of the decision itself says why it ended.
    by_motion = "assents" in effect and effect["kind"] not in _MINOR_EFFECTS
    return by_motion or (effect["kind"] in ENDORSEMENT_EFFECTS and "record" not in effect)


def _build_assented_decision(
    service: CouncilSource, council: Council, names: PeopleNames, effect: EpochEntry, time: int, epoch: int
) -> DecidedAnswer:
    discussion = council.discussion
    version = get_version(effect)
    proposal = discussion.proposals.get(discussion.proposal_of.get(version, b""))
    wording = word_entry(service, council, names, effect)
    return DecidedAnswer(
        sort="motion" if proposal is None else "proposal",
        id=format_operation_id(effect["reason"] if proposal is None else proposal.id),
        title=None if proposal is None else proposal_title(service, council, proposal, proposal.versions.get(version)),
        kind=str(effect["kind"]),
        words=describe_effect(service, council, names, effect),
        effect_title=None if wording is None else wording.title,
        effect_rows=[] if wording is None else wording.rows,
        time=time,
        epoch=epoch,
        agreed=len(effect["assents"]) if "assents" in effect else None,
        brief=None,
        ended=find_end_reason(council, names, epoch, effect),
        deed=None if proposal is None else build_assignment_answer(service, council, names, version),
        on=None if proposal is None else format_operation_id(version),
        rule=None if proposal is None else is_rule(council, proposal.id),
        waits=find_unendorsed_subject(council, effect) is not None,
        federation=name_deciding_federation(council, epoch),
    )
