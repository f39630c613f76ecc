"""The status of proposals: who agrees to the text, how many have to, and whether there is a vote about it."""

from bisect import bisect_left, insort
from collections import defaultdict
from collections.abc import Iterable, Mapping
from functools import cached_property
from typing import NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.calendar_time import LAST_CALENDAR_TIME
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.messages.discussion.current_text import list_latest_versions
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing, is_cancelled, list_running
from folkmoot.views.queries.ballots.ballot_texts import compare_adopted_text, list_ballot_versions
from folkmoot.views.queries.ballots.handovers import find_deciding_committee
from folkmoot.views.queries.discussion.alternatives import ProposalVersions, Wording, arrange_versions
from folkmoot.views.queries.discussion.amendments import Amendments, AmendmentTracer, Carried
from folkmoot.views.queries.discussion.drafts import is_draft
from folkmoot.views.queries.discussion.repeated_comments import map_repeated_comments
from folkmoot.views.queries.federation.deciding_delegates import name_deciding_federation
from folkmoot.views.queries.outcomes.setbacks import find_text_setback
from folkmoot.views.schemas import StandingAnswer
from folkmoot.views.schemas.outcomes import Setback
from folkmoot.views.schemas.proposals import Reservation
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.council.epoch.door import add_door_to_count
from folkmoot_protocol.council.epoch.motions import MotionCount, count_assents
from folkmoot_protocol.council.epoch.record import GoverningOperation, Motion
from folkmoot_protocol.council.epoch.reserved_subjects import is_text_reserved, list_holding_calls
from folkmoot_protocol.council.operations.kinds import Adopt, Move
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class VersionBallot(NamedTuple):
    """A running ballot about a proposal, with the id of the version that it names, if it names one."""

    ballot: Ballot
    version: bytes | None


def group_adoption_motions(council: Council) -> Mapping[bytes, list[GoverningOperation]]:
    """Map proposals to the motions to adopt one of their versions, in the order of the authors' clocks."""
    groups = defaultdict[bytes, list[GoverningOperation]](list)
    for fact in council.motions.values():
        if isinstance(fact.body, Move) and isinstance(fact.body.effect, Adopt):
            insort(groups[fact.body.effect.proposal], fact, key=lambda fact: (fact.time, fact.id))
    return groups


def get_adoption(fact: GoverningOperation) -> Adopt:
    """Return the `Adopt` effect of a motion, which names the proposal and the version to adopt.

    fact: the motion, which must be one to adopt a text.
    """
    assert isinstance(fact.body, Move)
    assert isinstance(fact.body.effect, Adopt)
    return fact.body.effect


def find_proposed_matter(council: Council, proposal: Proposal, version: bytes) -> str:
    """Return the subject (matter), such as `transport`, under which a proposal's version is or would be adopted.

    Empty if it has none. This reads all open motions, so use `map_proposed_matters` for several versions.
    """
    return map_proposed_matters(council, proposal)[version]


def map_proposed_matters(council: Council, proposal: Proposal) -> dict[bytes, str]:
    """Map each version of a proposal to the subject (matter) under which it is or would be adopted; empty for none.

    A text with a subject binds only the member councils that delegated that subject, and one without binds all of them.
    Correcting a word must not change who is bound. So a version that no one has moved to adopt inherits the subject of
    the adopted version, or else that of the nearest one on which it is based, or else that of the latest earlier one.
    """
    versions = proposal.versions
    adopted = council.adopted(proposal.id)
    motions = [
        motion
        for motion in council.pending().motions.values()
        if isinstance(motion.effect, Adopt)
        and motion.effect.proposal == proposal.id
        and motion.effect.version in versions
    ]
    by_version = dict[bytes, str]()
    by_depth = dict[int, str]()
    is_disputed = len({motion.get_effect(Adopt).matter for motion in motions}) > 1

    def get_rank(motion: Motion) -> tuple[bool, bool, int, bytes]:
        assert isinstance(motion.effect, Adopt)
        is_withdrawn = is_disputed and not council.count(motion).yes
        return (
            council.membership_of(motion.id) != versions[motion.effect.version].author,
            is_withdrawn,
            motion.time,
            motion.id,
        )

    # The first motion counts. The author's comes first, since any other member could backdate theirs.
    # She corrects a wrong subject by withdrawing her motion, and making another.
    for motion in sorted(motions, key=get_rank):
        assert isinstance(motion.effect, Adopt)
        by_version.setdefault(motion.effect.version, motion.effect.matter)
        by_depth.setdefault(versions[motion.effect.version].depth, motion.effect.matter)
    if adopted is not None:
        return dict.fromkeys(versions, adopted.matter) | by_version | {adopted.version: adopted.matter}
    for version in proposal.ordered() if by_version else ():
        if version.replaces in by_version:
            by_version.setdefault(version.id, by_version[version.replaces])
    depths = sorted(by_depth)
    inherited = ["", *(by_depth[depth] for depth in depths)]
    return {id: inherited[bisect_left(depths, version.depth)] for id, version in versions.items()} | by_version


def list_comment_ids(council: Council, roots: Iterable[bytes]) -> list[bytes]:
    """Return the ids of the comments on the operations `roots`, such as proposals, and of all nested replies."""
    ids = list[bytes]()
    stack = list(roots)
    while stack:
        replies = council.discussion.thread.get(stack.pop(), ())
        ids += replies
        stack += replies
    return ids


def count_comments(service: CouncilSource, council: Council, roots: Iterable[bytes]) -> int:
    """Count the comments of `list_comment_ids`. One that was signed again counts once."""
    ids = list_comment_ids(council, roots)
    return len(ids) - len(map_repeated_comments(service, council, ids))


class ProposalStatuses:
    """Computes how close each of a council's proposals is to adoption: who agrees, how many must, and any open ballot.

    Create one for each API answer, so that shared values are read only once.
    """

    def __init__(self, service: CouncilSource, council: Council, names: PeopleNames) -> None:
        self._service = service
        self._council = council
        self.names = names
        self.ballots = _map_open_ballots(service, council)
        """Proposal id -> the running ballots about it."""
        self._texts: dict[bytes, str] = {id: format_operation_id(id) for id in council.head.members}
        self._arranged: dict[bytes, ProposalVersions] = {}
        self._traced: dict[bytes, Amendments] = {}

    @cached_property
    def adoptions(self) -> Mapping[bytes, list[GoverningOperation]]:
        """Proposal id -> the motions to adopt it."""
        return group_adoption_motions(self._council)

    @cached_property
    def _open_motions(self) -> Mapping[bytes, list[Motion]]:
        motions = defaultdict[bytes, list[Motion]](list)
        pending = self._council.pending().motions
        for motion in sorted(pending.values(), key=lambda motion: (motion.time, motion.id)):
            if isinstance(motion.effect, Adopt):
                motions[motion.effect.proposal].append(motion)
        return motions

    @cached_property
    def agendas(self) -> Mapping[bytes, list[tuple[Assembly, bytes]]]:
        """Proposal id -> the confirmed assemblies that have yet to decide on it, each with the announced version."""
        council = self._council
        now = self._service.earliest_clock()
        decided = {item[:2] for item in council.head.items}
        agendas = defaultdict[bytes, list[tuple[Assembly, bytes]]](list)
        for assembly in council.assemblies.values():
            if assembly.confirmed and now < assembly.ends and not is_cancelled(assembly):
                for position, item in enumerate(assembly.agenda):
                    if (
                        item.version
                        and (assembly.id, position) not in decided
                        and not _has_result(council, assembly, position)
                    ):
                        agendas[council.discussion.proposal_of[item.version]].append((assembly, item.version))
        return agendas

    def arrange(self, proposal: Proposal) -> ProposalVersions:
        """Return the text of a proposal and the versions beside it, each with its supporters."""
        if proposal.id not in self._arranged:
            adopted = self._council.head.adopted.get(proposal.id)
            named = {
                id for one, id in self.ballots.get(proposal.id, ()) if id and not _is_overtaken(self._council, one)
            }
            named |= {version for _, version in self.agendas.get(proposal.id, ())}
            named |= set() if adopted is None else {adopted.version}
            motions = self._open_motions.get(proposal.id, ())
            is_any_named = any(isinstance(one.effect, Adopt) and one.effect.matter for one in motions)
            has_matters = (self._council.head.seats or is_any_named) and len(proposal.versions) > 1
            matters = map_proposed_matters(self._council, proposal) if has_matters else {}
            self._arranged[proposal.id] = arrange_versions(
                self._service, self._council, proposal, motions, named, matters
            )
        return self._arranged[proposal.id]

    def list_open(self, proposal: Proposal) -> list[Wording]:
        """List the wordings to which members can agree: the text, then the alternatives, then the earlier texts."""
        if self._council.withdrawn(proposal.id) or is_reserved(self._council, proposal.id):
            return []
        versions = self.arrange(proposal)
        text = [versions.text] if versions.current.why == "proposed" else []
        return [*text, *self.list_open_alternatives(proposal), *versions.earlier]

    def list_open_alternatives(self, proposal: Proposal) -> list[Wording]:
        """List the alternatives to which members can agree, the best supported first."""
        council = self._council
        adopted = self._council.head.adopted.get(proposal.id)
        if council.withdrawn(proposal.id) or is_reserved(council, proposal.id):
            return []
        return [one for one in self.arrange(proposal).alternatives if adopted is None or adopted.version not in one.ids]

    def _trace(self, proposal: Proposal) -> Amendments:
        if len(proposal.versions) < 3 or proposal.id not in self._council.head.adopted:
            return Amendments()
        if proposal.id not in self._traced:
            motions = {fact.id: get_adoption(fact) for fact in self.adoptions.get(proposal.id, ())}
            tracer = AmendmentTracer(self._service, self._council, proposal, motions)
            alternatives = self.list_open_alternatives(proposal)
            head = self._council.head
            if head.seats:  # Under another subject, the same words bind other councils.
                matters = map_proposed_matters(self._council, proposal)
                matter = head.adopted[proposal.id].matter
                alternatives = [one for one in alternatives if matters[one.version.id] == matter]
            self._traced[proposal.id] = tracer.trace(alternatives)
        return self._traced[proposal.id]

    def list_carried(self, proposal: Proposal) -> list[Carried]:
        """List the amendments that were open when another was decided, unless a vote has rejected them."""
        carried = self._trace(proposal).carried
        if not carried or is_reserved(self._council, proposal.id):
            return []
        remaining: list[Carried] = []
        for amendment in carried:
            setback = find_text_setback(self._service, self._council, amendment.ids, ())
            if amendment.wording or setback is None or not setback.is_rejection:
                remaining.append(amendment)
        return remaining

    def find_carried(self, proposal: Proposal, version: bytes) -> Carried | None:
        """Return the surviving amendment for which a version stood, or whose merge it equals."""
        origin = self._trace(proposal).origins.get(version)
        return next((one for one in self.list_carried(proposal) if version in one.ids or one.origin == origin), None)

    def find_origin(self, proposal: Proposal, version: Version) -> Version:
        """Return the amendment whose merge a version equals exactly, or else the version itself."""
        return self._trace(proposal).origins.get(version.id, version)

    def list_endangered_ballots(self, proposal: Proposal, wording: Wording | None) -> list[Ballot]:
        """List the running ballots on other versions that could no longer take effect once `wording` is decided."""
        return [
            ballot
            for ballot, version in self.ballots.get(proposal.id, ())
            if ballot.adopts and not (wording and version in wording.ids) and not _is_overtaken(self._council, ballot)
        ]

    def find_asked(self, proposal: Proposal) -> Wording:
        """Return the wording about which members are asked first.

        It is the text, unless that is decided or erased and an alternative is open.
        """
        return next(iter(self.list_open(proposal)), self.arrange(proposal).text)

    def find_ballot(self, proposal: Proposal, wording: Wording) -> Ballot | None:
        """Return the running ballot about a wording of a proposal, the one that ends first if there are several."""
        ballots = [ballot for ballot, version in self.ballots.get(proposal.id, ()) if version in (None, *wording.ids)]
        return next(iter(ballots), None)

    def list_votes(self, proposal: Proposal) -> list[VersionBallot]:
        """List the running ballots on any version of a proposal, except endorsements and those on the adopted text."""
        return [
            one
            for one in self.ballots.get(proposal.id, ())
            if not one.ballot.endorsing and compare_adopted_text(self._service, self._council, one.ballot) != "same"
        ]

    def get_needed(self, wording: Wording) -> int:
        """Return how many members have to agree to a wording."""
        return self.needed if wording.best is None else wording.best.needed

    def list_active(self) -> set[bytes]:
        """Return the ids of the proposals for which a motion to adopt them or a ballot is open."""
        return self._open_motions.keys() | self.ballots.keys()

    def format_members(self, members: Iterable[bytes]) -> list[str]:
        """Return the ids of current members as sorted text."""
        return sorted(map(self._texts.__getitem__, members))

    def build_standing(self, proposal: Proposal, wording: Wording | None = None) -> StandingAnswer:
        """Build the API's answer about how close the text of a proposal, or another wording, is to adoption."""
        council = self._council
        head = self._council.head
        motions = self.adoptions.get(proposal.id, [])
        versions = self.arrange(proposal)
        text = wording or versions.text
        best = text.best
        ballot = self.find_ballot(proposal, text)
        earlier = versions.earlier if text is versions.text else ()
        adopted = head.adopted.get(proposal.id)
        assents = None if adopted is None else self.find_adopting_assents(proposal, adopted.version)
        vote = None if ballot is None else find_standing(self._service, council, ballot)
        setback = self.find_setback(proposal, text)
        return StandingAnswer(
            agree=self.format_members(() if best is None else best.yes),
            agreed=self.format_members({member for one in earlier for member in one.yes} - text.yes),
            needed=self.get_needed(text),
            lacking_classes=list((best or self._empty_count).lacking_classes),
            idle=best is not None and best.idle,
            voted=setback.ballot if setback and setback.is_rejection else None,
            setback=setback,
            people=len(head.members),
            smallest=council.charter.size.min,
            forming=head.forming,
            met=best is not None and best.met,
            lapsed=setback is not None and setback.kind == "expired",
            texts=[self.names.person(version.author) for version in list_latest_versions(council, proposal)],
            comments=count_comments(self._service, council, [*proposal.versions, *(fact.id for fact in motions)]),
            ballot=None if ballot is None else format_operation_id(ballot.id),
            until=None if vote is None else vote.end,
            all_answered=vote is not None and vote.all_answered,
            settled=self._get_settled_time(proposal),
            decided=None if assents is None else len(assents),
            final=council.adopted(proposal.id) != adopted,
            assembly=self._find_reservation(proposal.id),
            draft=is_draft(council, proposal.id),
            committee=self._find_committee(proposal),
            federation=name_deciding_federation(council, None if adopted is None else adopted.epoch),
        )

    def _find_committee(self, proposal: Proposal) -> str | None:
        """Return the name of the committee that alone is asked about a proposal. None if everyone votes on it too."""
        handover = find_deciding_committee(self._service, self._council, proposal)
        if handover is None or is_reserved(self._council, proposal.id):
            return None
        asks_everyone = any(ballot.body.committee is None for ballot, _ in self.ballots.get(proposal.id, ()))
        return None if asks_everyone else handover.committee

    def _find_reservation(self, proposal: bytes) -> Reservation | None:
        """Return why only an assembly can adopt a version of a proposal, or None if the members can agree to one."""
        council = self._council
        if not is_reserved(council, proposal):
            return None
        holding = [
            council.assemblies[call]
            for call in list_holding_calls(council.head, proposal)
            if call in council.assemblies
        ]
        awaited = [assembly for assembly, _ in self.agendas.get(proposal, ()) if assembly in holding]
        if not holding or (is_text_reserved(council.head, proposal) and not awaited):
            return Reservation("decided")
        first = min(awaited or holding, key=lambda assembly: assembly.body.begins)
        times = (min(time, LAST_CALENDAR_TIME) for time in (first.body.begins, max(one.ends for one in holding)))
        return Reservation("cancelled" if is_cancelled(first) else "agenda", *times)

    @property
    def needed(self) -> int:
        """The number of members who have to agree to a proposal for the council to adopt it.

        This is the figure for a proposal that no one has moved to adopt yet.
        """
        return self._empty_count.needed

    @cached_property
    def _empty_count(self) -> MotionCount:
        head = self._council.head
        motion = Motion(b"", head.number, Adopt(head.council, head.council), {})
        return add_door_to_count(head, motion, count_assents(head, motion))

    def find_setback(self, proposal: Proposal, wording: Wording) -> Setback | None:
        """Return how the last attempt to adopt a wording failed, or None if none has."""
        motions = [one for one in self.adoptions.get(proposal.id, ()) if get_adoption(one).version in wording.ids]
        return find_text_setback(self._service, self._council, wording.ids, motions)

    def is_rejected(self, proposal: Proposal, wording: Wording) -> bool:
        """Return whether a vote rejected a wording, with no later agreement to it and no running vote on it."""
        setback = find_text_setback(self._service, self._council, wording.ids, ())
        vote = setback.ballot if setback and setback.is_rejection else None
        rows = self._council.dag.rows
        result = None if vote is None else self._council.ballot_box.ballots[parse_operation_id(vote)].final
        if result is None or self.find_ballot(proposal, wording) is not None:
            return False
        return wording.best is None or all(rows[id] < rows[result.operation] for id in wording.best.assents)

    def _get_settled_time(self, proposal: Proposal) -> int | None:
        adopted = self._council.head.adopted.get(proposal.id)
        if adopted is not None:
            return signed_at(self._service, self._council, self._council.branch.links[adopted.epoch].operation)
        return min((signed_at(self._service, self._council, id) for id in proposal.withdrawn), default=None)

    def find_adopting_assents(self, proposal: Proposal, version: bytes) -> list[bytes] | None:
        """Return the ids of the assents that adopted a version. None if no motion adopted it."""
        for fact in reversed(self.adoptions.get(proposal.id, ())):
            settled = self._council.settled.get(fact.id)
            if settled is not None and settled[1]["kind"] == "adopt" and get_adoption(fact).version == version:
                return list(settled[1].get("assents", ()))
        return None


def trace_version(
    service: CouncilSource, council: Council, names: PeopleNames, id: bytes
) -> tuple[Version, tuple[bytes, ...]]:
    """Return the amendment whose merge the version `id` equals, and the ids of the versions that stood for it before.

    Whoever agrees first signs a merge, but its author, reason and objections are those of the amendment. Any other
    version is returned itself, without ids.
    """
    proposal = council.discussion.proposals[council.discussion.proposal_of[id]]
    version = proposal.versions[id]
    if len(proposal.versions) < 4 or proposal.id not in council.head.adopted:  # a text, two amendments, a merge
        return version, ()
    statuses = ProposalStatuses(service, council, names)
    carried = statuses.find_carried(proposal, id)
    return statuses.find_origin(proposal, version), () if carried is None else carried.ids


def is_reserved(council: Council, proposal: bytes) -> bool:
    """Return whether only an assembly can adopt a version of a proposal: one has decided on it, or is about to."""
    return is_text_reserved(council.head, proposal) or bool(list_holding_calls(council.head, proposal))


def _is_overtaken(council: Council, ballot: Ballot) -> bool:
    """Return whether a ballot would replace a text that is no longer the adopted one."""
    effect = ballot.body.effect or {}
    adopted = council.head.adopted.get(effect["proposal"]) if effect.get("kind") == "adopt" else None
    return adopted is not None and effect.get("replaces") not in (None, adopted.version)


def _has_result(council: Council, assembly: Assembly, position: int) -> bool:
    """Return whether an `assembly.convene` has adopted a version of an item's text, or rejected the announced one."""
    if not assembly.convened:
        return False
    progress = council.ballot_box.assemblies.get_progress(assembly, position)
    return progress.is_finished or progress.item.version in progress.versions


def _map_open_ballots(service: CouncilSource, council: Council) -> Mapping[bytes, list[VersionBallot]]:
    """Map the id of each proposal that is being voted on to its ballots, the one that ends first at the start."""
    ballots = defaultdict[bytes, list[VersionBallot]](list)
    proposal_of = council.discussion.proposal_of
    for ballot, _ in list_running(service, council):
        versions = list_ballot_versions(council, ballot)
        for version in versions:
            ballots[proposal_of[version]].append(VersionBallot(ballot, version))
        if ballot.body.proposal is not None and not versions:
            ballots[ballot.body.proposal].append(VersionBallot(ballot, None))
    return ballots
