"""Keep the numbers of an agenda's items while their meeting is in progress.

An item that closes keeps its place, and one that is new or returns goes to the end. Both follow from the log, so that
computers agree, also after a restart. If they learn of items in different orders, each keeps its own numbers.

Each computer also stores what it has shown, since the log does not settle two cases: a change of members that reopens
or closes a refused item, and a text that displaces another from a full agenda.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import date, tzinfo
from functools import cached_property
from typing import Final, cast

import msgspec

from folkmoot.engine.councils.history_index import get_version, list_entries
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import StoreFailed
from folkmoot.features.meeting.schemas import Sort
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.discussion.comment_texts import comment_text
from folkmoot.views.messages.motions.objections import parse_objection
from folkmoot.views.pending.assignments import REVIEW_PERIOD
from folkmoot.views.pending.feature import PendingItem
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.text_votes import MAX_VOTE_WAIT_MS
from folkmoot.views.queries.ballots.withdrawn_subjects import list_invitation_withdrawals
from folkmoot.views.queries.discussion.drafts import is_draft
from folkmoot.views.queries.discussion.proposal_status import get_adoption, group_adoption_motions
from folkmoot.views.queries.federation.answer_ballots import is_part_of_question
from folkmoot.views.queries.federation.tier_ballots import is_step_of_question
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.household.meetings import MeetingOperation
from folkmoot_protocol.council.operations.annotations import MarkDraft, Undertake
from folkmoot_protocol.council.operations.kinds import Admit, Adopt
from folkmoot_protocol.council.operations.meetings import Hold
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.time_units import DAY_MS

INACTIVE_AFTER: Final = 90 * DAY_MS
"""The time in ms after which a text that no one has agreed with is left out of the agenda."""

_FACT_PREFIX: Final = "agenda "


class MeetingStart:
    """Tells what happened before a meeting began from what happened since.

    hold: the operation that began it. Whatever that does not build on is late, whichever date it has.
    zone: the time zone in which days begin.
    """

    def __init__(self, service: CouncilSource, council: Council, hold: MeetingOperation, zone: tzinfo | None) -> None:
        self._zone = zone
        self._service = service
        self._council = council
        self.time = cast("Hold", hold.body).begun
        self._fact = _FACT_PREFIX + hold.id.hex()
        self.shown = self._load_shown()
        dag = council.dag
        start = dag.rows[hold.id]
        self._epoch = council.branch.links[dag.epoch[start]]
        recent = {row for row, number in enumerate(dag.absorbed) if number > self._epoch.number}
        self.late: set[bytes] = {dag.ids[row] for row in recent - dag.past_among([start], recent)}
        adoptions = list_entries(council, "adopt")
        self._adopted = {get_version(entry) for number, entry in adoptions if number <= self._epoch.number}

    def _load_shown(self) -> list[tuple[bytes, Sort]]:
        """Return the items that this computer has shown during the meeting, in the order of their numbers."""
        try:
            return msgspec.json.decode(self._service.load_fact(self._fact) or b"[]", type=list[tuple[bytes, Sort]])
        except msgspec.DecodeError:  # A repair copies facts unchecked.
            return []

    def save_shown(self, items: list[tuple[bytes, Sort]]) -> None:
        """Store the order of the agenda's items on this computer, if it has changed."""
        if items != self.shown:
            with suppress(StoreFailed):  # Reading the agenda on a full disk must not stop the node.
                self._service.save_fact(self._fact, msgspec.json.encode(items))
            self.shown = items

    def find_late_cause(self, id: bytes, sort: Sort) -> bytes | None:
        """Return the operation that put an item on the agenda during the meeting. None if it was there before."""
        proposal = self._council.discussion.proposals.get(id)
        if sort != "text" or proposal is None:
            return id if id in self.late else None
        for version in proposal.versions:
            for ballot in self._council.ballot_box.adopting.get(version, ()):
                if (end := self._find_late_end(self._council.ballot_box.ballots[ballot])) is not None:
                    return end
        if returns := self.late.intersection(self._list_returns(proposal)):
            return min(returns, key=self._council.dag.rows.__getitem__)
        depth = max((one.depth for one in proposal.versions.values() if one.id in self._adopted), default=-1)
        cause = next((version.id for version in proposal.ordered() if version.depth > depth), id)
        return cause if cause in self.late else None

    @cached_property
    def _assents(self) -> dict[bytes, list[bytes]]:
        """Version -> all assents that it ever got."""
        assents = dict[bytes, list[bytes]]()
        for motions in group_adoption_motions(self._council).values():
            for motion in motions:
                assents.setdefault(get_adoption(motion).version, []).extend(self._council.fold.list_assents(motion.id))
        return assents

    def _list_assents(self, versions: Iterable[bytes]) -> list[bytes]:
        return [assent for version in versions for assent in self._assents.get(version, ())]

    def has_lost_support(self, proposal: bytes) -> bool:
        """Return whether someone has withdrawn their agreement to a proposal during the meeting."""
        found = self._council.discussion.proposals.get(proposal)
        assents = self._list_assents(found.versions if found else ())
        return any(not self.late.isdisjoint(self._council.fold.withdrawals.get(id, ())) for id in assents)

    def _list_returns(self, proposal: Proposal) -> list[bytes]:
        """List the operations that can bring up a proposal that was a draft, inactive or refused at the start."""
        council = self._council
        assents = self._list_assents(proposal.versions)
        marks = {
            one.id: one.body.draft for one in council.annotations.about(proposal.id) if isinstance(one.body, MarkDraft)
        }
        drafts = [draft for id, draft in marks.items() if id not in self.late] or [any(marks.values())]
        if drafts[-1] and self.late.issuperset(assents):
            return [*assents, *(id for id, draft in marks.items() if not draft)]
        changes = [*assents, *proposal.versions, *proposal.withdrawn]
        comments = [id for version in proposal.versions for id in council.discussion.thread.get(version, ())]
        early = [one for one in proposal.ordered() if one.id not in self.late and one.id not in self._adopted]
        if not early or self.late.isdisjoint((*changes, *comments)):
            return []
        latest = {one.author: one.id for one in early}.values()
        answered = {
            council.membership_of(id)
            for id in self._list_assents(latest)
            if id not in self.late and self.late.issuperset(council.fold.withdrawals.get(id, ()))
        }
        if not answered and max(one.time for one in early) < self.time - INACTIVE_AFTER:
            return changes
        objectors = {
            council.membership_of(id)
            for id in council.discussion.thread.get(early[-1].id, ())
            if id not in self.late and parse_objection(comment_text(self._service, council, id)) is not None
        }
        voters = {id for id, member in self._epoch.members.items() if not member.absent}
        return [*changes, *comments] if objectors and voters <= answered | objectors else []

    def _find_late_end(self, ballot: Ballot) -> bytes | None:
        """Return the operation that ended a ballot which stood in for its proposal when the meeting began."""
        if ballot.id in self.late or not self._was_open(ballot):
            return None
        standing = find_standing(self._service, self._council, ballot)
        if standing.takes_votes or standing.end > self.time + MAX_VOTE_WAIT_MS:
            return None
        return min(self.late.intersection((*ballot.certificates, *ballot.withdrawals)), default=None)

    def list_closable(
        self, pending: tuple[PendingItem, ...], decisions: list[DecidedAnswer]
    ) -> Iterator[tuple[bytes, Sort]]:
        """Yield the items that were on the agenda during the meeting, and may have closed. Some come twice.

        pending: the council's pending items.
        decisions: those made since the meeting began.
        """
        council = self._council
        decided = {
            parse_operation_id(one.id)
            for one in decisions
            if one.sort == "proposal" or (one.sort == "motion" and one.kind != "instruct")
        }
        answered = set(self._list_answered())
        stuck = {parse_operation_id(item.id) for item in pending if any(one.kind == "stuck" for one in item.requests)}
        for id in decided | (stuck & answered) | set(self._list_withdrawn()):
            if id in council.discussion.proposals:
                yield id, "text"
            elif id in council.motions:
                yield id, "motion"
            elif id in council.pending().requests:
                yield id, "join"
        for id, member in council.head.members.items():
            if id not in self._epoch.members and member.seat is None:
                yield id, "join"
        for id in self._list_uninvited():
            yield id, "join"
        for ballot in council.ballot_box.ballots.values():
            if self._was_open(ballot):
                yield ballot.id, "vote"
                if ballot.id in self.late and ballot.adopts in council.discussion.proposal_of:
                    yield council.discussion.proposal_of[ballot.adopts], "text"
        for decision in council.annotations.undertaken:
            id = council.discussion.proposal_of.get(decision, decision)
            if (id in answered or id in decided) and self._was_under_review(decision):
                yield id, "again"

    def _list_uninvited(self) -> Iterator[bytes]:
        """Yield the requests to join whose invitations were withdrawn during the meeting."""
        council = self._council
        state = council.pending()
        for id, (invitation, time, _) in state.requests.items():
            ticket = state.invitations[invitation]
            if not ticket.withdrawn or (ticket.expires is not None and time > ticket.expires):
                continue
            withdrawals = list_invitation_withdrawals(council, council.dag.heads(), invitation)
            if withdrawals and self.late.issuperset(withdrawals):
                yield id

    def _list_answered(self) -> Iterator[bytes]:
        """Yield the items to which someone has agreed, or about which someone has written, during the meeting."""
        discussion = self._council.discussion
        for id in self.late:
            if id in discussion.remarks:
                yield discussion.proposal_of.get(discussion.remarks[id].on, discussion.remarks[id].on)
            elif (annotation := self._council.annotations.operations.get(id)) is not None:
                yield discussion.proposal_of.get(annotation.body.on, annotation.body.on)
        for motion in self._council.pending().motions.values():
            if self.late.isdisjoint(motion.assents):
                continue
            match motion.effect:
                case Adopt(proposal=subject) | Admit(request=subject):
                    yield subject
                case _:
                    yield motion.id

    def _list_withdrawn(self) -> Iterator[bytes]:
        """Yield the proposals and motions that were taken back, wholly or in part, during the meeting."""
        council = self._council
        for proposal in council.discussion.proposals.values():
            if proposal.withdrawn and proposal.withdrawn <= self.late and not is_draft(council, proposal.id):
                yield proposal.id
        for version, erasures in council.discussion.erasures.items():
            if version in council.discussion.proposal_of and erasures and erasures.keys() <= self.late:
                yield council.discussion.proposal_of[version]
        for id in self.late & council.annotations.operations.keys():
            body = council.annotations.operations[id].body
            if isinstance(body, MarkDraft) and body.on not in self.late and is_draft(council, body.on):
                yield body.on
        for motion in council.pending().motions.values():
            withdrawals = (id for assent in motion.assents for id in council.fold.withdrawals.get(assent, ()))
            if not isinstance(motion.effect, Admit | Adopt | Instruct) and not self.late.isdisjoint(withdrawals):
                yield motion.id

    def _was_open(self, ballot: Ballot) -> bool:
        """Return whether members were asked to vote in a ballot at some time during the meeting."""
        if ballot.drawn or ballot.endorsing or (ballot.final is not None and ballot.final.time <= self.time):
            return False
        standing = find_standing(self._service, self._council, ballot)
        if standing.end <= self.time or standing.never_opened or standing.phase == "waiting":
            return False
        if ballot.final is None and ballot.withdrawals and self.late.isdisjoint(ballot.withdrawals):
            return False
        return not any(
            is_helper(self._service, self._council, ballot) for is_helper in (is_part_of_question, is_step_of_question)
        )

    def _was_under_review(self, decision: bytes) -> bool:
        """Return whether members were asked to look at a decision again when the meeting began."""
        bodies = [one.body for one in self._council.annotations.about(decision) if one.id not in self.late]
        again = next((body.again for body in reversed(bodies) if isinstance(body, Undertake) and body.again), None)
        day = today(self.time, self._zone)
        return again is not None and day - REVIEW_PERIOD < date.fromisoformat(again) <= day
