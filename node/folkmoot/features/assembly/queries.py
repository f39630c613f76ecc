"""The assemblies in the log: their invitations, the tellers' confirmations of these, and the votes on each item.

An item is identified by its position in the agenda, from 0.
"""

from bisect import bisect_right
from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any, Final, Literal, NamedTuple

from msgspec import to_builtins
from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.assembly.round_queries import ItemState, find_missed_vote, get_vote_state, is_repeatable
from folkmoot.support.calendar_time import LAST_CALENDAR_TIME
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text, title_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import is_voted_down
from folkmoot.views.queries.ballots.ballot_states import is_cancelled
from folkmoot.views.queries.ballots.lapsed_votes import has_lapsed_at_assembly
from folkmoot.views.queries.ballots.proxies import find_present_member
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.assembly.agenda import AgendaItem
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.council.assembly.assemblies import count_needed_callers as count_callers
from folkmoot_protocol.council.assembly.charter_rules import AssemblyRules
from folkmoot_protocol.council.assembly.elections import ELECTION_RULE, build_election_terms
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.assembly.rounds import ItemProgress
from folkmoot_protocol.council.charter import TELLER_PROFILES
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.proposed_closes import get_latest_end
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.time_units import DAY_MS

EARLY: Final = 30 * 60_000
"""The time before an assembly, in ms, from which chairs can already open votes on its page."""
_MAX_CHOICES: Final = 20
"""The most versions of one item that the chair is offered at a time."""
Stage = Literal["called", "on", "held", "cancelled"]
"""`called` means that an assembly is still to come, `on` that it can decide now, and `held` that it is over."""


class NoticeConfirmations(NamedTuple):
    """The tellers' confirmations that they received an assembly's invitation, which prove the notice period.

    confirmed: how many tellers confirmed in time.
    needed: how many have to.
    at: when the last necessary confirmation was signed, in ms; None while there are too few.
    ids: the ids of the confirmations to cite when opening a vote; empty while there are too few.
    """

    confirmed: int
    needed: int
    at: int | None
    ids: tuple[bytes, ...]


class ItemStatus(NamedTuple):
    """An agenda item with the votes on it, the oldest first.

    place: the item's position in the agenda, from 0.
    shown: the vote that the pages show: a running one on a version without a result, else the one that passed, else
        the latest.
    again: the certificate of a vote that missed the quorum, if the item can be put to a second vote with a lower
        quorum.
    after: the earliest deadline for that second vote, in ms.
    choices: the versions that can be put to the vote, the announced one first. Empty once one is adopted.
    progress: its results so far, if the assembly can have further rounds.
    """

    place: int
    item: AgendaItem
    title: str | None
    votes: tuple[ItemBallot, ...]
    shown: ItemBallot | None
    state: ItemState
    again: bytes | None = None
    after: int = 0
    choices: tuple[bytes, ...] = ()
    progress: ItemProgress | None = None


def list_assemblies(council: Council) -> list[Assembly]:
    """List the assemblies by their start time. Those with a time beyond the range of calendar dates are left out."""
    assemblies = [assembly for assembly in council.assemblies.values() if assembly.body.begins <= LAST_CALENDAR_TIME]
    return sorted(assemblies, key=lambda assembly: (assembly.body.begins, assembly.id))


def get_assembly(council: Council, id: bytes) -> Assembly:
    """Return the assembly with this id. Raises `Refused` if there is none."""
    assembly = council.assemblies.get(id)
    if assembly is None:
        raise Refused("unknown-assembly", f"This computer has no assembly {format_operation_id(id)} in this council.")
    return assembly


def get_stage(assembly: Assembly, now: int) -> Stage:
    """Return whether an assembly is upcoming (`called`), in session (`on`), over (`held`) or `cancelled`.

    now: the current time, in ms.
    """
    if is_cancelled(assembly):
        return "cancelled"
    if now < assembly.body.begins - EARLY and not assembly.votes:
        return "called"
    return "on" if now < get_end(assembly) else "held"


def get_end(assembly: Assembly) -> int:
    """Return when an assembly is over, ms: a day after it begins, unless a vote runs longer or can be repeated."""
    end = assembly.body.begins + DAY_MS
    votes = assembly.votes.values()
    running = [get_latest_end(vote) for vote in votes if vote.final is None and vote.accepted()]
    second_votes = [vote.assembly.second for vote in votes if vote.assembly is not None and is_repeatable(vote)]
    return max([end, *running, *(end + 1000 * second.after for second in second_votes if second is not None)])


def get_rules(council: Council, assembly: Assembly) -> AssemblyRules:
    """Return the rules under which an assembly was called, which may have changed since."""
    rules = council.charters[assembly.epoch].assembly
    assert rules is not None, "a call only has an effect under a charter that allows assemblies"
    return rules


def list_chairs(council: Council, assembly: Assembly) -> frozenset[bytes]:
    """Return the current membership ids of an assembly's chairs, leaving out any who have left the council."""
    return frozenset(filter(None, (find_present_member(council, chair) for chair in assembly.body.chairs)))


def list_acting_chairs(council: Council, assembly: Assembly) -> list[bytes]:
    """List the chairs of an invitation who were still members when the assembly began,
    or who opened one of its votes.
    """
    links = council.branch.links
    first = council.branch.persons.first
    after = bisect_right(
        links, assembly.body.begins, assembly.epoch + 1, key=lambda link: council.time_of(link.operation)
    )
    openers = (vote.opener for vote in assembly.votes.values() if vote.opener is not None)
    present = set(map(first, (*links[after - 1].members, *openers)))
    return [chair for chair in assembly.body.chairs if first(Membership(chair)) in present]


def list_voters(council: Council) -> frozenset[bytes]:
    """Return the membership ids of the council's members who have the right to vote."""
    return frozenset(id for id, member in council.head.members.items() if member.has_vote)


def is_over(assembly: Assembly, now: int) -> bool:
    """Return whether an assembly has ended or was cancelled, so that it can decide nothing more.

    now: the current time, in ms.
    """
    return get_stage(assembly, now) in ("held", "cancelled")


def load_place(service: CouncilSource, council: Council, assembly: Assembly) -> str | None:
    """Return where an assembly takes place, in the words of the invitation. None if it does not say so."""
    return attachment_text(service, council, assembly.id, assembly.body.where)


def list_callers(council: Council, assembly: Assembly) -> frozenset[bytes]:
    """Return the members who called an assembly: its author, and those who support it."""
    return frozenset({assembly.caller, *assembly.supports.values()} & council.head.members.keys())


def needs_support(council: Council, assembly: Assembly) -> bool:
    """Return whether more members have to support the call for an assembly before it is valid."""
    return council.ballot_box.assemblies.count_missing_callers(assembly) > 0 and not build_notice(council, assembly).ids


def count_needed_callers(council: Council, me: Membership) -> int:
    """Return how many members, including `me`, have to support the call for an assembly that `me` writes."""
    is_counted = council.head.members[me].has_vote or me in council.head.offices.get(
        council.charter.ballots.openers, ()
    )
    return count_callers(me, council.branch.links[-1], council.charter) + (not is_counted)


def suggest_chairs(council: Council, me: Membership) -> list[Membership]:
    """Suggest up to two current members to chair a new assembly.

    Those whom `me` chose last time come first, then `me`, then holders of an office, then any other member. Others'
    invitations are ignored: the form folds this choice away, and anyone can sign one that names herself.
    """
    members = council.head.members
    own = [assembly for assembly in list_assemblies(council) if assembly.caller == me]
    last_chairs = own[-1].body.chairs if own else []
    officers = [holder for _, holders in sorted(council.head.offices.items()) for holder in holders]
    candidates = dict.fromkeys(
        Membership(member) for member in (*last_chairs, me, *officers, *members) if member in members
    )
    return [*candidates][:2]


def build_notice(council: Council, assembly: Assembly) -> NoticeConfirmations:
    """Return the tellers' confirmations that they received an assembly's invitation in time.

    Confirmations count together only if their authors were all tellers in the same epoch, at or after the invitation.
    """
    latest = assembly.body.begins - 1000 * get_rules(council, assembly).notice
    in_time = sorted((time, id, teller) for id, (teller, time) in assembly.confirmed.items() if time <= latest)
    best = NoticeConfirmations(0, TELLER_PROFILES[council.branch.links[-1].profile].q, None, ())
    for link in council.branch.links[assembly.epoch :]:
        tellers = {teller.key for teller in link.tellers}
        needed = TELLER_PROFILES[link.profile].q
        earliest = {teller: (time, id) for time, id, teller in reversed(in_time) if teller in tellers}
        chosen = sorted(earliest.values())[:needed]
        if len(chosen) == needed:
            return NoticeConfirmations(len(earliest), needed, chosen[-1][0], tuple(sorted(id for _, id in chosen)))
        if len(earliest) > best.confirmed:
            best = NoticeConfirmations(len(earliest), needed, None, ())
    return best


def has_present_rules(council: Council, assembly: Assembly) -> bool:
    """Return whether the rules for assemblies are still those under which an assembly was called.

    Otherwise it can decide nothing, and has to be called again.
    """
    # An invitation of the older kind goes on under newer rules, but only if it was confirmed before.
    is_known = assembly.convened == council.charter.behaviour.assemblies_convened or (
        not assembly.convened and bool(assembly.confirmed)
    )
    return is_known and get_rules(council, assembly) == council.charter.assembly


def list_items(service: CouncilSource, council: Council, assembly: Assembly) -> list[ItemStatus]:
    """List an assembly's agenda items in order, each with its ballots and its state, such as `open` or `decided`."""
    return [
        _build_item(service, council, assembly, index, item, title)
        for index, (item, title) in enumerate(zip(assembly.agenda, assembly.body.titles, strict=True))
    ]


def _build_item(
    service: CouncilSource, council: Council, assembly: Assembly, index: int, item: AgendaItem, title: int
) -> ItemStatus:
    votes = sorted(
        (vote for vote in assembly.votes.values() if vote.body.item == index),
        key=lambda vote: (vote.body.deadline, vote.id),
    )
    states = {vote.id: get_vote_state(service, council, vote) for vote in votes}
    shown = _choose_shown(votes, states)
    state: ItemState = "waiting" if shown is None else states[shown.id]
    text = title_text(service, council, assembly.id, title)
    progress = council.ballot_box.assemblies.get_progress(assembly, index) if assembly.convened else None
    name = None if text is None else collapse_spaces(text)
    status = ItemStatus(index, item, name, tuple(votes), shown, state, progress=progress)
    is_adopted = state == "decided" and shown is not None and not is_voted_down(shown)
    if item.version is not None and not (is_adopted if progress is None else progress.is_finished):
        decided = {vote.adopts for vote in votes if states[vote.id] == "decided"}
        versions = [item.version, *(_list_other_versions(service, council, item.version) if item.changeable else ())]
        status = status._replace(choices=tuple(id for id in versions if id not in decided)[:_MAX_CHOICES])
    rules = council.charter.assembly
    if (state != "no quorum" and progress is None) or rules is None or rules.second is None:
        return status
    first = find_missed_vote(assembly, index)
    if first is None or first.final is None:
        return status
    return status._replace(again=first.final.operation, after=first.body.deadline + 1000 * rules.second.after)


def _choose_shown(votes: list[ItemBallot], states: Mapping[bytes, ItemState]) -> ItemBallot | None:
    """Return the vote that determines the state of an item. votes: all votes on it, the oldest first."""
    decided = {vote.adopts for vote in votes if states[vote.id] == "decided"}

    def get_rank(vote: ItemBallot) -> int:
        is_open_ended = vote.agenda_item.seats or (vote.adopts and is_voted_down(vote))
        state = "rejected" if states[vote.id] == "decided" and is_open_ended else states[vote.id]
        return {"open": 0, "counting": 1, "sent": 2, "decided": 3, "rejected": 4, "no quorum": 4, "declined": 5}[state]

    relevant = [
        vote for vote in votes if states[vote.id] == "decided" or vote.agenda_item.seats or vote.adopts not in decided
    ]
    return min(reversed(relevant), key=get_rank, default=None)


def _list_other_versions(service: CouncilSource, council: Council, announced: bytes) -> Iterable[bytes]:
    """List the ids of the versions that compete with an announced one.

    Everyone's first comes before anyone's second, so that one member's versions cannot crowd out those of the others.
    """
    proposal = council.discussion.proposals[council.discussion.proposal_of[announced]]
    if council.withdrawn(proposal.id):
        return []
    arranged = ProposalStatuses(service, council, PeopleNames(service, council)).arrange(proposal)
    text = [arranged.text] if arranged.current.why == "proposed" else []
    turns = dict[bytes, int]()
    seen = Counter[bytes]()
    for wording in (*text, *arranged.alternatives, *arranged.earlier):
        if announced not in wording.ids:
            seen[wording.version.author] += 1
            turns[wording.version.id] = seen[wording.version.author]
    return sorted(turns, key=turns.__getitem__)


def list_last_ended(council: Council, items: list[ItemStatus]) -> list[ItemStatus]:
    """List the agenda items whose votes have ended since the last pause between votes, in the order of the agenda.

    Pages show results only in such a pause.
    """
    votes = {one.place: one.shown for one in items if one.shown and one.state in ("decided", "no quorum", "counting")}
    starts = dict[int, int]()
    for place, vote in sorted(votes.items(), key=lambda pair: -pair[1].body.deadline):
        if not starts or vote.body.deadline > min(starts.values()):
            starts[place] = council.time_of(vote.id)
    return [item for item in items if item.place in starts]


def group_open_ballots(service: CouncilSource, council: Council, status: ItemStatus) -> list[list[ItemBallot]]:
    """Group the open votes on one item of an assembly's agenda by what they ask, the latest first.

    There are several only if two chairs opened the vote at the same moment. One answer only fits those that have the
    same text, options or candidates, and as many seats, and are all secret or all not.
    """
    groups = dict[tuple[bytes, bool], list[ItemBallot]]()
    for vote in reversed(status.votes):
        if get_vote_state(service, council, vote) == "open":
            question = vote.body.question
            # An election's effect names its candidates. Their labels depend on the chair's language.
            options = question.options if vote.body.effect is None else []
            asked = encode([vote.body.effect, options, question.seats, question.settings])
            groups.setdefault((asked, vote.secret), []).append(vote)
    return list(groups.values())


def build_terms(
    council: Council,
    item: AgendaItem,
    candidates: list[tuple[str, Membership]],
    seats: int,
    none_label: str,
    version: bytes | None = None,
) -> dict[str, Any]:
    """Return the fields for the operation that opens the vote on an assembly's agenda item.

    They are `question` (the counting rule and options), and where needed `effect` (the text to adopt or the office to
    fill) and `of` (whether members' shares are counted).

    candidates: for an election, the names and memberships.
    seats: how many are elected.
    none_label: the label of the option that elects no one.
    version: the version that the chair chose; by default the announced one.
    """
    if item.office is not None and item.how == ELECTION_RULE:
        return build_election_terms(item.office, candidates, seats, none_label)
    rules = council.charter.assembly
    majority = None if rules is None else rules.find_majority(item.how)
    if majority is not None:
        question: dict[str, Any] = {"rule": "majority-qualified/1", "settings": to_builtins(replace(majority, of=None))}
        basis = {} if majority.of in (None, "heads") else {"of": majority.of}
    else:
        basis = {}
        options = [name for name, _ in candidates]
        question = {"rule": item.how, "options": [*options, none_label], "seats": max(1, min(seats, len(options)))}
        if item.how in _GRADED_RULES:
            question["settings"] = {"best": _BEST_GRADE}
    if item.version is not None:
        return {"question": question, **basis, "effect": _build_adoption(council, version or item.version)}
    if item.office is not None:
        chosen = [*(member for _, member in candidates), None]
        return {"question": question, "effect": {"kind": "elect", "office": item.office, "candidates": chosen}}
    return {"question": question, **basis}


def list_texts(terms: Mapping[str, Any]) -> list[bytes]:
    """Return the id of the proposal version that a vote would adopt, in a list. Empty if it adopts none.

    The operation that opens the vote has to depend on that version.

    terms: the fields of that operation, from `build_terms`.
    """
    effect = terms.get("effect") or {}
    return [effect["version"]] if "version" in effect else []


_GRADED_RULES: Final = ("score/1", "majority-judgement/1")
_BEST_GRADE: Final = 5


def _build_adoption(council: Council, version: bytes) -> dict[str, Any]:
    """Return the `effect` field of a ballot that adopts a version of a proposal if it passes."""
    proposal = council.discussion.proposal_of[version]
    adopted = council.adopted(proposal)
    replaces = {} if adopted is None else {"replaces": adopted.version}
    return {"kind": "adopt", "proposal": proposal, "version": version, **replaces}


def can_open(status: ItemStatus) -> bool:
    """Return whether an assembly's chair can open a vote on an agenda item now.

    That is so if it has had no vote, if its vote missed the quorum or was declined, if its text was rejected and other
    versions remain, or if an election left seats free.
    """
    if status.progress is not None and (status.progress.is_finished or status.item.seats):
        return not status.progress.is_finished and status.state not in ("sent", "open", "counting")
    return status.state in ("waiting", "no quorum", "declined") or (status.state == "decided" and bool(status.choices))


def needs_repetition(status: ItemStatus) -> bool:
    """Return whether the only teller let the last vote on an agenda item lapse, and no new one has begun."""
    ended = [vote for vote in status.votes if vote.final is not None]
    return bool(ended) and has_lapsed_at_assembly(ended[-1]) and can_open(status)


# --- answers ----------------------------------------------------------------------------------


def list_asked(council: Council, ballot: ItemBallot) -> frozenset[bytes]:
    """Return the members who are entitled to vote on an agenda item and have not left the council."""
    return frozenset(filter(None, (find_present_member(council, voter) for voter in ballot.roll)))
