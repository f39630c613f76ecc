"""What ballots say about a wording. A text can be decided by a vote or by agreeing, and neither may
ignore the other.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.formats.texts.places import shorten
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import find_counted_votes
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballot_texts import list_ballot_versions
from folkmoot.views.queries.ballots.handovers import find_deciding_committee
from folkmoot.views.queries.cache import cached_by_proposals_and_ballots
from folkmoot.views.queries.discussion.alternatives import is_same_wording
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.views.queries.discussion.proposal_status import trace_version
from folkmoot.views.queries.discussion.text_changes import list_assents, locate_version
from folkmoot.views.queries.outcomes.setbacks import find_text_setback
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.time_units import DAY_MS

MAX_VOTE_WAIT_MS: Final = 31 * DAY_MS
"""How long before its end a vote on a text takes the place of agreeing.
One member could otherwise shelve it for years.
"""
_VOTING: Final = gettext_noop("We are voting on this text. If enough of us agree here, that vote no longer counts.")
_VOTED_DOWN: Final = gettext_noop(
    "A vote did not approve this text. If enough of us agree here, we overrule that vote."
)
_HANDED_OVER: Final = gettext_noop(
    "We left this to a committee. If enough of us agree here, it passes whatever the committee decides."
)


class Block(NamedTuple):
    """A member's answer that they cannot live with a text, with the id of that vote."""

    member: Membership
    cast: bytes


@cached_by_proposals_and_ballots
def map_version_ballots(council: Council) -> Mapping[bytes, list[bytes]]:
    """Map each version to the ids of the ballots that name it or would adopt it, except endorsements."""
    ballots = defaultdict[bytes, list[bytes]](list)
    for ballot in council.ballot_box.ballots.values():
        for version in () if ballot.endorsing else list_ballot_versions(council, ballot):
            ballots[version].append(ballot.id)
    return dict(ballots)


def _list_voted_copies(service: CouncilSource, council: Council, id: bytes) -> list[bytes]:
    """List the versions that have the same wording as `id`, and were ever put to a vote."""
    versions = locate_version(council, id)[0].versions
    voted = map_version_ballots(council)
    return [one for one in versions if one in voted and is_same_wording(service, council, id, one)]


def _list_ballots(council: Council, versions: Iterable[bytes]) -> list[Ballot]:
    return [council.ballot_box.ballots[id] for one in versions for id in map_version_ballots(council).get(one, ())]


def list_open_votes(service: CouncilSource, council: Council, id: bytes) -> list[Ballot]:
    """List the open ballots that would adopt the wording of the version `id`, the one that ends first at the start."""
    ballots = _list_ballots(council, _list_voted_copies(service, council, id))
    standings = {one: find_standing(service, council, one) for one in ballots if one.adopts and one.final is None}
    running = [one for one, standing in standings.items() if standing.phase == "open"]
    return sorted(running, key=lambda one: (standings[one].end, one.id))


def find_deciding_vote(service: CouncilSource, council: Council, id: bytes) -> Ballot | None:
    """Return the open ballot to which the pages lead, instead of asking members to agree to the version `id`.

    It has to end within a month, and to ask more than half of those who have a vote.
    """
    for ballot in list_open_votes(service, council, id):
        voters = sum(member.has_vote for member in council.head.members.values())
        end = find_standing(service, council, ballot).end
        if end - MAX_VOTE_WAIT_MS <= service.earliest_clock() and 2 * len(ballot.roll) > voters:
            return ballot
    return None


def find_overruling_warning(service: CouncilSource, council: Council, id: bytes) -> str | None:
    """Return an untranslated warning if agreeing to the version `id` goes past a vote, a result or a committee."""
    if list_open_votes(service, council, id):
        return _VOTING
    setback = find_text_setback(service, council, _list_voted_copies(service, council, id), ())
    if setback is not None and setback.is_rejection:
        return _VOTED_DOWN
    proposal, _ = locate_version(council, id)
    return _HANDED_OVER if find_deciding_committee(service, council, proposal) else None


def list_blocks(council: Council, id: bytes, versions: Collection[bytes]) -> list[Block]:
    """List the blocks in votes on `versions`, unless their member has since voted otherwise, or agreed to `id`.

    Hidden votes appear once they are counted, and secret ones never.
    """
    answers = list[tuple[bytes, bytes, Block | None]]()
    for ballot in _list_ballots(council, {id, *versions}):
        is_hidden_vote = ballot.body.hidden and not (ballot.secret or ballot.withdrawn())
        opened = (find_counted_votes(ballot) if is_hidden_vote else None) or {}
        for cast in ballot.casts.values():
            member = ballot.now(Membership(cast.voter))
            choice = opened.get(cast.id, cast).choice
            answers.append((cast.id, member, Block(member, cast.id) if choice == "block" else None))
    if not any(block for *_, block in answers):
        return []
    assents = list_assents(council, locate_version(council, id)[0])
    answers += [(assent, who, None) for who, assent, basis in assents if basis == (id, "agreed")]
    dag = council.dag
    answers = sorted(
        (one for one in answers if one[0] in dag.rows), key=lambda one: (dag.depth[dag.rows[one[0]]], one[0])
    )
    latest = {who: block for _, who, block in answers}
    return [block for block in latest.values() if block and block.member in council.head.members]


def read_vote_reason(service: CouncilSource, council: Council, cast: bytes) -> str | None:
    """Return the reason that a member gave with a vote. None if there is none, or if it is erased or hidden."""
    envelope = None if is_hidden(council, cast) else service.find_envelope(council.id, cast)
    return None if envelope is None else attachment_text(service, council, cast, envelope.operation.body.get("reason"))


def format_blocks(
    service: CouncilSource, council: Council, names: PeopleNames, id: bytes, *, reasons: bool = True
) -> list[str]:
    """Return a line for terminals about each block of the wording of the version `id`."""
    versions = [*_list_voted_copies(service, council, id), *trace_version(service, council, names, id)[1]]
    lines = list[str]()
    for block in list_blocks(council, id, versions):
        reason = read_vote_reason(service, council, block.cast) if reasons else None
        lines.append(
            f"Blocked in a vote by {names.person(block.member).name}" + (f": {shorten(reason)}" if reason else ".")
        )
    return lines


def format_vote_warnings(service: CouncilSource, council: Council, names: PeopleNames, id: bytes) -> list[str]:
    """Return what a terminal says about votes before a member agrees to the version `id`."""
    return [
        *format_blocks(service, council, names, id),
        *filter(None, [find_overruling_warning(service, council, id)]),
        *(
            f"To see the vote: moot show {format_operation_id(one.id)}"
            for one in list_open_votes(service, council, id)[:1]
        ),
    ]
