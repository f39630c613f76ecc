"""Build the pending items for proposals, which ask members to agree to a text, and ask again if it is amended."""

from collections.abc import Iterator, Sequence
from functools import cache
from typing import Final
from weakref import WeakKeyDictionary

from node.api.messages.attachments import list_latest_versions, proposal_title
from node.api.messages.comment_texts import comment_text
from node.api.messages.objections import list_objected_proposals, list_objections, parse_objection
from node.api.queries.proposal_status import ProposalStatuses, ProposalTally, get_adoption
from node.api.queries.proposals import is_erased
from node.i18n.languages import gettext_noop
from node.pending.ballots import list_allowed_openers
from node.pending.feature import NO_MEMBERS, ActionRequest, CouncilSnapshot, Feature, ItemKind, MemberSet, PendingItem
from protocol.council.cached_value import CachedValue
from protocol.council.council import Council
from protocol.council.discussion.proposals import Proposal, Version
from protocol.council.epoch.record import GoverningOperation
from protocol.ids import format_operation_id

_CHANGED_SINCE_COMMENT: Final = gettext_noop("%(name)s changed the text after you commented on it. Do you agree now?")
_CHANGED_SINCE_OBJECTION: Final = gettext_noop("%(name)s changed the text after you disagreed. Do you agree now?")


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council, statuses = snapshot.council, ProposalStatuses(snapshot.service, snapshot.council, snapshot.names)
    quiet = _QuietProposals(snapshot, statuses)
    for proposal in council.talk.proposals.values():
        if (quick_item := quiet.build_item(proposal)) is not None:
            yield quick_item
            continue
        adopted = council.head.adopted.get(proposal.id)
        if adopted is None and council.withdrawn(proposal.id):
            continue
        latest = list_latest_versions(council, proposal)
        if adopted is not None and any(version.id == adopted.version for version in latest):
            continue
        if is_erased(council, proposal):
            own = NO_MEMBERS if adopted is not None else snapshot.members & {proposal.author}
            # An erased text that was never adopted is in no list, so only its author can still get to it.
            can = dict.fromkeys(("comment.write", "proposal.amend"), own if adopted is None else snapshot.members)
            yield PendingItem(
                format_operation_id(proposal.id), can=can, undoable={"proposal.open": own}, is_optional=True
            )
            continue
        tally = statuses.tally(proposal)
        item = _build_item(snapshot, statuses, proposal, latest, tally)
        if tally.ballot is not None:
            snapshot.has_vote_ended(tally.ballot.current.deadline)
            item = item._replace(requests=(), is_optional=True)  # Everyone is asked to vote instead.
        yield item


_QUIET_ITEM_CACHE: "WeakKeyDictionary[Council, CachedValue[dict[bytes, PendingItem]]]" = WeakKeyDictionary()
"""The pending items of proposals that no one has agreed or objected to, by council and proposal.

They are kept while the members stay the same, since their titles are read from the disk.
"""


class _QuietProposals:
    """A fast path for the pending items of proposals that have one version, and no agreement or objection yet.

    The items are the same as for other proposals, but are built in a tenth of the time. After some years, nearly all
    open proposals are of this kind.
    """

    def __init__(self, snapshot: CouncilSnapshot, statuses: ProposalStatuses) -> None:
        self._snapshot, self._council = snapshot, snapshot.council
        head = self._council.head
        self._erased = self._council.talk.erasures.keys() | {operation for operation, _ in head.erased}
        adopted = snapshot.council.coming().adopted.keys() | snapshot.council.head.adopted.keys()
        voided = {
            id
            for id, motions in statuses.adoptions.items()
            if any(_is_motion_void(snapshot.council, fact) for fact in motions)
        }
        self._active = (
            statuses.list_active() | list_objected_proposals(snapshot.service, snapshot.council) | adopted | voided
        )
        self._needed = statuses.needed
        self._can = dict.fromkeys(("motion.assent", "comment.write", "proposal.amend"), snapshot.members)
        self._can["ballot.open"] = (
            NO_MEMBERS if snapshot.council.head.forming else list_allowed_openers(snapshot.council)
        )
        self._members_except = cache(lambda author: snapshot.members - {author})
        self._undoable_by = cache(lambda author: {"proposal.open": snapshot.members & {author}})
        self._known = _QUIET_ITEM_CACHE.setdefault(self._council, CachedValue()).of((head.members, self._needed), dict)

    def build_item(self, proposal: Proposal) -> PendingItem | None:
        """Build the inbox item that asks the other members to agree to a proposal that has had no response yet.

        Return None if the proposal needs the slower general code, for example because it has several versions, or a
        member has agreed or objected.
        """
        id, council = proposal.id, self._council
        if id in self._erased or id in self._active or len(proposal.versions) > 1 or proposal.withdrawn:
            return None
        if id not in proposal.versions or council.box.adopting.get(id) or self._needed <= 1:
            return None
        if id in self._known:
            return self._known[id]
        asked = self._members_except(proposal.author)
        if not asked:
            return None
        time = proposal.versions[id].time
        requests = (
            ActionRequest("proposal", asked, time, proposal.author, fresh=True),
            ActionRequest("changed", NO_MEMBERS, time, proposal.author),
        )
        title = proposal_title(self._snapshot.service, council, proposal, proposal.versions[id])
        undoable = self._undoable_by(proposal.author)
        item = PendingItem(
            format_operation_id(id), requests, title, can=self._can, undoable=undoable, agree=0, needed=self._needed
        )
        if title is not None:
            self._known[id] = item
        return item


def _build_item(
    snapshot: CouncilSnapshot,
    statuses: ProposalStatuses,
    proposal: Proposal,
    latest: Sequence[Version],
    tally: ProposalTally,
) -> PendingItem:
    council, best = snapshot.council, tally.best
    yes = frozenset[bytes]() if best is None or best.idle else best.yes
    answered = yes | _list_objectors(snapshot, latest) | _list_ballot_voters(council, latest)
    awaited = frozenset() if best is not None and best.met else snapshot.members - answered
    # If the proposal is in force, that is an earlier version of it.
    is_final, is_in_force = _is_final(council, proposal), proposal.id in council.head.adopted
    # With several versions, members can switch to another one. If one more consent is needed, anyone can give it again.
    agree = NO_MEMBERS if best is None or best.idle or len(latest) > 1 else best.yes
    can = {
        "motion.assent": NO_MEMBERS if is_final else snapshot.members - agree,
        "comment.write": snapshot.members,
        "proposal.amend": snapshot.members,
        "ballot.open": NO_MEMBERS
        if is_final or is_in_force or tally.ballot or council.head.forming
        else list_allowed_openers(council),
        "talk.deed": snapshot.members if is_in_force else NO_MEMBERS,
    }
    item = PendingItem(
        format_operation_id(proposal.id),
        title=proposal_title(snapshot.service, council, proposal),
        can=can,
        undoable={}
        if is_final
        else {
            "motion.assent": NO_MEMBERS if best is None else best.yes,
            "proposal.open": NO_MEMBERS if is_in_force else snapshot.members & {proposal.author},
            "proposal.amend": NO_MEMBERS if tally.ballot else _list_latest_editors(snapshot, latest),
        },
        answered=answered & snapshot.members,
        participants=frozenset() if best is None else best.yes,
        agree=0 if best is None else len(best.yes),
        needed=tally.needed,
        idle=best is not None and best.idle,
    )
    if not awaited and not (best is not None and best.met) and not council.head.forming:
        return _build_stuck_item(snapshot, item, proposal, latest)
    if not item.decides:
        awaited -= _list_silent_authors(council, statuses, proposal, latest)
    by, time = latest[-1].author, latest[-1].time
    agreed = awaited & (
        tally.earlier | (_list_adopters(council, statuses, proposal) - {version.author for version in latest})
    )
    if best is not None:
        agreed -= best.yes
    comments = {
        who: text for who, text in _find_earlier_comments(snapshot, proposal, latest).items() if who in awaited - agreed
    }
    repeat_requests = [
        ActionRequest(
            "changed",
            [who],
            time,
            by,
            text,
            says=_CHANGED_SINCE_COMMENT if parse_objection(text) is None else _CHANGED_SINCE_OBJECTION,
        )
        for who, text in comments.items()
    ]
    fresh = not item.decides  # Members whose consent would decide it are asked until they answer.
    first_request = ActionRequest("proposal", awaited - agreed - comments.keys(), time, by, fresh=fresh)
    return item._replace(requests=(first_request, ActionRequest("changed", agreed, time, by), *repeat_requests))


def _list_latest_editors(snapshot: CouncilSnapshot, latest: Sequence[Version]) -> MemberSet:
    """Return the members whose amendments are the latest versions of a proposal.

    They can undo their amendment, which restores the previous text.
    """
    return snapshot.members & {version.author for version in latest if version.replaces is not None}


def _is_final(council: Council, proposal: Proposal) -> bool:
    """Return whether the proposal is decided and only waits for the tellers, so that no one can withdraw anything."""
    return council.adopted(proposal.id) != council.head.adopted.get(proposal.id)


def _build_stuck_item(
    snapshot: CouncilSnapshot, item: PendingItem, proposal: Proposal, latest: Sequence[Version]
) -> PendingItem:
    """Change a proposal's inbox item (`item`) so that it asks the authors to amend or withdraw the proposal.

    This is for proposals that everyone has answered and too few support. If the authors have left, the returned item
    asks the supporters.
    """
    authors = snapshot.members & {proposal.versions[proposal.id].author, *(version.author for version in latest)}
    asked = authors or item.answered - _list_objectors(snapshot, latest)
    # If no current member wrote or supports it, no one is asked: it is as good as withdrawn.
    return item._replace(
        requests=(ActionRequest("stuck", asked, latest[-1].time, latest[-1].author),), is_optional=not asked
    )


def _list_objectors(snapshot: CouncilSnapshot, latest: Sequence[Version]) -> MemberSet:
    return frozenset(list_objections(snapshot.service, snapshot.council, [version.id for version in latest]))


def _list_ballot_voters(council: Council, latest: Sequence[Version]) -> MemberSet:
    """Return the members who voted, in any way, in a ballot on adopting one of a proposal's `latest` versions."""
    ballots = (council.box.ballots[id] for version in latest for id in council.box.adopting.get(version.id, ()))
    return frozenset(cast.voter for ballot in ballots for cast in ballot.casts.values())


def _list_silent_authors(
    council: Council, statuses: ProposalStatuses, proposal: Proposal, latest: Sequence[Version]
) -> MemberSet:
    """Return the members who wrote one of a proposal's latest versions, but never signed their consent to any of them.

    These members know the text already.
    """
    version_ids, pending = {version.id for version in latest}, council.pending().motions
    adoptions = [fact for fact in statuses.adoptions.get(proposal.id, ()) if get_adoption(fact).version in version_ids]
    signers = {member for fact in adoptions if fact.id in pending for member, _ in pending[fact.id].assents.values()}
    signers |= {fact.membership for fact in adoptions if fact.membership and _is_motion_void(council, fact)}
    return frozenset(version.author for version in latest) - signers


def _is_motion_void(council: Council, fact: GoverningOperation) -> bool:
    """Return whether the motion `fact` is void because its author has new keys. The author then has to agree again."""
    return fact.id not in council.settled and fact.id not in council.pending().motions


def _list_adopters(council: Council, statuses: ProposalStatuses, proposal: Proposal) -> MemberSet:
    """Return the members whose consent adopted the version of a proposal that is now in force. Empty if none is."""
    adopted = council.head.adopted.get(proposal.id)
    if adopted is None:
        return frozenset()
    settled = [council.settled.get(fact.id) for fact in statuses.adoptions.get(proposal.id, ())]
    effects = [entry[1] for entry in settled if entry is not None and entry[1].get("version") == adopted.version]
    members = (council.membership_of(assent) for effect in effects for assent in effect.get("assents", ()))
    return frozenset(member for member in members if member is not None)


def _find_earlier_comments(
    snapshot: CouncilSnapshot, proposal: Proposal, latest: Sequence[Version]
) -> dict[bytes, str]:
    """Map members who commented on earlier versions, but not on the latest ones, to the text of their comment.

    If they wrote several, that is their objection or else the last one.

    latest: the latest versions.
    """
    talk, latest_ids = snapshot.council.talk, {version.id for version in latest}
    up_to_date = {version.author for version in latest}
    up_to_date |= {talk.remarks[id].author for version_id in latest_ids for id in talk.thread.get(version_id, ())}
    comments = dict[bytes, str]()
    for version in proposal.ordered() if len(proposal.versions) > len(latest_ids) else ():
        for id in talk.thread.get(version.id, ()) if version.id not in latest_ids else ():
            remark = talk.remarks[id]
            text = None if remark.author in up_to_date else comment_text(snapshot.service, snapshot.council, id)
            if text is not None and (
                parse_objection(text) is not None or parse_objection(comments.get(remark.author)) is None
            ):
                comments[remark.author] = text
    return comments


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "proposal": ItemKind(7, gettext_noop("%(name)s proposes this."), ("say", "agree"), "p/{id}", "moot show {id}", section="waiting"),
        "stuck": ItemKind(6, gettext_noop("Everyone has answered, but too few agree. Change it, or withdraw it."), ("see-new",), "", "moot show {id}"),
        "changed": ItemKind(3, gettext_noop("%(name)s changed the text after you agreed. Do you still agree?"), ("see-new", "agree"), "p/{id}", "moot show {id}"),
    },
    undo_operations={"proposal.open": "proposal.withdraw", "motion.assent": "motion.withdraw", "proposal.amend": "talk.erase"},
)  # fmt: skip
