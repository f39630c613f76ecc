"""Texts that members propose to a council above, and how far the delegates have taken them.

A member asks with a `talk.about` that names the destination and a version in her own council's log. In each council on
the way, the delegate makes a draft of it and asks in the same way. A copy is recognised by its content alone, so that
no one can pass off other words as that text.
"""

from typing import Literal, NamedTuple

from msgspec.structs import replace

from folkmoot.engine.councils.history_index import find_adoption
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.formats.parsing.matters import select_matter
from folkmoot.views.messages.discussion.attachments import find_missing_part, list_operation_files, proposal_title
from folkmoot.views.messages.discussion.current_text import find_base_version, is_version_erased
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.discussion.alternatives import compute_wording_digest
from folkmoot.views.queries.federation.departures import (
    find_departure,
    get_earliest,
    is_before_departure,
    list_all_parents,
)
from folkmoot.views.queries.federation.destinations import (
    HIGHEST,
    find_amended_council,
    find_next_council,
    is_highest,
    map_destinations,
)
from folkmoot.views.queries.federation.mandates import list_delegate_seats
from folkmoot.views.queries.federation.matters import group_seats_by_matter
from folkmoot.views.queries.federation.upward_suggestions import (
    list_suggested_copies,
    map_amended_versions,
    read_reason,
    read_wording,
)
from folkmoot.views.schemas.upward_proposals import LatestCopy, UpwardPlanAnswer, UpwardProposalAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.anchors import Anchor
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.council.operations.talks import About
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id


class _Request(NamedTuple):
    """The parent to which a text goes next, and the anchor that asks for that, if there is one.

    left_at: when the reader's way to that parent ended (ms), or None. She learns nothing that happened there later.
    """

    parent: bytes
    anchor: Anchor | None = None
    left_at: int | None = None

    def may_learn(self, time: int) -> bool:
        """Return whether the reader may know what happened in the parent at this time (ms)."""
        return is_before_departure(time, self.left_at)


class _Copy(NamedTuple):
    """A delegate's proposal that began with the words of a text from below.

    version: its present wording.
    passed: the version that the next delegate is asked to take up, if any.
    is_intact: whether it stands, and the original words can still be decided, or were.
    is_done: whether those words are moved in their destination, or passed on in a council on the way.
    """

    id: bytes
    version: bytes
    passed: bytes | None
    is_intact: bool
    is_done: bool
    withdrawn_at: int | None


def list_upward_proposals(
    service: CouncilSource, home: Council, proposal: bytes | None = None
) -> list[UpwardProposalAnswer]:
    """List the texts that members of `home` propose further up, and those that were taken up before that ended.

    proposal: list only the versions of this one.
    """
    requests = _map_requests(service, home).items()
    wanted = {about: one for about, one in requests if proposal in (None, home.discussion.proposal_of[about.on])}
    return _build_answers(service, home, wanted)


def list_current_proposals(service: CouncilSource, home: Council, since: int) -> list[UpwardProposalAnswer]:
    """Return `list_upward_proposals` without the texts for former parents, and those withdrawn by `since` (ms)."""
    wanted = dict[About, _Request]()
    for about, request in _map_requests(service, home).items():
        withdrawn_at = _find_withdrawal_time(home, about.on)
        if request.parent in home.head.parents and (withdrawn_at is None or withdrawn_at > since):
            wanted[about] = request
    return _build_answers(service, home, wanted)


def _build_answers(
    service: CouncilSource, home: Council, requests: dict[About, _Request]
) -> list[UpwardProposalAnswer]:
    """Follow these texts. A request that ended before it was taken up is left out."""
    texts = (_build_answer(service, home, about, request) for about, request in requests.items())
    return [one for one in texts if one.last_copy or (one.withdrawn_at is None and not one.has_left)]


def _find_withdrawal_time(council: Council, version: bytes) -> int | None:
    """Return when the proposal of a version was withdrawn (ms), or None if it stands."""
    proposal = council.discussion.proposals[council.discussion.proposal_of[version]]
    return min(map(council.time_of, proposal.withdrawn)) if council.withdrawn(proposal.id) else None


def list_proposed_up(service: CouncilSource, home: Council) -> set[bytes]:
    """Return the proposals of which a member of `home` has proposed a version to a council above."""
    return {
        home.discussion.proposal_of[about.on]
        for about, request in _map_requests(service, home).items()
        if request.left_at is None or _build_answer(service, home, about, request).last_copy
    }


def can_propose_up(home: Council, version: bytes) -> bool:
    """Return whether this is a version in `home` that was neither withdrawn nor erased."""
    proposal = home.discussion.proposal_of.get(version)
    if proposal is None or is_version_erased(home, version):
        return False
    return proposal in home.head.adopted or not home.withdrawn(proposal)


def build_upward_plan(
    service: CouncilSource, council: Council, me: bytes, version: bytes, destination: bytes | None, matter: str = ""
) -> UpwardPlanAnswer:
    """Return how the member `me` of `council` brings a version one tier up. Raise `Refused` if she cannot.

    council: the one that has the version, or else the parent, in which `me` is that council's seat.
    destination: by default the only council to which the text is proposed, or else the only parent.
    matter: the subject as typed. Only the motion in the destination can name one.
    """
    home = council
    member = council.head.members.get(Membership(me))
    if version not in council.discussion.proposal_of and member is not None and member.seat is not None:
        home = service.councils.get(member.person, council)
    if not can_propose_up(home, version):
        raise Refused("upward-text", "Your council has no such text, or it was withdrawn or deleted.")
    requests = {about: one for about, one in _map_requests(service, home).items() if one.left_at is None}
    asked = {about.council: one.parent for about, one in requests.items() if about.on == version}
    bases = (end for end in asked if find_amended_council(service, home, end))
    base = next(bases, map_amended_versions(service, home).get(home.discussion.proposal_of[version]))
    is_plain = destination in asked or (home is not council and council.id in asked)
    if base is not None and not is_plain:
        ends = {base}
    elif home is council:
        ends = {destination} if destination else set(asked or home.head.parents)
    elif destination and find_next_council(service, home, destination) == council.id:
        ends = {destination}
    else:
        ends = {end for end, parent in asked.items() if parent == council.id and council.id not in asked} or {
            council.id
        }
    if len(ends) != 1 or (parent := find_next_council(service, home, min(ends))) is None:
        problem = "several federations. Name one" if len(ends) > 1 else "no such federation"
        raise Refused("upward-parent", f"{home.charter.name} belongs to {problem}.")
    amended = find_amended_council(service, home, min(ends))
    if amended is not None and not can_propose_up(amended, min(ends)):
        raise Refused("upward-text", "The text that this would change was withdrawn or deleted.")
    if amended is not None and matter:
        raise Refused("upward-matter", "A suggestion cannot change the subject of a text.")
    about = About(min(ends), version)
    status = _build_answer(service, home, about, requests.get(about, _Request(parent)))
    if status.title is None or find_missing_part(service, home, version):
        raise Refused("upward-missing", "A part of this text has not arrived, or was deleted.")
    above = {one.id for one, _ in list_delegate_seats(service, home, me)}
    is_suggested = amended is not None and amended.id == parent
    copied = list[tuple[str, int]]()
    if status.copy and not is_suggested:
        copied = _list_parts(service.councils[parent], parse_operation_id(status.copy))
    is_delegate = home is not council or parent in above
    is_moving = is_delegate and status.destination == status.parent and not is_suggested
    matters = list(group_seats_by_matter(service.councils[parent])) if is_moving else []
    if matter and (home is council or not is_moving):
        raise Refused(
            "upward-matter",
            f"The subject is chosen in {status.destination_name}, by the delegate who takes the text up there.",
        )
    return UpwardPlanAnswer(
        status=status,
        is_delegate=is_delegate,
        parts=_list_parts(home, version),
        copied_parts=copied,
        files=list_operation_files(service, home, version),
        matters=matters,
        matter=matter and select_matter(matter, matters, status.parent_name),
        changes_title=amended is not None and read_wording(service, amended, about.council)[0] != status.title,
        reason=None if amended is None else read_reason(service, home, version),
    )


def _list_parts(council: Council, id: bytes) -> list[tuple[str, int]]:
    proposal = council.discussion.proposals[council.discussion.proposal_of[id]]
    version = proposal.versions[id]
    titled = proposal.titled(id) or version
    rest = [(format_operation_id(id), index) for index in (version.body.text, *(version.body.files or ()))]
    return [(format_operation_id(titled.id), titled.body.title or 0), *rest]


def _map_requests(service: CouncilSource, home: Council) -> dict[About, _Request]:
    """Return the requests, even if their text was withdrawn, or `home` has left the parent.

    A member replaces her own, but never someone else's, by naming another version or another tier on the same way.
    """
    anchors = [one for one in home.anchors.operations.values() if one.body.on in home.discussion.proposal_of]
    ways = {end: _find_way(service, home, end) for end in {one.body.council for one in anchors}}
    latest = {
        (one.author, way.parent, home.discussion.proposal_of[one.body.on]): (one.body, way._replace(anchor=one))
        for one in sorted(anchors, key=lambda one: (one.depth, one.id))
        if (way := ways[one.body.council]) is not None
    }
    return {about: request for about, request in reversed(latest.values()) if not is_version_erased(home, about.on)}


def _find_way(service: CouncilSource, home: Council, destination: bytes) -> _Request | None:
    """Return the parent through which texts reach a destination, or did until a council on the way left."""
    amended = find_amended_council(service, home, destination)
    if amended is not None and not can_propose_up(amended, destination):
        return None
    if (parent := find_next_council(service, home, destination)) is not None:
        return _Request(parent, left_at=find_departure(service, home, parent))
    for id in list_all_parents(home):
        left_at = find_departure(service, home, id)
        if left_at is not None and destination in (id, HIGHEST):
            return _Request(id, left_at=left_at)
        middle = service.councils.get(id)
        if middle is not None and destination in list_all_parents(middle):
            return _Request(id, left_at=get_earliest(left_at, find_departure(service, middle, destination)))
    return None


def _follow_onward(
    service: CouncilSource, about: About, request: _Request, copy: _Copy, below: tuple[bytes, ...]
) -> UpwardProposalAnswer | None:
    """Follow the copy that a council on the way has passed on. None if it has not, or cannot."""
    middle = service.councils[request.parent]
    if copy.passed is None or (way := _find_way(service, middle, about.council)) is None:
        return None
    anchor = middle.anchors.operations[middle.anchors.about(about.council, copy.passed)[-1]]
    onward = _Request(way.parent, anchor, get_earliest(request.left_at, way.left_at))
    return _build_answer(service, middle, About(about.council, copy.passed), onward, below)


def _build_answer(
    service: CouncilSource, home: Council, about: About, request: _Request, below: tuple[bytes, ...] = ()
) -> UpwardProposalAnswer:
    """Follow a text as far as the logs are here. below: the councils that it has passed, which may form a circle."""
    names = PeopleNames(service, home)
    proposal = home.discussion.proposals[home.discussion.proposal_of[about.on]]
    parent = service.councils.get(request.parent)
    version = proposal.versions[about.on]
    wording = compute_wording_digest(service, home, proposal, version)
    copies = [] if parent is None or wording is None else _list_copies(service, home, parent, wording)
    if parent is not None and about.council == HIGHEST and _ends_in(service, parent, copies):
        about = About(parent.id, about.on)
    target = find_amended_council(service, home, about.council)
    destination = about.council if target is None else target.id
    if parent is None or wording is None:
        found = []
    elif parent is target:
        suggested = list_suggested_copies(service, home, about.on, parent, about.council)
        found = [_Copy(id, id, None, is_intact=True, is_done=True, withdrawn_at=None) for id in suggested]
    else:
        found = _read_copies(service, parent, copies, about.council, request)
    intact = [one for one in found if one.is_intact]
    moved = [one for one in intact if one.is_done]
    amended = [one for one in found if not one.is_intact and one.withdrawn_at is None]
    changed = format_operation_id(amended[0].id) if amended and not intact else None
    followed = next(iter(moved or amended or ([] if intact else found)), None)
    reached = names.council(home.id)
    arrived = None
    latest = None
    if parent is not None and followed is not None:
        reached = names.council(parent.id)
        latest = _describe_copy(names.council(parent.id), followed)
        if parent.id == destination:
            arrived = format_operation_id(followed.id) if moved else None
        elif parent.id not in below and (
            onward := _follow_onward(service, about, request, followed, (*below, home.id))
        ):
            if moved:
                arrived = onward.arrived
                changed = onward.changed
            if onward.last_copy is not None:
                amended_in = onward.last_copy.amended_in or latest.amended_in
                reached = onward.reached
                latest = replace(onward.last_copy, amended_in=amended_in)
    known = {} if destination in service.councils else map_destinations(service, home)
    known[HIGHEST] = reached if arrived else names.language.gettext("the highest council")
    state: Literal["waiting", "taken up", "unknown"] = "taken up" if moved else "waiting"
    if parent is None or wording is None:
        state = "unknown"
    copy = format_operation_id((moved or intact)[0].id) if intact else None
    return UpwardProposalAnswer(
        council=format_operation_id(home.id),
        council_name=names.council(home.id),
        parent=format_operation_id(request.parent),
        parent_name=names.council(request.parent),
        proposal=format_operation_id(proposal.id),
        version=format_operation_id(version.id),
        title=proposal_title(service, home, proposal, version),
        by=None if request.anchor is None else names.person(request.anchor.author),
        time=0 if request.anchor is None else request.anchor.time,
        state=state,
        copy=copy,
        changed=changed,
        destination=format_operation_id(destination),
        destination_name=known.get(destination) or names.council(destination),
        amends=None if target is None else format_operation_id(about.council),
        reached=reached,
        arrived=arrived,
        last_copy=latest,
        withdrawn_at=_find_withdrawal_time(home, about.on),
        has_left=request.left_at is not None,
    )


def _read_copies(
    service: CouncilSource, parent: Council, copies: list[Proposal], destination: bytes, request: _Request
) -> list[_Copy]:
    """Read the copies that the reader may know of. One that was withdrawn before a request is no answer to it."""
    asked_at = 0 if request.anchor is None else request.anchor.time
    known = (one for one in copies if request.may_learn(parent.time_of(one.id)))
    found = (_read_copy(service, parent, one, destination, request) for one in known)
    return [one for one in found if one.withdrawn_at is None or one.withdrawn_at >= asked_at]


def _find_copy_end(parent: Council, copy: Proposal, request: _Request) -> int | None:
    """Return when a copy was withdrawn or erased (ms). None if it stands, as far as the reader may know."""
    if can_propose_up(parent, copy.id):
        return None
    operations = copy.withdrawn or parent.discussion.erasures.get(copy.id) or [copy.id]
    time = min(map(parent.time_of, operations))
    return time if request.may_learn(time) else None


def _read_copy(service: CouncilSource, parent: Council, copy: Proposal, destination: bytes, request: _Request) -> _Copy:
    withdrawn_at = _find_copy_end(parent, copy, request)
    versions = [one.id for one in copy.ordered() if request.may_learn(parent.time_of(one.id))]
    base = find_base_version(parent, copy).id
    if base not in versions:
        base = copy.id
    if parent.id == destination:
        passed = None
        done = [id for id in versions if _is_moved(service, parent, id)]
        if request.left_at is not None:
            done.append(copy.id)  # Our delegate's agreement ended with her seat.
        later = [id for id in versions[versions.index(base) :] if id in done]
        version = later[-1] if later and base not in later else base
    else:
        done = [id for id in versions if parent.anchors.about(destination, id)]
        passed = done[-1] if done else None
        version = passed or base
    is_intact = withdrawn_at is None and (version == base == copy.id or find_adoption(parent, copy.id) is not None)
    return _Copy(copy.id, version, passed, is_intact, copy.id in done, withdrawn_at)


def _describe_copy(council_name: str, copy: _Copy) -> LatestCopy:
    return LatestCopy(
        version=format_operation_id(copy.version),
        council_name=council_name,
        is_passing=copy.passed is not None and copy.withdrawn_at is None,
        amended_in=None if copy.version == copy.id else council_name,
        withdrawn=copy.withdrawn_at is not None,
        withdrawn_at=copy.withdrawn_at,
    )


def _ends_in(service: CouncilSource, parent: Council, copies: list[Proposal]) -> bool:
    """Return whether a text for the highest council stays in `parent`, which may have joined another since it came."""
    stayed = (one for one in copies if not parent.anchors.about(HIGHEST, one.id))
    return is_highest(parent) or any(_is_moved(service, parent, one.id) for one in stayed)


def _list_copies(service: CouncilSource, home: Council, parent: Council, wording: tuple[str, bytes]) -> list[Proposal]:
    """List the proposals of our delegates whose first version has this digest, by id."""
    seats = parent.branch.seats_of(home.id)
    ours = (one for one in parent.discussion.proposals.values() if one.author in seats)
    same = (one for one in ours if compute_wording_digest(service, parent, one, one.versions[one.id]) == wording)
    return sorted(same, key=lambda one: one.id)


def _is_moved(service: CouncilSource, parent: Council, version: bytes) -> bool:
    """Return whether a version was adopted, was put to a vote that has not failed, or has a delegate's agreement."""
    ballots = (parent.ballot_box.ballots[id] for id in parent.ballot_box.adopting.get(version, ()))
    motions = parent.pending().motions.values()
    return (
        find_adoption(parent, version) is not None
        or any(find_standing(service, parent, one).phase not in ("waiting", "failed") for one in ballots)
        or any(
            isinstance(one.effect, Adopt) and one.effect.version == version and parent.count(one).yes for one in motions
        )
    )
