"""Sentences about the limits of a secret ballot: who could read the votes, and what is visible anyway."""

from collections import Counter
from collections.abc import Iterable, Sequence
from itertools import accumulate
from math import perm
from typing import TYPE_CHECKING, Final, Literal

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.schemas.ballots import QuestionAnswer

if TYPE_CHECKING:
    from folkmoot.views.messages.people import PeopleNames
    from folkmoot_protocol.council.epoch.branch import BranchEpoch

_SMALL_GROUP: Final = 10
"""The number of voters below which members are warned that a unanimous result shows how each of them voted."""
_MAX_NAMED_OWNERS: Final = 3
"""The largest number of people sharing a computer who are named."""

ServerRole = Literal["counting", "separate"]
"""Whether the administrator of the server that delivers a page could also decrypt the votes alone (`counting`)."""


def name_administrator(names: "PeopleNames", epoch: "BranchEpoch", node: bytes) -> str:
    """Return the name of a node's administrator. It is empty if no member registered the node.

    The administrator is the longest-standing member who has registered the node as their own. If two of them joined at
    the same time, such as a household, both are named: `Ida/Tom`. The pages of a hosted council name its host.

    epoch: the council's signed state from which members are read.
    """
    if host := names.get_host(node):
        return host
    owners = [(member.since, membership) for membership, member in epoch.members.items() if node in member.nodes]
    earliest = min((since for since, _ in owners), default=0)
    people = sorted(
        (names.person(membership).name for since, membership in owners if since == earliest), key=str.casefold
    )
    return "/".join(people[:_MAX_NAMED_OWNERS]) + ("/…" if len(people) > _MAX_NAMED_OWNERS else "")


def list_teller_administrators(names: "PeopleNames", epoch: "BranchEpoch", tellers: Iterable[bytes]) -> list[str]:
    """Return `name_administrator` of each teller, sorted, with empty names last.

    epoch: the council's signed state from which members and tellers are read.
    tellers: the tellers' keys.
    """
    nodes = {teller.key: teller.node for teller in epoch.tellers}
    administrators = [name_administrator(names, epoch, nodes[key]) for key in tellers if key in nodes]
    return sorted(administrators, key=lambda name: (not name, name.casefold()))


def format_administrators(openers: Sequence[str], language: Language) -> str:
    """Join the names of the people who run the computers that decrypt secret votes: `Ana (2 computers) and Ben`.

    openers: the name of each computer's administrator, or an empty string if it is not known.
    """
    computers = Counter(name for name in openers if name)
    names = [
        name if count == 1 else language.gettext("%(name)s (%(number)s computers)", name=name, number=count)
        for name, count in computers.items()
    ]
    others = len(openers) - computers.total()
    if others:
        names.append(
            language.ngettext(
                "the administrator of another computer",
                "the administrators of %(number)s other computers",
                others,
                number=others,
            )
        )
    return language.format_list(names)


def find_sole_observer(openers: Sequence[str], needed: int) -> str | None:
    """Return the name of the one person who could see how everyone votes in a secret ballot.

    None if no one could see that alone, or if the name is not known.

    openers: a name for each computer that opens the votes.
    needed: how many of them it takes.
    """
    counts = [*Counter(openers).items(), *_count_computers_by_person(openers).items()]
    return next((name for name, count in counts if name and count >= needed), None)


def _count_computers_by_person(openers: Sequence[str]) -> Counter[str]:
    """Return how many of the computers each named person runs, alone or in a household."""
    return Counter(person for name in openers for person in dict.fromkeys(name.split("/")) if person not in ("", "…"))


def _count_fewest_people(openers: Sequence[str], computers: int) -> int:
    """Return a lower bound for the number of people who together run that many of the computers in `openers`."""
    counts = sorted(_count_computers_by_person(openers).values(), reverse=True)
    totals = accumulate([*counts, *[1] * computers])
    return next(people for people, total in enumerate(totals, start=1) if total >= computers)


def format_secrecy_option(openers: Sequence[str], needed: int, language: Language) -> str:
    """Return a short answer to the question who can see the votes in a secret ballot.

    An example is `Only Ana, whose computer does the counting`.

    openers: the name of the administrator of each computer that decrypts the votes.
    needed: how many of these computers it takes.
    """
    if observer := find_sole_observer(openers, needed):
        return language.gettext("Only %(who)s, whose computer does the counting", who=observer)
    if len(openers) == 1:
        return language.gettext("Only the administrator of the counting computer")
    return language.gettext(
        "No one, unless %(needed)s of the administrators of the counting computers work together",
        needed=_count_fewest_people(openers, needed),
    )


def format_secret_label(openers: Sequence[str], needed: int, language: Language, server: ServerRole) -> str:
    """Return the label of the option for a secret ballot in a form. It names a person only if no one else could look.

    openers, needed, server: as in `describe_vote_secrecy`.
    """
    if server == "separate":
        return language.gettext("Secret, but some people could find out")
    if observer := find_sole_observer(openers, needed):
        return language.gettext("Secret: only %(who)s could find out", who=observer)
    return language.gettext("Secret: only the administrator of the counting computer could find out")


def describe_web_voting_risk(language: Language, host: str | None = None) -> str:
    """Warn voters that a web server's administrator could see or change a secret vote cast on its pages.

    host: the name of the people who run the server, if it hosts the council and no other program can reach it.
    """
    if host is not None:
        return language.gettext(
            "%(name)s runs this server. They can read everything, secret votes too, and could change it.", name=host
        )
    return language.gettext(
        "This page comes from the server. Its administrator could change the page, see your answer, or send a different one. No one can do that if you use the program moot on your own computer."
    )


def describe_vote_secrecy(
    openers: Sequence[str], needed: int, language: Language, server: ServerRole | None = None
) -> str:
    """Say in one sentence who could find out how a member voted in a secret ballot.

    Every way to cast a secret vote shows this sentence before the signature. Its numbers count people, not computers.

    openers: for each computer that decrypts the votes, the name of its administrator; empty if it is not known.
    needed: how many of these computers it takes to decrypt them.
    server: the role of the server whose scripts encrypt the vote. None at a terminal.
    """
    if server == "counting":
        return _describe_counting_server(find_sole_observer(openers, needed), language)
    if len(openers) == 1 or find_sole_observer(openers, needed) is not None:
        return _describe_sole_observer(openers, needed, language, is_page=server is not None)
    return _describe_joint_observers(openers, needed, language, is_page=server is not None)


def _describe_counting_server(observer: str | None, language: Language) -> str:
    if observer is None:
        return language.gettext(
            "No one sees how you voted, but whoever runs the server could find out: it is also the counting computer."
        )
    return language.gettext(
        "No one sees how you voted, but %(who)s could find out: they run the server and do the counting.", who=observer
    )


def _describe_sole_observer(openers: Sequence[str], needed: int, language: Language, *, is_page: bool) -> str:
    observer = find_sole_observer(openers, needed)
    if is_page and observer is None:
        return language.gettext(
            "No one sees how you voted, but whoever runs the server could find out, and so could the administrator of the counting computer."
        )
    if is_page:
        return language.gettext(
            "No one sees how you voted, but whoever runs the server could find out, and so could %(who)s, whose computer does the counting.",
            who=observer,
        )
    if observer is None:
        return language.gettext(
            "No one sees how you voted, but the administrator of the counting computer could find out."
        )
    return language.ngettext(
        "No one sees how you voted, but %(who)s could find out: the counting computer is theirs.",
        "No one sees how you voted, but %(who)s could find out: the counting computers are theirs.",
        needed,
        who=observer,
    )


def _describe_joint_observers(openers: Sequence[str], needed: int, language: Language, *, is_page: bool) -> str:
    who = format_administrators(openers, language)
    people = _count_fewest_people(openers, needed)
    if len(openers) == needed and is_page:
        return language.gettext(
            "No one sees how you voted, but whoever runs the server could find out, and so could %(who)s together.",
            who=who,
        )
    if len(openers) == needed:
        return language.gettext("No one sees how you voted, unless %(who)s all work together.", who=who)
    # The computers that two quorums share can have each of them decrypt a different set of votes.
    cheats = _count_fewest_people(openers, 2 * needed - len(openers))
    if is_page:
        return language.ngettext(
            "No one sees how you voted, but whoever runs the server could find out, and so could %(needed)s of %(who)s together, or one of them by cheating while the others cannot reach each other.",
            "No one sees how you voted, but whoever runs the server could find out, and so could %(needed)s of %(who)s together, or %(cheats)s of them by cheating while the others cannot reach each other.",
            cheats,
            needed=people,
            who=who,
            cheats=cheats,
        )
    return language.ngettext(
        "No one sees how you voted, unless %(needed)s of %(who)s work together, or one of them cheats while the others cannot reach each other.",
        "No one sees how you voted, unless %(needed)s of %(who)s work together, or %(cheats)s of them cheat while the others cannot reach each other.",
        cheats,
        needed=people,
        who=who,
        cheats=cheats,
    )


def summarize_secrecy(
    openers: Sequence[str], needed: int, language: Language, options: Sequence[str], server: ServerRole
) -> list[str]:
    """Return the sentence of `describe_vote_secrecy` for a page, and a warning if a candidate could look alone."""
    observer = find_sole_observer(openers, needed)
    warnings = [] if observer is None else _warn_of_candidates(observer, language, options)
    return [describe_vote_secrecy(openers, needed, language, server), *warnings]


def _warn_of_candidates(observer: str, language: Language, labels: Sequence[str]) -> list[str]:
    options = {label.casefold() for label in labels}
    candidates = [name for name in dict.fromkeys((observer, *observer.split("/"))) if name.casefold() in options]
    return [language.gettext("%(who)s is also one of the people you can vote for.", who=name) for name in candidates]


def list_main_secrecy_notes(
    openers: Sequence[str], needed: int, people: int, language: Language, question: QuestionAnswer | None = None
) -> list[str]:
    """List the most important things for a voter to know about a secret ballot, such as who could see their vote.

    openers: for each computer that decrypts the votes, the name of its administrator.
    needed: how many of these computers it takes to decrypt them.
    people: how many may vote.
    question: what they are asked, if that is known.
    """
    notes = [describe_vote_secrecy(openers, needed, language), language.gettext("Everyone can see that you voted.")]
    observer = find_sole_observer(openers, needed)
    if observer is not None and question is not None:
        notes += _warn_of_candidates(observer, language, question.options)
    if people < _SMALL_GROUP:
        notes.append(language.gettext("If everyone votes the same way, everyone knows how each person voted."))
    return notes


def list_secrecy_notes(
    openers: Sequence[str], needed: int, people: int, language: Language, question: QuestionAnswer | None = None
) -> list[str]:
    """List all warnings about the limits of a ballot's secrecy, starting with those of `list_main_secrecy_notes`.

    openers: for each computer that decrypts the votes, the name of its administrator.
    needed: how many of these computers it takes to decrypt them.
    people: how many may vote.
    """
    notes = list_main_secrecy_notes(openers, needed, people, language, question)
    if people < _SMALL_GROUP:
        notes.append(
            language.gettext("If only one of you votes differently, that person knows how all the others voted.")
        )
    if len(openers) == 1:
        notes.append(
            language.gettext(
                "With three counting computers, run by three people, no one could find out alone, and one could be off at the end."
            )
        )
    elif len(openers) == needed:
        notes.append(
            language.gettext(
                "All these computers have to be on at the end. If one never comes back, no one will ever know the result."
            )
        )
    if question is not None and _count_possible_answers(question) > people:
        notes.append(
            language.gettext(
                "At the end, all answers are shown without names, but a very unusual one could reveal whose it is."
            )
        )
    return notes


def describe_opening_quorum(openers: Sequence[str], needed: int, language: Language) -> str | None:
    """Say how many of the computers that decrypt secret votes may be offline when a ballot ends.

    If none may be, recommend three computers instead. This is shown before the ballot begins. None if there is only one
    such computer.

    openers: a name for each of these computers.
    needed: how many of them it takes to decrypt the votes.
    """
    if len(openers) == 1:
        return None
    if len(openers) == needed:
        return language.gettext(
            "For secret votes, it is better to have three counting computers, one of which may be off. We can choose them that way; then two of their administrators could find out together."
        )
    off = len(openers) - needed
    return language.ngettext(
        "At the end, %(off)s of these computers may be off.",
        "At the end, %(off)s of these computers may be off.",
        off,
        off=off,
    )


def _count_possible_answers(question: QuestionAnswer) -> int:
    """Return a lower bound for the number of different votes that a question allows.

    It is 8, for example, if voters can approve any of three options.
    """
    from folkmoot_protocol.counting.elections import QuestionElection, RankedElection, ScoreElection
    from folkmoot_protocol.counting.rules import COUNTING_RULES

    election_type = COUNTING_RULES[question.rule].takes
    options = len(question.options)
    if election_type is QuestionElection:
        return len(question.answers)
    if election_type is RankedElection:
        return sum(perm(options, ranked) for ranked in range(options + 1))
    if election_type is ScoreElection:
        return int((question.settings["best"] + 2) ** options)
    return int(2**options)
