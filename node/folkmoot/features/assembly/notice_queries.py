"""Whether the invitation to an assembly is valid, as far as this node can tell."""

from typing import Final, Literal

from folkmoot.features.assembly import queries
from folkmoot.formats.i18n.languages import Language
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.council.charter import TELLER_PROFILES
from folkmoot_protocol.council.council import Council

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
    return "late" if has_missed_notice(council, assembly, now) else "unconfirmed"


def has_missed_notice(council: Council, assembly: Assembly, now: int) -> bool:
    """Return whether the log shows that too few tellers can have confirmed an invitation in time.

    A teller builds on its own log, so a node that has its later operation would also have its confirmation. That says
    nothing about the tellers before it, whose confirmations still count.
    """
    start = get_notice_start(council, assembly)
    if assembly.time - _CLOCK_TOLERANCE_MS > start:
        return True
    confirmed = {teller for teller, time in assembly.confirmed.values() if time <= start}
    missed = _map_later_times(council, assembly, now).keys() - confirmed
    return all(
        sum(teller.key not in missed for teller in link.tellers) < TELLER_PROFILES[link.profile].q
        for link in council.branch.links[assembly.epoch :]
    )


def _map_later_times(council: Council, assembly: Assembly, now: int) -> dict[bytes, int]:
    """Map the key of each teller that has signed something since the notice period began to the first such date."""
    start = get_notice_start(council, assembly)
    tellers = {teller.key for link in council.branch.links[assembly.epoch :] for teller in link.tellers}
    times = dict[bytes, int]()
    for standing, time in zip(council.dag.standing, council.dag.time, strict=True):
        if start < time <= now and (key := council.standings.all[standing].key) in tellers:
            times.setdefault(key, time)
    return times


def list_problem_times(council: Council, assembly: Assembly, now: int) -> list[int]:
    """List the dates of the events that made an invitation unconfirmed or void, in ms."""
    state = find_notice_state(council, assembly, now)
    if state == "rules":
        terms = [(one.assembly, one.behaviour.assemblies_convened) for one in council.charters]
        changes = [epoch for epoch in range(assembly.epoch + 1, len(terms)) if terms[epoch] != terms[epoch - 1]]
        return [council.time_of(council.branch.links[epoch].operation) for epoch in changes]
    if state == "late":
        return [*_map_later_times(council, assembly, now).values()]
    return [get_notice_start(council, assembly) + 1] if state == "unconfirmed" else []


def find_notice_problem(council: Council, assembly: Assembly, now: int) -> Literal["void", "unconfirmed"] | None:
    """Return whether an assembly can decide nothing, or is unconfirmed. None otherwise, and once it has had a vote."""
    if assembly.has_accepted_vote:
        return None
    state = find_notice_state(council, assembly, now)
    if state in VOID_STATES:
        return "void"
    return "unconfirmed" if state == "unconfirmed" else None


def describe_notice_problem(council: Council, assembly: Assembly, now: int, language: Language) -> str:
    """Return the result of `find_notice_problem` as a sentence. Empty if there is no problem."""
    problem = find_notice_problem(council, assembly, now)
    if problem == "void":
        return language.gettext("This assembly can decide nothing.")
    return language.gettext("This assembly is unconfirmed.") if problem == "unconfirmed" else ""
