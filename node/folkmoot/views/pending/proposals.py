"""Build the pending items for proposals, which ask members to agree to a text, and ask again if it is changed.

A proposal is one item, however many alternatives and suggestions it has.
"""

from collections.abc import Iterator, Sequence
from functools import cache
from typing import Final
from urllib.parse import urlencode
from weakref import WeakKeyDictionary

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.discussion.comment_texts import comment_text
from folkmoot.views.messages.motions.objections import list_objected_proposals, list_objections, parse_objection
from folkmoot.views.pending.ballots import list_allowed_openers
from folkmoot.views.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    MemberSet,
    PendingItem,
)
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.handovers import Handover, collect_remits, find_deciding_committee, is_remit
from folkmoot.views.queries.ballots.text_votes import MAX_VOTE_WAIT_MS, find_deciding_vote, list_open_votes
from folkmoot.views.queries.discussion.alternatives import Wording, list_bases
from folkmoot.views.queries.discussion.amendments import Carried
from folkmoot.views.queries.discussion.drafts import is_draft
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses, get_adoption, is_reserved
from folkmoot.views.queries.discussion.suggestions import list_unanswered_suggestions
from folkmoot.views.queries.federation.upward_proposals import list_current_proposals, list_upward_proposals
from folkmoot.views.queries.news_times import find_last_arrived
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.council.epoch.record import GoverningOperation
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_CHANGED_SINCE_COMMENT: Final = gettext_noop("%(name)s changed the text after you commented on it. Do you agree now?")
_CHANGED_SINCE_OBJECTION: Final = gettext_noop("%(name)s changed the text after you disagreed. Do you agree now?")
_PROPOSES_CHANGE: Final = gettext_noop("%(name)s proposes a change to what we decided.")
_PROPOSES_COPY: Final = gettext_noop(
    "%(name)s proposed the same text. Agree to it too, so that your yes counts for both."
)
_MIN_SUPPORT: Final = 2
"""The number of members who have to agree to an alternative before the others are asked, and not only told.

For a change to a decided text one is enough, since it competes with no open text.
"""
_MAX_ASKED: Final = 3
"""The most alternatives of a proposal about which members are asked, one after the other."""


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council = snapshot.council
    statuses = ProposalStatuses(snapshot.service, snapshot.council, snapshot.names)
    quiet = _QuietProposals(snapshot, statuses)
    # If both tiers adopted a text, the communes would have to endorse it twice.
    upward = list_current_proposals(snapshot.service, council, snapshot.now) if council.head.refers else ()
    gone_up = {parse_operation_id(one.version) for one in upward if one.state == "taken up" or one.changed}
    for proposal in council.discussion.proposals.values():
        if proposal.id not in gone_up and (quick_item := quiet.build_item(proposal)) is not None:
            yield quick_item
            continue
        adopted = council.head.adopted.get(proposal.id)
        if adopted is None and council.withdrawn(proposal.id):
            continue
        if adopted is not None and len(proposal.versions) == 1:
            continue
        carried = [] if adopted is None or _is_final(council, proposal) else statuses.list_carried(proposal)
        wordings = statuses.list_open(proposal)
        item = _build_item(snapshot, statuses, proposal, wordings) if wordings else None
        if item is not None and all(gone_up.intersection(one.ids) for one in wordings):
            item = item._replace(requests=(), is_optional=True)
        if item is not None and (handover := find_deciding_committee(snapshot.service, council, proposal)):
            item = _leave_to_committee(snapshot, proposal, item, handover)
        if carried:
            yield _add_carried(snapshot, statuses, proposal, carried, item)
        elif item is not None:
            yield item
        elif adopted is None and is_reserved(council, proposal.id):
            yield _build_reserved_item(snapshot, proposal)


def _leave_to_committee(
    snapshot: CouncilSnapshot, proposal: Proposal, item: PendingItem, handover: Handover
) -> PendingItem:
    """Ask no one to agree to a proposal that was handed over, and ask its committee to open a vote if it has none."""
    council = snapshot.council
    requests = [request for request in item.requests if request.kind == "suggestion"]
    if handover.ballot is None and not _is_final(council, proposal):
        committee = council.head.committees[handover.committee]
        formed_at = council.time_of(council.branch.links[committee.since].operation)
        page = "new?" + urlencode({"committee": handover.committee, "handed": item.id})
        asked = snapshot.voters.intersection(committee.members)
        requests.insert(0, ActionRequest("handed-over", asked, formed_at, page=page))
    return item._replace(requests=tuple(requests), is_optional=True)


def _add_carried(
    snapshot: CouncilSnapshot,
    statuses: ProposalStatuses,
    proposal: Proposal,
    carried: Sequence[Carried],
    item: PendingItem | None,
) -> PendingItem:
    """Ask the supporters of surviving amendments again, or tell them of an overlap. item: that of the open versions."""
    council = snapshot.council
    first = list[ActionRequest]()
    last = list[ActionRequest]()
    item = item or PendingItem(
        format_operation_id(proposal.id),
        title=proposal_title(snapshot.service, council, proposal),
        can=dict.fromkeys(("comment.write", "proposal.amend", "talk.deed"), snapshot.members),
        is_optional=True,
    )
    for one in carried:
        if one.wording and (statuses.find_ballot(proposal, one.wording) or statuses.is_rejected(proposal, one.wording)):
            continue
        objections = list_objections(snapshot.service, council, one.ids)
        awaited = (
            snapshot.members
            - objections.keys()
            - (_list_answered(snapshot, one.wording) if one.wording else NO_MEMBERS)
        )
        page = _get_page(proposal, one.wording.version if one.wording else one.origin)
        told = awaited & {*one.supporters, one.origin.author}
        request = ActionRequest("overlap", told, one.since, one.origin.author, fresh=True, page=page)
        if one.text is None:
            first.append(request)
            continue
        again = request._replace(kind="carried", members=told & one.supporters & snapshot.voters, fresh=False)
        if one.wording is not None:
            again = again._replace(version=one.wording.version.id)
        # Only a member's first request is shown, and no one can sign a merge on paper.
        (last if one.wording is None else first).append(again)
        if one.wording is None:
            last.append(
                request._replace(kind="new-alternative", members=awaited & snapshot.voters, says=_PROPOSES_CHANGE)
            )
            item = item._replace(can={**item.can, "motion.assent": snapshot.voters})
    requests = sorted((*first, *item.requests, *last), key=lambda request: request.kind == "new-alternative")
    return item._replace(requests=tuple(requests))


def _build_reserved_item(snapshot: CouncilSnapshot, proposal: Proposal) -> PendingItem:
    """Build the item of a proposal that only an assembly can adopt. Members can still discuss and change it."""
    return PendingItem(
        format_operation_id(proposal.id),
        title=proposal_title(snapshot.service, snapshot.council, proposal),
        can=dict.fromkeys(("comment.write", "proposal.amend"), snapshot.members),
        undoable={"proposal.open": snapshot.members & {proposal.author}},
        is_optional=True,
    )


_QUIET_ITEM_CACHE: "WeakKeyDictionary[Council, CachedValue[dict[bytes, PendingItem]]]" = WeakKeyDictionary()
"""The pending items of proposals that no one has agreed or objected to, by council and proposal.

They are kept while the members and the committees' remits stay the same, since their titles are read from the disk.
"""


class _QuietProposals:
    """A fast path for the pending items of proposals that have one version, and no agreement or objection yet.

    The items are the same as for other proposals, but are built in a tenth of the time. After some years, nearly all
    open proposals are of this kind.
    """

    def __init__(self, snapshot: CouncilSnapshot, statuses: ProposalStatuses) -> None:
        self._snapshot = snapshot
        self._council = snapshot.council
        head = self._council.head
        self._erased = self._council.discussion.erasures.keys() | {operation for operation, _ in head.erased}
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
        self._can = dict.fromkeys(("comment.write", "proposal.amend"), snapshot.members)
        self._can["motion.assent"] = snapshot.voters
        self._can["ballot.open"] = (
            NO_MEMBERS if snapshot.council.head.forming else list_allowed_openers(snapshot.council)
        )
        self._voters_except = cache(lambda author: snapshot.voters - {author})
        self._undoable_by = cache(lambda author: {"proposal.open": snapshot.members & {author}})
        # The cache compares sets by identity, and this one is rebuilt after every ballot.
        key = (head.members, self._needed, hash(collect_remits(self._council)))
        self._known = _QUIET_ITEM_CACHE.setdefault(self._council, CachedValue()).of(key, dict)

    def build_item(self, proposal: Proposal) -> PendingItem | None:
        """Build the inbox item that asks the other members to agree to a proposal that has had no response yet.

        Return None if the proposal needs the slower general code, for example because it has several versions, or a
        member has agreed or objected.
        """
        id = proposal.id
        council = self._council
        if id in self._erased or id in self._active or len(proposal.versions) > 1 or proposal.withdrawn:
            return None
        if id in council.annotations.suggested or council.ballot_box.adopting.get(id) or self._needed <= 1:
            return None
        if is_reserved(council, id) or id in council.annotations.drafted:
            return None
        if id in self._known:
            return self._known[id]
        asked = self._voters_except(None if _is_from_lost_device(council, proposal.versions[id]) else proposal.author)
        if not asked:
            return None
        time = proposal.versions[id].time
        requests = (
            ActionRequest("proposal", asked, time, proposal.author, fresh=True, version=id),
            ActionRequest("changed", NO_MEMBERS, time, proposal.author, version=id),
        )
        title = proposal_title(self._snapshot.service, council, proposal, proposal.versions[id])
        if is_remit(council, title):
            return None
        undoable = self._undoable_by(proposal.author)
        item = PendingItem(
            format_operation_id(id), requests, title, can=self._can, undoable=undoable, agree=0, needed=self._needed
        )
        if title is not None:
            self._known[id] = item
        return item


def _build_item(
    snapshot: CouncilSnapshot, statuses: ProposalStatuses, proposal: Proposal, wordings: Sequence[Wording]
) -> PendingItem:
    """Build the item of a proposal. Its figures are those of the first of the open `wordings`."""
    council = snapshot.council
    asked = wordings[0]
    best = wordings[0].best
    is_final = _is_final(council, proposal)
    is_in_force = proposal.id in council.head.adopted
    ballot = statuses.find_ballot(proposal, asked)
    answered = _list_answered(snapshot, asked)
    if ballot is not None and not _ends_soon(snapshot, ballot):
        ballot = None
    offered = [] if is_final else [one for one in wordings if not _is_in_vote(snapshot, one)]
    is_sent_up = is_draft(council, proposal.id) and bool(list_upward_proposals(snapshot.service, council, proposal.id))
    is_votable = not (is_final or ballot or council.head.forming or is_sent_up)
    can = {
        "motion.assent": snapshot.voters - snapshot.voters.intersection(*map(_list_done, offered)),
        "comment.write": snapshot.members,
        "proposal.amend": snapshot.members,
        "ballot.open": list_allowed_openers(council) if is_votable else NO_MEMBERS,
        "talk.deed": snapshot.members if is_in_force else NO_MEMBERS,
    }
    editors = {
        one.version.author
        for one in wordings
        if one.version.replaces is not None and statuses.find_ballot(proposal, one) is None
    }
    undoable: dict[str, MemberSet] = {}
    if not is_final:
        undoable = {
            "motion.assent": NO_MEMBERS.union(*(one.yes for one in wordings)),
            "proposal.open": NO_MEMBERS if is_in_force else snapshot.members & {proposal.author},
            "proposal.amend": snapshot.members & editors,
        }
    item = PendingItem(
        format_operation_id(proposal.id),
        title=proposal_title(snapshot.service, council, proposal)
        or proposal_title(snapshot.service, council, proposal, asked.version),
        can=can,
        undoable=undoable,
        answered=answered & snapshot.members,
        participants=frozenset() if best is None else best.yes,
        agree=asked.agree,
        needed=statuses.get_needed(asked),
        idle=best is not None and best.idle,
    )
    if _is_in_vote(snapshot, asked) or ballot is not None:
        return item._replace(is_optional=True)  # Everyone is asked to vote instead.
    if is_final or (best is not None and best.met):
        return item._replace(
            requests=(ActionRequest("proposal", NO_MEMBERS, asked.version.time, asked.version.author),)
        )
    is_text = asked is statuses.arrange(proposal).text
    if is_draft(council, proposal.id):
        return item._replace(is_optional=True)  # Suggestions reach its author as messages.
    is_stuck = snapshot.voters <= answered and not council.head.forming
    requests = list[ActionRequest]()
    if is_stuck:
        requests.append(_ask_to_withdraw(snapshot, item, asked))
    elif is_text:
        requests += _ask_about_text(snapshot, statuses, item, proposal, asked)
    if is_text:
        requests += _ask_about_suggestions(snapshot, proposal)
    requests += [request for one in offered if one.split for request in _ask_about_copy(one)]
    requests += [
        _ask_about_alternative(snapshot, statuses, proposal, one)._replace(page=_get_page(proposal, one.version))
        for one in statuses.list_open_alternatives(proposal)[:_MAX_ASKED]
        if one in offered and not statuses.is_rejected(proposal, one)
    ]
    return item._replace(
        requests=tuple(requests),
        is_optional=not any(request.members for request in requests) and (is_stuck or not is_text),
    )


def _ends_soon(snapshot: CouncilSnapshot, ballot: Ballot) -> bool:
    """Return whether members can be expected to wait for a running ballot. The snapshot expires when that changes."""
    end = find_standing(snapshot.service, snapshot.council, ballot).end
    return snapshot.has_vote_ended(end - MAX_VOTE_WAIT_MS) and not snapshot.has_vote_ended(end)


def _is_in_vote(snapshot: CouncilSnapshot, wording: Wording) -> bool:
    """Return whether a vote takes the place of agreeing to a wording. The snapshot expires when that changes."""
    for ballot in list_open_votes(snapshot.service, snapshot.council, wording.version.id):
        _ends_soon(snapshot, ballot)
    return find_deciding_vote(snapshot.service, snapshot.council, wording.version.id) is not None


def _ask_about_suggestions(snapshot: CouncilSnapshot, proposal: Proposal) -> Iterator[ActionRequest]:
    for last in list_unanswered_suggestions(snapshot.council, proposal)[-1:]:
        yield ActionRequest("suggestion", snapshot.members & {proposal.author}, last.time, last.author)


def _get_page(proposal: Proposal, version: Version) -> str:
    return f"p/{format_operation_id(proposal.id)}?text={format_operation_id(version.id)}"


def _list_agreed(wording: Wording) -> MemberSet:
    """Return the members who agree to a wording. Empty if it needs one more agreement, which anyone can give again."""
    return NO_MEMBERS if wording.best is None or wording.best.idle else wording.yes


def _list_done(wording: Wording) -> MemberSet:
    """Return the members who have nothing left to sign for a wording."""
    return _list_agreed(wording) - wording.split


def _list_answered(snapshot: CouncilSnapshot, wording: Wording) -> MemberSet:
    """Return the members who agree to a wording, objected to it, or voted on it."""
    ballot_box = snapshot.council.ballot_box
    yes = _list_agreed(wording)
    ballots = (ballot_box.ballots[id] for version in wording.ids for id in ballot_box.adopting.get(version, ()))
    return yes | _list_objectors(snapshot, wording) | {cast.voter for one in ballots for cast in one.casts.values()}


def _ask_about_text(
    snapshot: CouncilSnapshot, statuses: ProposalStatuses, item: PendingItem, proposal: Proposal, text: Wording
) -> Iterator[ActionRequest]:
    """Yield the requests to agree to the proposer's text. Members who reacted to an earlier one are told so."""
    awaited = snapshot.voters - item.answered
    by = text.version.author
    time = text.version.time
    if not item.decides and _is_author_silent(snapshot.council, statuses, proposal, text.version):
        awaited -= {by}
    agreed = (awaited - text.yes) & {member for earlier in statuses.arrange(proposal).earlier for member in earlier.yes}
    id = text.version.id
    comments = _find_earlier_comments(snapshot, proposal, text.version, awaited - agreed)
    # Members whose consent would decide it are asked until they answer.
    yield ActionRequest("proposal", awaited - agreed - comments.keys(), time, by, fresh=not item.decides, version=id)
    yield ActionRequest("changed", agreed, time, by, version=id)
    for who, comment in comments.items():
        says = _CHANGED_SINCE_COMMENT if parse_objection(comment) is None else _CHANGED_SINCE_OBJECTION
        yield ActionRequest("changed", [who], time, by, comment, says=says, version=id)


def _ask_about_copy(wording: Wording) -> Iterator[ActionRequest]:
    """Ask those who agreed to only some of several equal versions, since that can split a majority."""
    versions = (wording.version, *wording.copies)
    copy = max(versions, key=lambda version: version.depth)
    other = next((one.author for one in versions if one.author != copy.author), copy.author)
    for members, named in ((wording.split - {copy.author}, copy.author), (wording.split & {copy.author}, other)):
        if members:
            yield ActionRequest("proposal", members, copy.time, named, fresh=True, says=_PROPOSES_COPY, version=copy.id)


def _ask_about_alternative(
    snapshot: CouncilSnapshot, statuses: ProposalStatuses, proposal: Proposal, wording: Wording
) -> ActionRequest:
    """Tell members of an alternative, or ask them about it once it has enough supporters or lacks only one."""
    council = snapshot.council
    version = wording.version
    count = wording.best
    decides = wording.agree + 1 >= statuses.get_needed(wording)
    awaited = snapshot.voters - _list_answered(snapshot, wording)
    if not decides and _is_author_silent(council, statuses, proposal, version):
        awaited -= {version.author}
    says = _PROPOSES_CHANGE if proposal.id in council.head.adopted else None
    author = statuses.find_origin(proposal, version).author
    support = 1 if proposal.id in council.head.adopted else _MIN_SUPPORT
    if wording.agree < support and not decides:
        return ActionRequest("new-alternative", awaited, version.time, author, fresh=True, says=says)
    assents = [] if count is None else sorted(count.assents, key=council.dag.rows.__getitem__)[:support]
    time = council.time_of(find_last_arrived(snapshot.service, council, [version.id, *assents]))
    return ActionRequest("alternative", awaited, time, author, fresh=not decides, says=says, version=version.id)


def _is_final(council: Council, proposal: Proposal) -> bool:
    """Return whether the proposal is decided and only waits for the tellers, so that no one can withdraw anything."""
    return council.adopted(proposal.id) != council.head.adopted.get(proposal.id)


def _ask_to_withdraw(snapshot: CouncilSnapshot, item: PendingItem, wording: Wording) -> ActionRequest:
    """Ask the author to change or withdraw a wording that everyone has answered and too few support.

    If the author has left, the supporters are asked. If there are none, no one is: it is as good as withdrawn.
    """
    version = wording.version
    asked = snapshot.members & {version.author} or item.answered - _list_objectors(snapshot, wording)
    return ActionRequest("stuck", asked, version.time, version.author)


def _list_objectors(snapshot: CouncilSnapshot, wording: Wording) -> MemberSet:
    return frozenset(list_objections(snapshot.service, snapshot.council, wording.ids))


def _is_author_silent(council: Council, statuses: ProposalStatuses, proposal: Proposal, version: Version) -> bool:
    """Return whether the author of a version never signed their consent to it. They know the text already."""
    pending = council.pending().motions
    adoptions = [fact for fact in statuses.adoptions.get(proposal.id, ()) if get_adoption(fact).version == version.id]
    signers = {member for fact in adoptions if fact.id in pending for member, _ in pending[fact.id].assents.values()}
    signers |= {fact.membership for fact in adoptions if fact.membership and _is_motion_void(council, fact)}
    # The author of a draft has to learn that someone else has ended it.
    if proposal.id in council.annotations.drafted:
        return False
    return version.author not in signers and not _is_from_lost_device(council, version)


def _is_from_lost_device(council: Council, version: Version) -> bool:
    """Return whether the device that signed a version was revoked. Its author's consent may have been lost with it."""
    author = council.head.members.get(version.author)
    device = council.standings.all[council.dag.standing[council.dag.rows[version.id]]].key
    return author is not None and device not in author.devices


def _is_motion_void(council: Council, fact: GoverningOperation) -> bool:
    """Return whether the motion `fact` is void because its author has new keys. The author then has to agree again."""
    return fact.id not in council.settled and fact.id not in council.pending().motions


def _find_earlier_comments(
    snapshot: CouncilSnapshot, proposal: Proposal, text: Version, members: MemberSet
) -> dict[bytes, str]:
    """Map those `members` who commented on an earlier text, but not on the present one, to the text of their comment.

    If they wrote several, that is their objection or else the last one.
    """
    discussion = snapshot.council.discussion
    behind = members - {text.author, *(discussion.remarks[id].author for id in discussion.thread.get(text.id, ()))}
    comments = dict[bytes, str]()
    for version in reversed(list_bases(proposal, text)):
        for id in discussion.thread.get(version.id, ()):
            author = discussion.remarks[id].author
            comment = comment_text(snapshot.service, snapshot.council, id) if author in behind else None
            if comment is not None and (
                parse_objection(comment) is not None or parse_objection(comments.get(author)) is None
            ):
                comments[author] = comment
    return comments


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "proposal": ItemKind(
            7, gettext_noop("%(name)s proposes this."), ("say", "agree"), "p/{id}", "moot show {id}", section="waiting"
        ),
        "handed-over": ItemKind(
            6,
            gettext_noop("We left this to your committee. One of you has to start its vote."),
            ("look",),
            "p/{id}",
            "moot show {id}",
        ),
        "stuck": ItemKind(
            6,
            gettext_noop("Everyone has answered, but too few agree. Change it, or withdraw it."),
            ("see-new",),
            "",
            "moot show {id}",
        ),
        "changed": ItemKind(
            3,
            gettext_noop("%(name)s changed the text after you agreed. Do you still agree?"),
            ("see-new", "agree"),
            "p/{id}",
            "moot show {id}",
        ),
        "carried": ItemKind(
            3,
            gettext_noop("Another change was decided first. Do you still agree to the change by %(name)s?"),
            ("look",),
            "p/{id}",
            "moot show {id}",
        ),
        "overlap": ItemKind(
            3,
            gettext_noop(
                "The change by %(name)s is not decided: another one changed the same place first. Anyone can choose a new wording."
            ),
            ("look",),
            "p/{id}",
            "moot show {id}",
            section="waiting",
        ),
        "suggestion": ItemKind(
            6, gettext_noop("%(name)s suggests a change to your text."), ("look",), "p/{id}", "moot show {id}"
        ),
        "alternative": ItemKind(
            7,
            gettext_noop("%(name)s proposes a different text."),
            ("look",),
            "p/{id}",
            "moot show {id}",
            section="waiting",
        ),
        "new-alternative": ItemKind(
            7, gettext_noop("%(name)s proposes a different text."), ("look",), "p/{id}", "moot show {id}"
        ),
    },
    undo_operations={
        "proposal.open": "proposal.withdraw",
        "motion.assent": "motion.withdraw",
        "proposal.amend": "talk.erase",
    },
)
