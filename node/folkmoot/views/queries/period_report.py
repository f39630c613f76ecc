"""The query for the report on a period. The command, the page, the download and the check of a log all ask here."""

from collections.abc import Iterator
from typing import NamedTuple

from msgspec.structs import replace

from folkmoot.engine.councils.relayed_words import is_relay
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.ballot_question import get_rule
from folkmoot.formats.parsing.pledges import read_pledge_question
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.federation.binding_decisions import get_late_end
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import find_epoch_effect
from folkmoot.views.queries.federation.councils_above import find_item_above, has_logs_above, list_tiers_above
from folkmoot.views.queries.federation.departures import list_all_parents
from folkmoot.views.queries.federation.federation_questions import FederationQuestion, list_federation_questions
from folkmoot.views.queries.federation.head_counts import build_head_counts
from folkmoot.views.queries.federation.own_part import build_own_part, list_delegate_steps
from folkmoot.views.queries.federation.passed_questions import find_passed_question
from folkmoot.views.queries.federation.post_holders import build_post_result, list_posts
from folkmoot.views.queries.federation.result_reports import MAX_RESULTS
from folkmoot.views.queries.federation.seat_changes import list_seat_changes
from folkmoot.views.queries.federation.wordings import list_ballot_wording, read_version_text
from folkmoot.views.queries.motions.ballot_decisions import ENDORSEMENT_EFFECTS
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.queries.outcomes.late_ends import find_late_end
from folkmoot.views.queries.tellers.seals import compute_ballot_seal, compute_council_seal
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.views.schemas.period_report import PeriodReport, ReportEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.counting.elections import BudgetElection
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class _Source(NamedTuple):
    """Where a decision is recorded. `council` is None if no log here has it."""

    council: Council | None
    ballot: Ballot | None = None
    question: FederationQuestion | None = None


def build_period_report(service: CouncilSource, home: Council, start: int = 0, end: int | None = None) -> PeriodReport:
    """Return what was decided from `start` until just before `end` (ms). A decision is dated by its outcome."""
    faults = service.faults.counts.total()
    builder = ReportBuilder(service, home)
    rows = builder.list_rows(start, end)
    entries = service.faults.build_each("features", "an entry of a report", rows, builder.build)
    return PeriodReport(
        council_name=collapse_spaces(home.charter.name),
        time=service.clock(),
        entries=entries,
        max_reported=None if has_logs_above(service, home) else MAX_RESULTS,
        unreadable=service.faults.counts.total() - faults,
        posts=list_posts(service, home, end),
    )


class ReportBuilder:
    """Lists the decisions, and adds what the members of `home` may read about each. Do not keep it over changes."""

    def __init__(self, service: CouncilSource, home: Council) -> None:
        self._service = service
        self._home = home
        self._parents = [service.councils[id] for id in sorted(list_all_parents(home)) if id in service.councils]
        # A former parent can still be above a present one.
        present = {one: child for one, child in reversed(list_tiers_above(service, home)) if one is not home}
        self._above = dict.fromkeys(self._parents, home) | present
        self._questions = dict[bytes, dict[bytes, FederationQuestion]]()
        self._endorsements = dict[tuple[bytes, bytes], list[Ballot]]()
        for council in (home, *self._above):
            for ballot in council.ballot_box.ballots.values():
                if proposal := council.discussion.proposal_of.get(ballot.body.endorses or b""):
                    self._endorsements.setdefault((council.id, proposal), []).append(ballot)

    def list_rows(self, start: int = 0, end: int | None = None) -> list[DecidedAnswer]:
        """List the decisions from `start` until just before `end` (ms), the oldest first."""
        since = max(start - 1, 0)
        # The `until` of `list_decisions` would not apply to the councils above.
        rows = [*list_decisions(self._service, self._home, since, above=True), *self._list_agreed_above(since)]
        listed = {row.id for row in rows}
        further = (row for row in list_seat_changes(self._service, self._home, since) if row.id not in listed)
        # Several ways can lead to one council above.
        rows += {(row.id, row.epoch, row.words): row for row in further}.values()
        return sorted((row for row in rows if end is None or row.time < end), key=lambda row: (row.time, row.id))

    def _list_agreed_above(self, since: int) -> Iterator[DecidedAnswer]:
        """Yield what the delegates in councils above decided alone and without a vote, after `since` (ms)."""
        for above in self._above:
            for row in list_decisions(self._service, above, since, with_ballots=False):
                question = None if row.agreed is None else self._find_source(row, above).question
                if question is not None and question.is_decided_alone:
                    name = collapse_spaces(above.charter.name)
                    yield replace(row, council=format_operation_id(above.id), council_name=name, deed=None)

    def find_ballot(self, row: DecidedAnswer) -> Ballot | None:
        """Return the ballot that gave a row its outcome. None if there was none, or if its log is not here."""
        council = self._find_council(row)
        return None if council is None else self._find_ballot_in(council, row)

    def build(self, row: DecidedAnswer) -> ReportEntry:
        """Return the entry for one of the rows."""
        service = self._service
        home = self._home
        council, ballot, question = self._find_source(row, self._find_council(row))
        entry = ReportEntry(row, late_end=get_late_end(row))
        if row.is_from_above and row.sort == "ballot":
            earlier = question.vote if question is not None and question.vote is not ballot else None
            entry = replace(entry, ours=[build_own_part(service, home, parse_operation_id(row.id), ballot, row.time)])
            if row.our_share is not None and row.our_share.of_councils:
                # Its delegates' own answers only stood in for communes that sent none.
                entry = replace(entry, ours=[replace(entry.ours[0], answers=[], measure=None, options=[])])
            if earlier is not None:
                part = build_own_part(service, home, earlier.id, earlier, row.time)
                entry = replace(entry, ours=[replace(part, is_earlier=True), *entry.ours])
        if council is None or not self._may_read(council, ballot):
            return replace(entry, wording=[self._find_passed_text(row)])
        if question is not None and question.proposal and row.kind in ENDORSEMENT_EFFECTS and council is home:
            proposal = council.discussion.proposals[question.proposal]
            title = proposal_title(service, council, proposal, proposal.versions.get(question.id))
            entry = replace(entry, decision=replace(row, title=title))
        steps = list_delegate_steps(service, council, None if council is home else home, question, ballot)
        entry = replace(entry, delegates=steps, seal=compute_council_seal(council))
        if ballot is not None:
            return _add_ballot(service, council, ballot, entry)
        version = parse_operation_id(row.on) if row.on else question and question.id
        is_text = version is not None and version in council.discussion.proposal_of
        return replace(entry, wording=[read_version_text(service, council, version)]) if version and is_text else entry

    def _find_council(self, row: DecidedAnswer) -> Council | None:
        if not row.is_from_above:
            return self._home
        id = parse_operation_id(row.id)
        named = self._service.councils.get(parse_operation_id(row.council)) if row.council else None
        # The row of a relayed text names the council that decided it, but has the id of the parent's ballot.
        return next((one for one in (*self._parents, named) if one is not None and id in one), None)

    def _find_source(self, row: DecidedAnswer, council: Council | None) -> _Source:
        if council is None:
            return _Source(None)
        if (ballot := self._find_ballot_in(council, row)) is not None:
            return _Source(council, ballot, self._find_question(council, ballot.id))
        id: bytes = parse_operation_id(row.id)
        if row.sort == "proposal":
            id = parse_operation_id(row.on) if row.on else b""
        return _Source(council, None, self._find_question(council, id))

    def _find_ballot_in(self, council: Council, row: DecidedAnswer) -> Ballot | None:
        return council.ballot_box.ballots.get(parse_operation_id(row.id)) or self._find_endorsement(council, row)

    def _find_question(self, council: Council, id: bytes) -> FederationQuestion | None:
        """Return the question of a version, motion or ballot. The first call for a council reads its whole history."""
        if council.id not in self._questions:
            self._questions[council.id] = {
                key: one
                for one in reversed(self._list_questions(council))
                for key in (one.id, *one.motions, *(ballot.id for ballot in one.ballots))
            }
        return self._questions[council.id].get(id)

    def _list_questions(self, council: Council) -> list[FederationQuestion]:
        if council is self._home:
            has_seats = any(member.seat is not None for member in council.branch.people.values())
            return list_federation_questions(self._service, council, None) if has_seats else []
        child = self._above.get(council)
        return [] if child is None else list_federation_questions(self._service, council, child)

    def _find_endorsement(self, council: Council, row: DecidedAnswer) -> Ballot | None:
        """Return the ballot in which the communes answered, for a federation's row that has the id of a proposal."""
        if row.kind not in ENDORSEMENT_EFFECTS or row.sort != "proposal":
            return None
        for ballot in reversed(self._endorsements.get((council.id, parse_operation_id(row.id)), ())):
            settled = find_epoch_effect(council, ballot)
            if settled is not None and row.epoch is not None and settled[0] <= row.epoch:
                return ballot
        return None

    def _may_read(self, council: Council, ballot: Ballot | None) -> bool:
        home = self._home
        if council is home or ballot is None or any(member.person == home.id for member in ballot.roll.values()):
            return True
        return find_item_above(self._service, home, ballot.id) is not None

    def _find_passed_text(self, row: DecidedAnswer) -> str | None:
        passed = find_passed_question(self._service, self._home, parse_operation_id(row.id))
        return None if passed is None or passed.words is None else passed.words.text


def _add_ballot(service: CouncilSource, council: Council, ballot: Ballot, entry: ReportEntry) -> ReportEntry:
    question = build_shown_question(PeopleNames(service, council), ballot)
    entry = replace(
        entry,
        wording=list_ballot_wording(service, council, ballot),
        options=[] if read_pledge_question(question) else list(question.options),
        heads=build_head_counts(service, council, ballot),
        counted_in=collapse_spaces(council.charter.name) if is_relay(ballot) else None,
        ballot=format_operation_id(ballot.id),
        asked=council.time_of(ballot.id),
        seal=compute_ballot_seal(council, ballot),
        late_end=entry.late_end or find_late_end(ballot),
        post_result=build_post_result(service, council, ballot),
    )
    if get_rule(question).takes is not BudgetElection:
        return entry
    budget = question.settings["budget"]
    costs = dict(zip(question.options, question.settings["costs"], strict=True))
    result = entry.decision.brief
    left = budget - sum(costs[name] for name in result.elected) if result and result.is_decision else None
    return replace(entry, costs=list(costs.values()), budget=budget, left=left)
