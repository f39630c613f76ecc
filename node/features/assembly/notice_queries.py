"""Whether the invitation to an assembly is valid, as far as this node can tell."""

from typing import Final, Literal

from node.features.assembly import queries
from node.formats.i18n.languages import Language
from protocol.council.assembly.assemblies import Assembly
from protocol.council.charter import TELLER_PROFILES
from protocol.council.council import Council

NoticeState = Literal["support", "sent", "confirmed", "unconfirmed", "late", "rules"]
"""Before the notice period, an invitation lacks `support`, or is `sent` until the tellers have `confirmed` it.
Afterwards it is `late` if the log shows that they did not, and `unconfirmed` if this node may only be behind. `rules`
means that the rules for assemblies have changed.
"""
VOID_STATES: Final = ("late", "rules")
"""The states in which an assembly can decide nothing."""
_CLOCK_TOLERANCE_MS: Final = 60_000
"""How long before an invitation's own date a teller may confirm it."""


def get_notice_start(council: Council, assembly: Assembly) -> int:
    """Return the last moment at which a teller can confirm an invitation, in ms."""
    return assembly.body.begins - 1000 * queries.get_rules(council, assembly).notice


def find_notice_state(council: Council, assembly: Assembly, now: int) -> NoticeState:
    """Return the state of an invitation at the time `now`, in ms."""
    if not queries.has_present_rules(council, assembly):
        return "rules"
    if queries.build_notice(council, assembly).ids:
        return "confirmed"
    if now <= get_notice_start(council, assembly):
        return "support" if queries.needs_support(council, assembly) else "sent"
    return "late" if _has_missed_notice(council, assembly, now) else "unconfirmed"


def _has_missed_notice(council: Council, assembly: Assembly, now: int) -> bool:
    """Return whether the log shows that too few tellers can have confirmed an invitation in time.

    A teller builds on its own log, so a node that has its later operation would also have its confirmation.
    """
    start = get_notice_start(council, assembly)
    if assembly.time - _CLOCK_TOLERANCE_MS > start:
        return True
    dag = council.dag
    later = {standing for standing, time in zip(dag.standing, dag.time, strict=True) if start < time <= now}
    confirmed = {teller for teller, time in assembly.confirmed.values() if time <= start}
    missed = {council.standings.all[standing].key for standing in later} - confirmed
    link = council.branch.links[-1]
    return sum(teller.key not in missed for teller in link.tellers) < TELLER_PROFILES[link.profile].q


def describe_notice_problem(council: Council, assembly: Assembly, now: int, language: Language) -> str:
    """Say that an assembly can decide nothing, or is unconfirmed. Empty otherwise, and once it has had a vote."""
    if any(vote.accepted() for vote in assembly.votes.values()):
        return ""
    state = find_notice_state(council, assembly, now)
    if state in VOID_STATES:
        return language.gettext("This assembly can decide nothing.")
    return language.gettext("This assembly is unconfirmed.") if state == "unconfirmed" else ""
