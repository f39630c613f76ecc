"""A plan as one council sees it. Every tier reads only its own log and those of its direct parents."""

from collections.abc import Container, Iterable, Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Final, NamedTuple

from folkmoot.engine.councils.representation import find_acting_person
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.plan.postings_queries import PlanThread, PlanWords, index_plans, list_last_figures, load_words
from folkmoot.features.plan.proposals_queries import list_plan_texts
from folkmoot.features.plan.schemas import CommonPlanAnswer, PlanParent, PlanReply, PlanStep, PlanText, PlanTotals
from folkmoot.support.calendar_time import LAST_CALENDAR_TIME
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.postings import Posting
from folkmoot_protocol.council.operations.plans import LAST_ROUND, MAX_PEOPLE, MAX_TOTAL, PlanOpen, PlanPass, PlanState
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id

_PRECEDENCE: Final[tuple[PlanState, ...]] = ("in force", "waiting", "withdrawn", "proposed", "rejected", "open")


class Progress(NamedTuple):
    """How far a plan is in the council that started it."""

    round: int
    until: int
    state: PlanState
    totals: PlanTotals


@dataclass
class LoggedPlan:
    """A plan according to one log. source: its opening, or the pass that counts."""

    service: CouncilSource
    council: Council
    thread: PlanThread
    source: Posting[PlanOpen] | Posting[PlanPass]
    words: PlanWords

    @cached_property
    def answers(self) -> dict[Membership, PlanReply]:
        """The answer that counts for each current member who gave one."""
        members = sorted(self.thread.answers.keys() & self.council.head.members.keys())
        return {who: reply for who in members if (reply := self._find_reply(who, self.council.head.seats))}

    @cached_property
    def _names(self) -> PeopleNames:
        return PeopleNames(self.service, self.council)

    def _find_reply(self, member: Membership, seats: Container[bytes]) -> PlanReply | None:
        last = list_last_figures(self.council, self.thread, member, len(self.words.items))
        if not last:
            return None
        body = last[0].body
        return PlanReply(
            by=self._names.person(member),
            totals=PlanTotals(figures=body.figures, people=body.people if member in seats else 1),
            round=body.round,
            time=min(body.at, LAST_CALENDAR_TIME),
            crossed=any(one.body.figures != body.figures for one in last),
        )

    def list_former_answers(self) -> list[PlanReply]:
        """List the last answers of those who are no longer members, the latest departure first."""
        former = self.thread.answers.keys() - self.council.head.members.keys()
        replies = []
        for number in range(self.council.head.number, -1, -1):
            if not former:
                break
            link = self.council.branch.links[number]
            found = sorted(who for who in former if who in link.members)
            replies += [reply for who in found if (reply := self._find_reply(who, link.seats))]
            former.difference_update(found)
        return replies

    @cached_property
    def totals(self) -> PlanTotals:
        """The sum of the answers."""
        return self.add_up(self.answers.values())

    def add_up(self, replies: Iterable[PlanReply]) -> PlanTotals:
        """Return the sum of some answers. It stops at the limit, so that a liar cannot make it too large to send."""
        parts = [one.totals for one in replies]

        def add(item: int, side: int) -> int:
            return min(MAX_TOTAL, sum(part.figures[item][side] for part in parts))

        figures = [(add(item, 0), add(item, 1)) for item in range(len(self.words.items))]
        return PlanTotals(figures=figures, people=min(MAX_PEOPLE, sum(part.people for part in parts)))

    @cached_property
    def texts(self) -> list[PlanText]:
        """The proposals made from it, if it was started here."""
        texts = list_plan_texts(self.service, self.council, self.thread, self.words, self.totals)
        return list(texts) if self.thread.opening else []

    @cached_property
    def progress(self) -> Progress:
        """Its progress, which outside the council that started it is only a report."""
        body = self.source.body
        thread = self.thread
        if isinstance(body, PlanPass):
            totals = PlanTotals(figures=body.figures, people=body.people)
            return Progress(body.round, min(body.until, LAST_CALENDAR_TIME), body.state, totals)
        states = {"withdrawn" if thread.is_withdrawn else "open", *(text.state for text in self.texts)}
        state = next(one for one in _PRECEDENCE if one in states)
        return Progress(thread.round, min(thread.until, LAST_CALENDAR_TIME), state, self.totals)


@dataclass
class Plan:
    """A plan for the members of `council`.

    own: what their log has of it; None until it is passed down.
    above: what their parents' logs have of it, by their seat there.
    """

    council: Council
    own: LoggedPlan | None
    above: dict[Membership, LoggedPlan]

    @property
    def nearest(self) -> LoggedPlan:
        """The record whose id the members use."""
        return self.own or self.highest

    @property
    def highest(self) -> LoggedPlan:
        """The record that is closest to the plan's start, and whose progress is therefore believed."""
        records = [*self.above.values(), *filter(None, [self.own])]
        return min(records, key=lambda one: one.thread.opening is None)

    @property
    def id(self) -> str:
        return format_operation_id(self.nearest.thread.id)

    @property
    def is_open(self) -> bool:
        """Whether figures can still be changed."""
        return self.highest.progress.state in ("open", "proposed", "rejected")

    @cached_property
    def missing(self) -> frozenset[Membership]:
        """The members and seats that have not answered in this round."""
        answers = self.own.answers if self.own else {}
        answered = {who for who, one in answers.items() if one.round >= self.highest.progress.round}
        return frozenset(self.council.head.members.keys() - answered)

    def list_delegates(self, seat: Membership) -> frozenset[Membership]:
        """Return the members of this council who can sign for one of its seats."""
        now = self.highest.service.clock()
        person = find_acting_person(self.above[seat].council, seat, now)
        members = self.council.head.members
        return frozenset(who for who in members if person and find_acting_person(self.council, who, now) == person)

    def list_unsent(self) -> Iterator[Membership]:
        """Yield the seats whose parent lacks this council's present totals."""
        for seat, parent in self.above.items():
            if self.own and self.is_open:
                sent = parent.answers.get(seat)
                is_newer = any(one.round > (sent.round if sent else 0) for one in self.own.answers.values())
                is_behind = sent is None or sent.round < parent.progress.round
                if (is_newer and is_behind) or (sent is not None and sent.totals != self.own.totals):
                    yield seat

    @cached_property
    def allowed(self) -> dict[PlanStep, frozenset[Membership]]:
        """Each step that is possible now -> who can take it. Pages, the inbox and programs all ask this."""
        own = self.own
        progress = self.highest.progress
        members = frozenset(self.council.head.members)
        if own is None:
            return {"pass": members} if self.is_open else {}
        steps = dict[PlanStep, frozenset[Membership]]()
        delegates = frozenset(who for seat in self.above for who in self.list_delegates(seat))
        if self.council.head.seats and own.progress != progress:  # The tier below cannot read the one above.
            steps["pass"] = delegates
        if self.is_open:
            steps["answer"] = members.difference(self.council.head.seats)
            steps["send"] = frozenset(who for seat in self.list_unsent() for who in self.list_delegates(seat))
        if self.is_open and own.thread.opening:
            steps["withdraw"] = members & {own.source.author}
            if progress.round < LAST_ROUND and (self.missing or any(a > b for a, b in own.totals.figures)):
                steps["again"] = steps["withdraw"]
            if own.answers:
                steps["propose"] = members
        return steps


def _load_record(service: CouncilSource, council: Council, thread: PlanThread) -> LoggedPlan | None:
    """Read a thread. Of its passes, the last one by a present delegate counts, or else the last one."""
    delegates = {mandate.delegates[0][0] for mandate in council.head.mandates.values()}
    now = service.clock()
    passes = sorted(thread.passes, key=lambda one: find_acting_person(council, one.author, now) in delegates)
    sources: list[Posting[PlanOpen] | Posting[PlanPass]] = [thread.opening] if thread.opening else [*reversed(passes)]
    for source in sources:
        if words := load_words(service, council, source):
            return LoggedPlan(service, council, thread, source, words)
    return None


def _map_parents(service: CouncilSource, council: Council) -> dict[Membership, Council]:
    parents = (service.councils[id] for id in sorted(council.head.parents & service.councils.keys()))
    return {Membership(seat): parent for parent in parents if (seat := find_seat(parent, council.id))}


def list_threads(service: CouncilSource, council: Council) -> list[tuple[Council, PlanThread]]:
    """List the threads in the logs of a council's parents, and then in its own."""
    logs = [*_map_parents(service, council).values(), council]
    return [(log, thread) for log in logs for thread in index_plans(log).by_key.values()]


def _join_records(service: CouncilSource, council: Council, record: LoggedPlan) -> Plan:
    root = record.thread.root

    def find(log: Council) -> LoggedPlan | None:
        threads = index_plans(log).by_key
        thread = threads.get(root) or threads.get(record.words.build_origin(root))
        found = record if thread is record.thread else thread and _load_record(service, log, thread)
        return found if found and found.words == record.words else None

    own = find(council)
    parents = {} if own and own.thread.opening else _map_parents(service, council)
    return Plan(council, own, {seat: found for seat, log in parents.items() if (found := find(log))})


def _iterate_plans(
    service: CouncilSource, council: Council, threads: list[tuple[Council, PlanThread]]
) -> Iterator[Plan]:
    parents = _map_parents(service, council).values()
    for log, thread in threads:
        if record := _load_record(service, log, thread):
            plan = _join_records(service, council, record)
            # If the original is in a parent's log and differs, it was erased or the pass is forged.
            if plan.above or not any(thread.root in index_plans(one).by_key for one in parents):
                yield plan


def list_plans(service: CouncilSource, council: Council, since: int = 0) -> list[Plan]:
    """List the plans that asked for answers until `since` (ms) or later, the latest first."""
    threads = [(log, thread) for log, thread in list_threads(service, council) if thread.until >= since]
    plans = {plan.id: plan for plan in _iterate_plans(service, council, threads)}
    return sorted(plans.values(), key=lambda plan: (-plan.highest.thread.until, plan.id))


def get_plan(service: CouncilSource, council: Council, id: str) -> Plan:
    """Return a plan by its id here, in a parent, or in the council that started it.
    Raise `Refused` if there is none.
    """
    operation = parse_operation_id(id)
    threads = list_threads(service, council)
    named = [(log, one) for log, one in threads if index_plans(log).by_id.get(operation) is one]
    found = _iterate_plans(service, council, named or [(log, one) for log, one in threads if one.root == id])
    plans = list({plan.id: plan for plan in found}.values())
    plans = [plan for plan in plans if plan.above] or plans
    if len(plans) != 1:
        raise Refused("unknown-operation", "That is not the id of a plan in this council, or the plan was deleted.")
    return plans[0]


def _build_parent(own: LoggedPlan | None, parent: LoggedPlan, seat: Membership, names: PeopleNames) -> PlanParent:
    """Describe what our delegate sent, and what has happened since that explains a difference from our totals."""
    sent = parent.answers.get(seat)
    departed = list[PlanReply]()
    has_later_answer = False
    if own and sent and sent.totals != own.totals:
        present = list(own.answers.values())
        former = own.list_former_answers()
        has_later_answer = any(one.time > sent.time for one in [*present, *former])
        groups = (former[:count] for count in range(1, len(former) + 1))
        departed = next((group for group in groups if own.add_up([*present, *group]) == sent.totals), [])
    return PlanParent(
        council=format_operation_id(parent.council.id),
        name=names.council(parent.council.id),
        sent=sent,
        outdated=has_later_answer or bool(departed),
        departed=[one.by for one in departed],
    )


def build_plan_answer(plan: Plan) -> CommonPlanAnswer:
    """Describe a plan for the API and the pages."""
    own = plan.own
    top = plan.highest
    names = PeopleNames(top.service, plan.council)
    items = top.words.items
    return CommonPlanAnswer(
        plan=plan.id,
        title=top.words.title,
        items=items,
        by=names.person(own.source.author) if own else None,
        round=top.progress.round,
        until=top.progress.until,
        state=top.progress.state,
        totals=own.totals if own else PlanTotals(figures=[(0, 0)] * len(items), people=0),
        answers=sorted(own.answers.values(), key=lambda one: one.by.name.casefold()) if own else [],
        missing=sorted(map(names.person, sorted(plan.missing)), key=lambda one: one.name.casefold()),
        overall=None if own and own.thread.opening else top.progress.totals,
        reported=None if top.thread.opening else min(top.source.time, LAST_CALENDAR_TIME),
        parents=[_build_parent(own, one, seat, names) for seat, one in plan.above.items()],
        texts=own.texts if own else [],
    )
