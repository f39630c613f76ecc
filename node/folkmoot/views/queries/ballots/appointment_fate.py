"""Decide whether a member's last choice of a proxy for an assembly is the one that stands."""

from typing import NamedTuple

from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.proxies import find_given_proxy, find_present_member
from folkmoot.views.queries.last_answers import MAX_NAMED_ANSWERS, is_clearly_later, list_last_votes
from folkmoot.views.schemas.fates import Fate
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.tellers.ballot_close import CastVote


class LastAppointment(NamedTuple):
    """What has become of a member's last choice of a proxy.

    fate: `crossed`, `void`, or else `sent`, since tellers give no receipts for appointments.
    proxy: who votes for her as things stand.
    asked: whether she should choose once more.
    is_proxy_gone: whether the choice that stands names someone who has left or was removed.
    """

    fate: Fate
    proxy: Membership | None
    asked: bool = False
    is_proxy_gone: bool = False


def find_last_appointment(council: Council, assembly: Assembly, member: Membership) -> LastAppointment | None:
    """Return the fate of a member's last `proxy.give`, or None if she signed none."""
    if not (given := _list_given(assembly, member)):
        return None
    if member not in council.head.members:
        return LastAppointment("void", None)
    standing = find_given_proxy(council, assembly, member)
    devices = council.head.members[member].devices
    chosen = None if standing is None else standing.choice
    proxy = find_present_member(council, chosen) if isinstance(chosen, bytes) else None
    is_proxy_gone = chosen is not None and proxy is None
    needs_another = is_proxy_gone and _can_appoint(council, member)
    last = list_last_votes(council, [one for one in given if not (standing and _is_disowned(council, one, standing))])
    if not (rivals := [one for one in last if one.choice != chosen]):
        return LastAppointment("sent", proxy, needs_another, is_proxy_gone)
    is_clear = standing and standing in last and is_clearly_later(council, standing.id, (one.id for one in rivals))
    fate: Fate = "crossed" if any(one.device in devices for one in rivals) else "void"
    return LastAppointment(fate, proxy, needs_another or not is_clear, is_proxy_gone)


def find_appointment_fate(council: Council, assembly: Assembly, member: Membership, now: int) -> Fate | None:
    """Return the fate of a member's last `proxy.give` for programs, which follow it beyond `sent` to the counts."""
    if (last := find_last_appointment(council, assembly, member)) is None:
        return None
    if last.fate != "sent":
        return last.fate
    if (standing := find_given_proxy(council, assembly, member)) is None:
        return "void"
    ballots = [one for one in assembly.votes.values() if not (one.withdrawn() or one.declined())]
    counts = [listed for one in ballots if (listed := one.listed()) is not None]
    if any(standing.id in listed for listed in counts):
        return "counted"
    if now < assembly.ends or any(one.accepted() and one.final is None for one in ballots):
        return "sent"
    return "late" if counts else "lapsed"


def list_appointment_needs(council: Council, assembly: Assembly, member: Membership) -> list[bytes]:
    """Return the appointments on which a member's next one has to build, so that she is not asked again."""
    valid = [one for one in _list_given(assembly, member) if one.device in council.head.members[member].devices]
    return [one.id for one in list_last_votes(council, valid)][:MAX_NAMED_ANSWERS]


def describe_last_appointment(last: LastAppointment | None, names: PeopleNames) -> str:
    """Tell a member that her last choice of a proxy may not stand, and which does. Empty if all is well."""
    if last is None or (last.fate == "sent" and not last.is_proxy_gone):
        return ""
    language = names.language
    if last.fate == "sent":
        problem = language.gettext("The person you chose is no longer a member.")
    elif last.fate == "crossed":
        problem = language.gettext("You also chose on another device who votes for you.")
    else:
        problem = language.gettext("Your choice of who votes for you does not count: its device was removed.")
    if last.proxy is None:
        standing = language.gettext("No one votes for you.")
    else:
        standing = language.gettext("%(name)s votes for you.", name=names.person(last.proxy).name)
    return f"{problem} {standing}"


def _can_appoint(council: Council, member: Membership) -> bool:
    rules = council.charter.assembly
    return rules is not None and rules.proxies > 0 and council.head.members[member].has_vote


def _list_given(assembly: Assembly, member: Membership) -> list[CastVote]:
    return [one for one in assembly.proxies.kept.values() if one.voter == member]


def _is_disowned(council: Council, other: CastVote, standing: CastVote) -> bool:
    """Return whether `standing` builds on an epoch that had removed the device of `other`."""
    before, after = (council.dag.epoch[council.dag.rows[one.id]] for one in (other, standing))
    member = council.branch.links[after].members.get(Membership(other.voter))
    return before < after and member is not None and other.device not in member.devices
