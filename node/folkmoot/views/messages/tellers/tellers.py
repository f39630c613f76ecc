"""Describe tellers, the computers that count a council's votes: who runs them, and whether they are online."""

from collections.abc import Iterable
from typing import Final

from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE, Language
from folkmoot.views.messages.reader_context import capitalize, join_names
from folkmoot.views.messages.readers import describe_teller_access
from folkmoot.views.messages.tellers.peer_ids import shorten_peer_id
from folkmoot.views.schemas import CouncilAnswer, TellerAnswer
from folkmoot.views.schemas.teller_exchange import TellerExchangeAnswer
from folkmoot_protocol.tellers.teller_profiles import TELLER_PROFILES

REPLACE_TELLERS_COMMAND: Final = "moot motion tellers OFFER OFFER OFFER --may-be-off 1"
"""The command that chooses three new tellers, one of which may be off."""
REAPPOINT_COMMAND: Final = "moot council tellers replace --same"


def describe_false_keys(language: Language, computers: Iterable[str]) -> str:
    """Say that these computers were appointed with other keys than the ones that they report."""
    return language.gettext(
        "Someone else may be counting our votes in the name of %(computers)s: the key that we appointed is not the one reported there. Tell the others, and choose the counting computers again.",
        computers=language.format_list(sorted(computers)),
    )


def describe_alarm(language: Language, *, is_withheld: bool) -> str:
    """Say that former tellers have certified a ballot out of term, and what the members can do.

    is_withheld: whether honest tellers sign no epoch because of it.
    """
    if is_withheld:
        return language.gettext(
            "A result from an earlier counting computer would change our members or how we decide, although too few of us voted for it. Our decisions are on hold until two thirds of us sign to appoint the present counting computers again. That cancels the result."
        )
    return language.gettext(
        "An unexpected result has arrived from an earlier counting computer. It is treated like any other, so please check it. To rule out more such results, two thirds of us can sign to appoint the present counting computers again."
    )


def format_computer(teller: TellerAnswer) -> str:
    """Return the name of a teller's computer, with only the end of an id. The JSON keeps it whole."""
    return (teller.computer or teller.peer).replace(teller.peer, shorten_peer_id(teller.peer))


def format_administrator(teller: TellerAnswer) -> str:
    """Return the name of a teller's administrator, or a phrase such as `the administrator of hall.example.org`."""
    return teller.name or teller.formerly or f"the administrator of {format_computer(teller)}"


def describe_teller(teller: TellerAnswer, *, only: bool) -> str:
    """Say which computer counts a council's votes, and whether it can be reached at the moment.

    only: whether it is the council's only teller, so that decisions have to wait while it is offline.
    """
    computer = format_computer(teller)
    subject = "This computer" if teller.here else f"{computer[:1].upper()}{computer[1:]}"
    if teller.is_reachable:
        return f"{subject} counts for the council."
    note = " Decisions take effect once it is back." if only else ""
    return f"{subject} counts for the council, but cannot be reached at the moment.{note}"


def needs_all_tellers(profile: str) -> bool:
    """Return whether a council has several tellers, and needs all of them online.

    profile: the charter's setting for the tellers, a key of `TELLER_PROFILES`.
    """
    return TELLER_PROFILES[profile].n == TELLER_PROFILES[profile].q > 1


def describe_teller_quorum(profile: str) -> str | None:
    """Describe how many of a council's tellers have to be online for it to decide.

    The text also says what harm a dishonest teller could do. None if there is only one teller.

    profile: the charter's setting for the tellers, a key of `TELLER_PROFILES`.
    """
    limits = TELLER_PROFILES[profile]
    n = limits.n
    f = limits.f
    q = limits.q
    if n == 1:
        return None
    if needs_all_tellers(profile):
        return (
            f"All {n} have to be on. While one is off, no decision takes effect, and if one is lost, no one can find out the result of a "
            "secret vote. A dishonest one cannot decide anything alone."
        )
    if f == 0:
        dishonesty = "but a dishonest one could leave out votes, or split the council"
    elif f == 1:
        dishonesty = "and a dishonest one cannot forge a count"
    else:
        dishonesty = f"and {f} dishonest ones cannot forge a count"
    return f"{q} of the {n} have to be on and reach each other, {dishonesty}."


def describe_teller_count(before: int, after: int, language: Language = TERMINAL_LANGUAGE) -> str:
    """Say how many tellers remain after a change, with a warning if one takes over from several."""
    if before == after:
        return language.gettext("The number of counting computers stays at %(number)s.", number=after)
    text = language.ngettext(
        "Counting computers: %(before)s becomes %(after)s.",
        "Counting computers: %(before)s become %(after)s.",
        before,
        before=before,
        after=after,
    )
    warning = language.gettext("All decisions then depend on that one computer, and on whoever runs it.")
    return f"{text} {warning}" if after == 1 else text


def describe_handover(before: str, after: str, language: Language = TERMINAL_LANGUAGE) -> list[str]:
    """Say what an ordinary decision to change the tellers does to their number and to open votes, and what they see.

    before, after: the profiles. The result is empty if one is unknown, since such a change lapses.
    """
    if not {before, after} <= TELLER_PROFILES.keys():
        return []
    lines = [describe_teller_count(TELLER_PROFILES[before].n, TELLER_PROFILES[after].n, language)]
    if after == "3-absence":
        lines.append(language.gettext("One of the three may be off, but all three have to be trusted."))
    lines.append(language.gettext("Open votes go on, if enough of today’s counting computers stay on to count them."))
    if before != after:  # The profile is part of the charter.
        lines.append(language.gettext("Any change of the rules that is not in force by then has to be proposed again."))
    return [*lines, describe_teller_access(language)]


def describe_lost_votes(titles: Iterable[str | None], language: Language = TERMINAL_LANGUAGE) -> str:
    """Say which votes end if the members replace the tellers by signatures. titles: those of the open ballots."""
    listed = [capitalize(title or language.gettext("A vote"), language) for title in titles]
    if not listed:
        return language.gettext("No vote is open now. Any that starts before the change will have no result.")
    return language.gettext(
        "These votes will then have no result, and will have to be held again: %(titles)s.",
        titles=language.format_list(listed),
    )


def advise_on_exchange(exchange: TellerExchangeAnswer, council: CouncilAnswer) -> str:
    """Name the command that makes a prepared change of tellers, or say how to get the offers that it lacks."""
    if exchange.effect is None:
        return describe_teller_replacement(council, by_signatures=exchange.by_signatures)
    if exchange.by_signatures:
        return "If they are gone for good, two thirds of all members can sign a change that ends all open votes: moot council tellers replace --prepared"
    return "To propose a change that keeps the others, and the open votes: moot motion tellers --prepared"


def describe_unreachable_tellers(council: CouncilAnswer) -> str | None:
    """Warn that too few tellers are online, and say whom to ask to find out why.

    None if enough tellers can be reached.
    """
    offline = [teller for teller in council.tellers if not teller.is_reachable]
    if len(council.tellers) - len(offline) >= council.quorum:
        return None
    names = list(dict.fromkeys(map(format_administrator, offline)))
    listed = names[0] if len(names) == 1 else f"{', '.join(names[:-1])} or {names[-1]}"
    subject = "The counting computer" if len(council.tellers) == 1 else "Too many of the counting computers"
    return f"{subject} cannot be reached, so no decision takes effect at the moment. Ask {listed} to type: moot doctor"


def describe_abandoned_tellers(tellers: Iterable[TellerAnswer], language: Language = TERMINAL_LANGUAGE) -> str | None:
    """Warn about tellers that no current member administers, for example because their owner left.

    None if there are no such tellers.
    """
    tellers = list(tellers)
    if founder := next((teller.formerly for teller in tellers if teller.founding), None):
        return language.gettext(
            "%(name)s founded this federation, and their computer counts its votes alone. It sees how everyone votes, and has to stay on until the communes’ computers take over.",
            name=founder,
        )
    names = list(dict.fromkeys(teller.formerly for teller in tellers if teller.formerly is not None))
    if not names:
        return None
    return language.ngettext(
        "The computer that %(people)s ran still counts for us, and sees how everyone votes. Choose another counting computer.",
        "The computers that %(people)s ran still count for us, and see how everyone votes. Choose other counting computers.",
        len(names),
        people=join_names(names, language),
    )


def describe_teller_replacement(council: CouncilAnswer, *, by_signatures: bool = False) -> str:
    """Say how to replace a council's tellers by as many, with a motion or else with the members' signatures."""
    count = len(council.tellers)
    command = "moot council tellers replace" if by_signatures else "moot motion tellers"
    if count == 1:
        return f"To choose another counting computer, type on that one: moot node teller {council.council}. Then type here, with the text that this prints: {command} OFFER"
    return (
        f"To choose other counting computers, type on each of the {count} that should count, including those that stay: moot node teller {council.council}. Then type here, with the texts that this prints: "
        f"{command}{' OFFER' * count}"
    )
