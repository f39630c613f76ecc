"""An assembly in session: the open votes on members' phones, and the chair's buttons for opening more."""

from collections.abc import Iterable, Sequence
from functools import partial
from typing import Any, Final, NamedTuple, cast

from litestar import post
from litestar.params import FromPath, JSONBody
from msgspec import Struct

from folkmoot.errors import Refused
from folkmoot.features.assembly import queries
from folkmoot.features.assembly.queries import ItemStatus
from folkmoot.features.assembly.share_messages import describe_needed_shares, is_quorate
from folkmoot.views.messages.ballots.ballot_status import describe_extension
from folkmoot.views.messages.ballots.door_needs import count_effective_turnout, describe_effective_turnout
from folkmoot.views.messages.ballots.fate_lines import FateSetting
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots import proxies
from folkmoot.views.queries.ballots.ballot_texts import build_pinned_text
from folkmoot.views.queries.ballots.ballots import build_ballot_line, build_vote_draft
from folkmoot.views.queries.ballots.turnout import count_needed_voters, count_share_turnout
from folkmoot.views.queries.ballots.vote_fate import (
    BallotFacts,
    build_last_answer,
    build_proxy_answer,
    list_proxy_votes,
    list_settling_needs,
)
from folkmoot.views.queries.ballots.votes import list_answered
from folkmoot.views.queries.cache import share_among_visitors
from folkmoot.views.queries.motions.redundant_actions import list_absent_members
from folkmoot.views.schemas.ballots import PinnedText
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot.views.schemas.votes import SealingAnswer
from folkmoot.web import hooks
from folkmoot.web.components.ballots.ballot_form import BallotForm, build_ballot_form
from folkmoot.web.components.ballots.ballot_notes import list_ballot_notes
from folkmoot.web.components.ballots.cancellations import Cancellation, build_cancellation
from folkmoot.web.components.ballots.own_line import OwnLine, build_own_line, get_ticked_choice
from folkmoot.web.components.ballots.secret_votes import describe_ballot_secrecy
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.council.assembly.charter_rules import AssemblyRules
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from folkmoot_protocol.tellers.ballot_question import BallotQuestion

VOTE_MINUTES: Final = (1, 2, 3, 5, 10)
"""The lengths of a vote that the chair can choose, in minutes."""
USUAL_MINUTES: Final = 2
_SIMPLE_SHAPES: Final = ("answer", "ticks", "candidates")
"""The types of ballot form in which members can vote for themselves and as proxies on one page."""


def list_vote_minutes(rules: AssemblyRules) -> list[int]:
    """List the durations, in minutes, for which an assembly's chair can open a vote.

    They are `VOTE_MINUTES`, with any that is below the rules' minimum raised to that minimum.
    """
    shortest = -(-rules.vote // 60)
    return sorted({max(shortest, minutes) for minutes in VOTE_MINUTES})


class RepresentedVoter(NamedTuple):
    """A person for whom the reader votes: themselves, or a member whose proxy they are.

    who: None for the reader.
    form: the ballot form, with the choice made so far.
    line: what has become of the last answer for this person, if there is one.
    """

    who: PersonAnswer | None
    form: BallotForm
    line: OwnLine | None


class OpenVote(NamedTuple):
    """An open vote on an agenda item, as the page shows it.

    ballots: the ids of all open ballots on the item, which one press answers together.
    counted: the id of the one whose voters `answered` counts.
    ends: the deadline, in ms.
    needed: how many people have to take part.
    shares: that quorum in words if shares are counted, otherwise empty.
    answerers: the reader, if they may vote, and everyone whose proxy they are.
    is_simple: whether the page includes the form; otherwise members vote on the ballot's own page.
    secrecy: from `describe_ballot_secrecy`.
    missing: the names of those who have not voted.
    text: the version that the vote adopts, if any.
    extension: why the vote was extended, or empty.
    notes: from `list_ballot_notes`.
    effective_turnout: `needed` as a sentence.
    replaced: the names of those for whom the reader has voted and cannot vote now, each with her line.
    """

    status: ItemStatus
    ballots: list[str]
    counted: str
    ends: int
    answered: int
    people: int
    needed: int
    shares: str
    is_quorate: bool
    answerers: list[RepresentedVoter]
    is_simple: bool
    is_secret: bool
    secrecy: list[str]
    missing: list[str]
    text: PinnedText | None
    extension: str
    is_overtime: bool
    notes: list[str]
    effective_turnout: str
    replaced: list[tuple[str, OwnLine]]
    cancel: Cancellation | None
    setting: FateSetting

    @property
    def key(self) -> str:
        """The suffix for the ids of its parts of the page, so that an update never swaps in another vote's form.

        It is the whole id, since a chair could search for two openings whose ids end alike.
        """
        return self.ballots[0]


def list_open_votes(visit: Visit, assembly: Assembly, items: Sequence[ItemStatus]) -> list[OpenVote]:
    """List the votes that are open now on an assembly's agenda items, the earliest deadline first."""
    votes = [
        _build_open_vote(visit, assembly, status, ballots)
        for status in items
        if status.state == "open"
        for ballots in queries.group_open_ballots(visit.service, visit.council, status)
    ]
    return sorted(votes, key=lambda vote: (vote.ends, vote.status.place))


class _Turnout(NamedTuple):
    """Who has voted on an agenda item, which is the same for all readers. `OpenVote` explains the fields."""

    answered: int
    needed: int
    shares: str
    is_quorate: bool
    missing: list[str]


def _count_turnout(names: PeopleNames, council: Council, ballot: ItemBallot) -> _Turnout:
    answered = list_answered(council, ballot)
    shares = count_share_turnout(ballot, answered)
    return _Turnout(
        answered=len(answered),
        needed=count_effective_turnout(council, ballot, count_needed_voters(ballot, len(ballot.roll))),
        shares="" if shares is None else describe_needed_shares(shares, names.language),
        is_quorate=is_quorate(ballot, answered),
        missing=_name_non_voters(names, council, queries.list_asked(council, ballot) - answered),
    )


def _build_open_vote(visit: Visit, assembly: Assembly, status: ItemStatus, ballots: list[ItemBallot]) -> OpenVote:
    council = visit.council
    ballot = ballots[0]
    count = partial(_count_turnout, visit.names, council, ballot)
    turnout = share_among_visitors(visit.service, (_Turnout, ballot.id), count)
    line = build_ballot_line(visit.service, council, visit.names, ballot)
    ends = line.end
    language = visit.names.language
    question = build_shown_question(visit.names, ballot)
    setting = FateSetting(
        question, ends, line.counting, is_extended=line.missed is not None, all_answered=line.all_answered
    )
    owners = proxies.list_owners(council, assembly, visit.me)
    effective_turnout = describe_effective_turnout(turnout.needed, language)
    return OpenVote(
        status=status,
        ballots=[format_operation_id(other.id) for other in reversed(ballots)],
        counted=format_operation_id(ballot.id),
        ends=ends,
        answered=turnout.answered,
        people=len(ballot.roll),
        needed=turnout.needed,
        shares=turnout.shares,
        is_quorate=turnout.is_quorate,
        is_simple=build_ballot_form(question, visit.me, ballot.id).shape in _SIMPLE_SHAPES,
        is_secret=ballot.secret,
        secrecy=describe_ballot_secrecy(visit, ballot),
        missing=turnout.missing,
        text=None if ballot.adopts is None else build_pinned_text(visit.service, council, visit.names, ballot.adopts),
        extension=describe_extension(line, get_reader(visit)),
        is_overtime=line.overtime,
        notes=[note for note in list_ballot_notes(visit, ballot) if note != effective_turnout],
        effective_turnout=effective_turnout,
        cancel=build_cancellation(visit, ballot),
        setting=setting,
        **build_own_answers(visit, ballot, setting, owners),
    )


def build_own_answers(
    visit: Visit, ballot: ItemBallot, setting: FateSetting, appointers: Sequence[Membership]
) -> dict[str, Any]:
    """Return the fields of an `OpenVote` that depend on its reader.

    appointers: the members whose proxy she is.
    """
    council = visit.council
    facts = BallotFacts(visit.service, council, ballot)
    question = cast("BallotQuestion", setting.question)  # `_build_open_vote` made it.

    def represent(member: Membership) -> RepresentedVoter:
        is_own = member == visit.me
        last = (
            build_last_answer(facts, member, ballot.own(member))
            if is_own
            else build_proxy_answer(facts, member, visit.me)
        )
        form = build_ballot_form(question, member, ballot.id, get_ticked_choice(last))
        form = form._replace(is_barred=ballot.is_barred(visit.me) or ballot.is_barred(member))
        return RepresentedVoter(
            None if is_own else visit.names.person(member), form, build_own_line(visit, last, setting, form)
        )

    owners = [
        owner for owner in appointers if owner in ballot.roll and not proxies.list_own_votes(council, ballot, owner)
    ]
    answerers = [represent(member) for member in (visit.me, *owners)]
    voted_for = {ballot.now(vote.owner) for vote in ballot.proxy_votes.values() if vote.voter == visit.me}
    former = map(represent, sorted(voted_for - set(owners)))
    return {
        "answerers": answerers if visit.me in ballot.roll else answerers[1:],
        "replaced": [(one.who.name, one.line) for one in former if one.who and one.line],
    }


def _name_non_voters(names: PeopleNames, council: Council, members: Iterable[bytes]) -> list[str]:
    """List the names of the members who have not voted on an agenda item, with "(away)" after absent ones."""
    away = list_absent_members(council)
    listed = []
    for member in members:
        name = names.person(member).name
        listed.append(names.language.gettext("%(name)s (away)", name=name) if member in away else name)
    return sorted(listed, key=str.casefold)


class ProxyDraft(Struct, frozen=True):
    """The fields, apart from the choice, of a vote that a proxy casts for another member.

    revision: 0, or one more than that of the vote that it replaces.
    replaces: the id of that earlier vote, or None.
    given: the id of the operation in which the member appointed the proxy.
    secret: the data for encrypting the choice in a secret ballot, otherwise None.
    needs: what the vote has to follow, so that the proxy is not asked again.
    """

    revision: int
    replaces: str | None
    given: str
    secret: SealingAnswer | None
    needs: list[str]


@post("/c/{council:str}/b/{ballot:str}/proxy/{owner:str}", status_code=200, sync_to_thread=False)
def draft_proxy_vote(visit: VisitDependency, ballot: FromPath[str], owner: FromPath[str]) -> ProxyDraft:
    """Return the fields of the vote that the signed-in member casts as the proxy of the member `owner`."""
    item_ballot = visit.council.ballot_box.ballots.get(parse_operation_id(ballot))
    member = Membership(parse_operation_id(owner))
    if not isinstance(item_ballot, ItemBallot):
        raise Refused("ballot", "That vote is not part of an assembly.")
    assembly = queries.get_assembly(visit.council, item_ballot.body.call)
    # This raises `Refused` if the vote has ended, or if the member cannot vote in it.
    draft = build_vote_draft(visit.service, visit.council, item_ballot, member, None)
    appointment = proxies.find_given_proxy(visit.council, assembly, member)
    if appointment is None or proxies.find_proxy(visit.council, assembly, member) != visit.me:
        raise Refused("cast-proxy", "That member did not ask the reader to vote.")
    replaced = proxies.find_replaced_proxy_vote(item_ballot, member, visit.me)
    needs = list_settling_needs(visit.council, item_ballot, list_proxy_votes(item_ballot, member, visit.me))
    return ProxyDraft(
        revision=0 if replaced is None else replaced.revision + 1,
        replaces=None if replaced is None else format_operation_id(replaced.id),
        given=format_operation_id(appointment.id),
        secret=draft.secret,
        needs=[format_operation_id(id) for id in needs],
    )


class OpeningRequest(Struct, frozen=True):
    """The chair's request for drafts of the operations that open the votes on some agenda items.

    items: the positions of the items in the agenda.
    candidates: for an election, the membership ids of the candidates.
    seats: how many candidates are elected.
    versions: an item's position -> the id of the version that the chair chose; by default the announced one.
    second: whether to use the second call, with its lower quorum and its delay, where it is possible.
    """

    items: list[int]
    candidates: list[str] = []
    seats: int = 1
    versions: dict[int, str] = {}
    second: bool = True


class OpeningDraft(Struct, frozen=True):
    """A draft of the operation that opens the vote on an agenda item.

    body: the operation's body without the epoch and the deadline, in canonical CBOR, as hex.
    title: the salt and the bytes of the item's title, in hex, exactly as in the invitation.
    needs: the ids of the operations that it depends on.
    earliest: the earliest allowed deadline, in ms.
    """

    body: str
    title: tuple[str, str]
    needs: list[str]
    earliest: int


@post("/c/{council:str}/assembly/{assembly:str}/openings", status_code=200, sync_to_thread=False)
def draft_openings(
    visit: VisitDependency, assembly: FromPath[str], data: JSONBody[OpeningRequest]
) -> list[OpeningDraft]:
    """Draft the operations that an assembly's chair signs to open the votes on the requested agenda items."""
    called = queries.get_assembly(visit.council, parse_operation_id(assembly))
    notice = queries.build_notice(visit.council, called)
    rules = visit.council.charter.assembly
    if rules is None or not notice.ids:
        raise Refused("item-notice", "This node has no confirmation that the tellers had the invitation in time.")
    items = queries.list_items(visit.service, visit.council, called)
    return [
        _draft_opening(visit, called, items[index], notice.ids, 1000 * rules.vote, data)
        for index in data.items
        if 0 <= index < len(items)
    ]


def _draft_opening(
    visit: Visit,
    assembly: Assembly,
    status: ItemStatus,
    confirmations: tuple[bytes, ...],
    min_duration: int,
    data: OpeningRequest,
) -> OpeningDraft:
    """Draft the operation that opens the vote on one agenda item.

    confirmations: the ids of the tellers' confirmations of the invitation.
    min_duration: the minimum duration of a vote, in ms.
    """
    title = visit.service.find_attachment(visit.council.id, assembly.id, assembly.body.titles[status.place])
    if title is None:
        raise Refused("call", "The title of this item is not here yet.")
    none_label = get_reader(visit).language.gettext("None of them")
    version = _get_chosen_version(visit, status, data.versions.get(status.place))
    if status.state in ("sent", "open", "counting"):
        raise Refused("item-running", "There is a vote on this item already.")
    winners = list_winners(visit.council, status)
    candidates = [(name, member) for name, member in _list_candidates(visit, data) if member not in winners]
    if status.item.office is not None and not candidates:
        raise Refused("item-winner", "These candidates have been elected already, or have left.")
    seats = data.seats if status.progress is None else min(data.seats, status.progress.free_seats)
    terms = queries.build_terms(visit.council, status.item, candidates, seats, none_label, version)
    again = {"again": status.again} if status.again is not None and data.second else {}
    body = {**terms, "title": 0, "call": assembly.id, "item": status.place, "noticed": [*confirmations], **again}
    return OpeningDraft(
        encode(body).hex(),
        (title.salt.hex(), title.data.hex()),
        [format_operation_id(id) for id in (assembly.id, *confirmations, *again.values(), *queries.list_texts(terms))],
        max(assembly.body.begins + min_duration, visit.service.clock() + min_duration, status.after if again else 0),
    )


def list_winners(council: Council, status: ItemStatus) -> set[Membership]:
    """Return the present members whom earlier rounds on an item have elected. They cannot stand again."""
    winners = () if status.progress is None else status.progress.winners
    return set(filter(None, (proxies.find_present_member(council, winner) for winner in winners)))


def _get_chosen_version(visit: Visit, status: ItemStatus, chosen: str | None) -> bytes | None:
    """Return the version that the chair has `chosen` for an item. Raise `Refused` if the item does not allow it.

    It may be one that its author has replaced a moment ago: the assembly votes on what the chair saw.
    """
    version = None if chosen is None else parse_operation_id(chosen)
    announced = status.item.version
    if version is None or version == announced:
        return announced
    proposal_of = visit.council.discussion.proposal_of
    if announced is None or not status.item.changeable or proposal_of.get(version) != proposal_of[announced]:
        raise Refused("item-effect", "That text is not on the agenda.")
    return version


def _list_candidates(visit: Visit, data: OpeningRequest) -> list[tuple[str, Membership]]:
    """Return `(name, membership)` for each candidate that the chair named for an election and who is still a member."""
    members = visit.council.head.members
    chosen = [Membership(parse_operation_id(candidate)) for candidate in data.candidates]
    return [(visit.names.person(candidate).name, candidate) for candidate in chosen if candidate in members]


ROUTES = hooks.page_routes.provide([draft_openings, draft_proxy_vote])
