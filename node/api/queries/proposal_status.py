"""The status of proposals: who agrees to the latest version, how many have to, and whether there is a vote about it."""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterable, Mapping
from functools import cached_property
from typing import NamedTuple

from node.api.messages.attachments import list_latest_versions, signed_at
from node.api.messages.people import PeopleNames
from node.api.queries.ballot_results import is_voted_down
from node.api.schemas import StandingAnswer
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.council.discussion.proposals import Proposal, Version
from protocol.council.epoch.motions import MotionCount, count_assents
from protocol.council.epoch.record import GoverningOperation, Motion
from protocol.council.operations.kinds import Adopt, Move
from protocol.council.voting.ballot import Ballot
from protocol.council.voting.ballot_terms import read_effect
from protocol.ids import Membership, format_operation_id


class ProposalTally(NamedTuple):
    """The number of members who support the latest versions of a proposal, and the number needed.

    best: the assents to the best-supported motion to adopt a latest version, if there is such a motion.
    earlier: the members who agree to earlier versions.
    needed: how many members have to agree.
    ballot: the running ballot about the proposal, if any.
    """

    best: MotionCount | None
    earlier: frozenset[Membership]
    needed: int
    ballot: Ballot | None


def group_adoption_motions(council: Council) -> Mapping[bytes, list[GoverningOperation]]:
    """Map proposals to the motions to adopt one of their versions, in the order of the authors' clocks."""
    groups = defaultdict[bytes, list[GoverningOperation]](list)
    for fact in sorted(council.motions.values(), key=lambda fact: (fact.time, fact.id)):
        if isinstance(fact.body, Move) and isinstance(fact.body.effect, Adopt):
            groups[fact.body.effect.proposal].append(fact)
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
    the adopted version, or else that of the latest earlier one.
    """
    versions, adopted = proposal.versions, council.adopted(proposal.id)
    motions = [
        motion
        for motion in council.pending().motions.values()
        if isinstance(motion.effect, Adopt)
        and motion.effect.proposal == proposal.id
        and motion.effect.version in versions
    ]
    by_version, by_depth = dict[bytes, str](), dict[int, str]()
    for motion in sorted(motions, key=lambda motion: (motion.time, motion.id)):  # the first motion counts
        by_version.setdefault(motion.effect.version, motion.effect.matter)
        by_depth.setdefault(versions[motion.effect.version].depth, motion.effect.matter)
    if adopted is not None:
        return dict.fromkeys(versions, adopted.matter) | by_version | {adopted.version: adopted.matter}
    depths = sorted(by_depth)
    inherited = ["", *(by_depth[depth] for depth in depths)]
    return {id: inherited[bisect_left(depths, version.depth)] for id, version in versions.items()} | by_version


def list_comment_ids(council: Council, roots: Iterable[bytes]) -> list[bytes]:
    """Return the ids of the comments on the operations `roots`, such as proposals, and of all nested replies."""
    ids, stack = list[bytes](), list(roots)
    while stack:
        replies = council.talk.thread.get(stack.pop(), ())
        ids += replies
        stack += replies
    return ids


class ProposalStatuses:
    """Computes how close each of a council's proposals is to adoption: who agrees, how many must, and any open ballot.

    Create one for each API answer, so that shared values are read only once.
    """

    def __init__(self, service: CouncilService, council: Council, names: PeopleNames) -> None:
        self._service = service
        self._council = council
        self.names = names
        self.adoptions = group_adoption_motions(council)
        self._ballots = _map_open_ballots(council, service.earliest_clock())
        self._texts: dict[bytes, str] = {id: format_operation_id(id) for id in council.head.members}

    def tally(self, proposal: Proposal) -> ProposalTally:
        """Return who has signed in favour of adopting a proposal, how many have to, and any open ballot about it."""
        motions = self.adoptions.get(proposal.id, [])
        latest_ids = {version.id for version in list_latest_versions(self._council, proposal)}
        best, earlier = self._count_support(proposal, motions, latest_ids)
        needed = self.needed if best is None else best.needed
        return ProposalTally(best, earlier, needed, self._ballots.get(proposal.id))

    def list_active(self) -> set[bytes]:
        """Return the ids of the proposals for which a motion to adopt them or a ballot is open."""
        pending = self._council.pending().motions.values()
        return {motion.effect.proposal for motion in pending if isinstance(motion.effect, Adopt)} | self._ballots.keys()

    def build_standing(self, proposal: Proposal) -> StandingAnswer:
        """Build the API's answer about how close a proposal is to adoption: who agrees, and how many have to."""
        council, head = self._council, self._council.head
        motions = self.adoptions.get(proposal.id, [])
        latest = list_latest_versions(council, proposal)
        latest_ids = {version.id for version in latest}
        best, earlier, needed, ballot = self.tally(proposal)
        supporters = frozenset[Membership]() if best is None else best.yes
        adopted = head.adopted.get(proposal.id)
        open_motions = council.pending().motions
        latest_motions = [fact.id for fact in motions if get_adoption(fact).version in latest_ids]
        return StandingAnswer(
            agree=sorted(map(self._texts.__getitem__, supporters)),
            agreed=sorted(map(self._texts.__getitem__, earlier - supporters)),
            needed=needed,
            idle=best is not None and best.idle,
            voted=self._find_rejecting_vote(latest),
            people=len(head.members),
            smallest=council.charter.size.min,
            forming=head.forming,
            met=best is not None and best.met,
            lapsed=bool(latest_motions) and not any(id in open_motions for id in latest_motions),
            texts=[self.names.person(version.author) for version in latest],
            comments=len(list_comment_ids(council, [*proposal.versions, *(fact.id for fact in motions)])),
            ballot=None if ballot is None else format_operation_id(ballot.id),
            until=None if ballot is None else ballot.get_end(ballot.current, self._service.earliest_clock()),
            settled=self._get_settled_time(proposal),
            decided=None if adopted is None else self._count_adopters(motions, adopted.version),
            final=council.adopted(proposal.id) != adopted,
        )

    def _count_support(
        self, proposal: Proposal, motions: list[GoverningOperation], latest_versions: set[bytes]
    ) -> tuple[MotionCount | None, frozenset[Membership]]:
        """Return the count of the best-supported motion for a latest version, and who supports earlier versions.

        motions: all motions to adopt a version of the proposal.
        """
        adopted = self._council.head.adopted.get(proposal.id)
        adopted_version = None if adopted is None else adopted.version
        best: MotionCount | None = None
        earlier = frozenset[Membership]()
        max_depth = max(proposal.versions[id].depth for id in latest_versions)
        for fact in motions:
            motion = self._council.pending().motions.get(fact.id)
            if motion is None or motion.effect.replaces != adopted_version:
                continue  # The motion is settled, or changes a text that is no longer in force.
            version = proposal.versions.get(motion.effect.version)
            if version is not None and version.depth > max_depth:
                continue  # The motion is for a later version, which was withdrawn.
            count = self._council.count(motion)
            if motion.effect.version not in latest_versions:
                earlier |= count.yes
            elif best is None or len(count.yes) > len(best.yes):
                best = count
        return best, earlier

    @cached_property
    def needed(self) -> int:
        """The number of members who have to agree to a proposal for the council to adopt it.

        This is the figure for a proposal that no one has moved to adopt yet.
        """
        head = self._council.head
        motion = Motion(b"", head.number, Adopt(head.council, head.council), {})
        return count_assents(head, motion).needed

    def _find_rejecting_vote(self, latest: Iterable[Version]) -> str | None:
        """Return the id of a ballot that voted down one of a proposal's `latest` versions, or None if there is none."""
        box = self._council.box
        ids = [id for version in latest for id in box.adopting.get(version.id, ()) if is_voted_down(box.ballots[id])]
        return format_operation_id(ids[-1]) if ids else None

    def _get_settled_time(self, proposal: Proposal) -> int | None:
        adopted = self._council.head.adopted.get(proposal.id)
        if adopted is not None:
            return signed_at(self._service, self._council, self._council.branch.links[adopted.epoch].operation)
        return min((signed_at(self._service, self._council, id) for id in proposal.withdrawn), default=None)

    def _count_adopters(self, motions: list[GoverningOperation], version: bytes) -> int | None:
        """Return how many agreed to the motion that adopted a version. None if a ballot adopted it.

        motions: all motions to adopt a version of the proposal.
        """
        for fact in reversed(motions):
            settled = self._council.settled.get(fact.id)
            if settled is not None and settled[1]["kind"] == "adopt" and get_adoption(fact).version == version:
                return len(settled[1].get("assents", ()))
        return None


def _map_open_ballots(council: Council, now: int) -> dict[bytes, Ballot]:
    """Map the id of each proposal that is being voted on at `now` (ms) to its ballot, the last one of several."""
    ballots = {}
    for ballot in council.box.running.values():
        if ballot.refused() or now >= ballot.current.deadline:
            continue
        effect = read_effect(ballot.body.effect)
        referenced = [ballot.body.proposal, effect.proposal if isinstance(effect, Adopt) else None, *ballot.body.pins]
        for id in referenced:
            if id is not None:
                ballots[council.talk.proposal_of.get(id, id)] = ballot
    return ballots
