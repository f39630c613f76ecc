"""Describe in sentences what a charter says about delegates, member councils, and members who are away."""

from collections.abc import Mapping, Sequence
from typing import Any

from folkmoot.formats.documents.assembly_notice import add_clock_change
from folkmoot.formats.parsing.ballot_question import format_threshold
from folkmoot.formats.parsing.durations import format_duration
from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.rules import get_rules
from folkmoot_protocol.council.voting.overtime import compute_overtime
from folkmoot_protocol.tellers.teller_profiles import TELLER_PROFILES


def describe_absentee_rule(rules: Sequence[str]) -> str:
    """Say whether members who are away count towards the majority for decisions on members, keys, charter and tellers.

    The result is a sentence without its full stop.

    rules: the versions of the protocol's rules that the charter names, which determine this.
    """
    if get_rules(rules).minimum_of_all_members:
        return (
            "For decisions about members, keys, the charter and the tellers, more than half of all members also have to agree, including those who are away, "
            "or the share above if that is less"
        )
    return "Members who are away are not counted, so the others decide alone, even about members, keys, the charter and the tellers"


def are_extensions_capped(charter: Mapping[str, Any]) -> bool:
    """Return whether ballots other than endorsements are extended only once, although the charter allows more."""
    is_lasting = get_rules(charter["rules"]).timely_votes_always_count
    return is_lasting and TELLER_PROFILES[charter["tellers"]].f == 0 and bool(charter["durations"]["extensions"] > 1)


def describe_extensions(charter: Mapping[str, Any]) -> str:
    """Say by how much and how often a ballot is extended if the tellers miss its end, without a full stop."""
    most = charter["durations"]["extensions"]
    span = format_duration(charter["durations"]["extension"])
    if most == 0:
        return "a vote is never extended"
    if most > 1 and not are_extensions_capped(charter):
        return f"a vote is extended by {span}, at most {most} times"
    is_different = most > 1 and charter.get("endorsement")
    exception = f", and a question to the member councils at most {most} times" if is_different else ""
    return f"a vote is extended by {span}, at most once{exception}"


def describe_overtime(charter: Charter) -> list[str]:
    """Say for how long voting can stay open after a deadline, and how to prevent that. Empty if it cannot."""
    overtime = compute_overtime(charter, at_assembly=False)
    if not overtime:
        return []
    limit = f"{format_duration(overtime // 1000)} longer at most"
    if charter.assembly is not None:
        limit += f", and {format_duration(compute_overtime(charter, at_assembly=True) // 1000)} at an assembly"
    return [
        "If the counting computer cannot be reached around a deadline, voting stays open until it has been reachable "
        f"for a few minutes: {limit}.",
        "If your statutes require a fixed end, switch this and extensions off: moot motion charter --extensions 0",
    ]


def describe_mandate_limits(mandates: Mapping[str, Any] | None) -> list[str]:
    """Describe how long delegates can represent a council, and how they are recalled, in sentences without full stops.

    mandates: the part of the council's rules about this, as plain data. Returns nothing if there is none.
    """
    if mandates is None:
        return []
    term_limit = "and not twice" if mandates["terms"] == 1 else f"and at most {mandates['terms']} times"
    notice = f"with {format_duration(mandates['notice'])} of notice" if mandates["notice"] else "at once"
    return [
        f"a delegate represents the council in another one for at most {format_duration(mandates['term'])}, {term_limit} in a row",
        f"a petition by {format_threshold(mandates['petition'])} of the members is enough for a ballot on recalling a delegate, {notice}",
    ]


def describe_endorsement(endorsement: Mapping[str, Any] | None) -> list[str]:
    """Describe how many member councils have to agree to a decision, in sentences without full stops.

    endorsement: the part of the council's rules about this, as plain data. Returns nothing if there is none.
    """
    if endorsement is None:
        return []
    notice = endorsement["notice"]
    time = f", for which they have at least {format_duration(notice)}" if notice else ""
    share = format_threshold(endorsement["threshold"])
    return [
        f"texts, rules and seats come into force once {share} of the member councils agree, and represent {share} of the people{time}"
    ]


def describe_review(check: Mapping[str, Any] | None, reviewer: str) -> list[str]:
    """Describe how another council reviews decisions, in sentences without full stops.

    check: the part of the council's rules about reviews, as plain data. Returns nothing if there is none.
    reviewer: the name of the reviewing council.
    """
    if check is None:
        return []
    count = check["questions"]
    questions = "one question about each text has" if count == 1 else f"{count or 'no'} questions about each text have"
    time = f", for which the councils have at least {format_duration(check['stay'])}" if check["stay"] else ""
    return [
        f"{reviewer} reviews decisions before they come into force: {questions} to be answered, "
        f"and it can request one second reading of each{time}"
    ]


def describe_assemblies(assembly: Mapping[str, Any] | None) -> list[str]:
    """Describe when general assemblies can decide, in sentences without full stops.

    assembly: the charter's part about this, as plain data. Returns nothing if there is none.
    """
    if assembly is None:
        return []
    seconds = add_clock_change(assembly["notice"], assembly["notice"])
    notice = f"{format_duration(seconds)} before" if seconds else "before"
    majorities = [f"{name} ({format_threshold(majority['threshold'])})" for name, majority in assembly["majorities"]]
    proxies = assembly["proxies"]
    return [
        f"general assemblies can decide what was on an agenda that everyone had {notice}",
        f"the agenda names the majority of each item: {', '.join(majorities)}",
        f"each member can vote for up to {proxies} others there" if proxies else "no one can vote for others there",
    ]
