"""Compare two charters field by field, for terminals."""

from collections.abc import Callable, Mapping
from typing import Any, Final

from node.api.messages.people import PeopleNames
from node.documents.charter_text import (
    describe_absentee_rule,
    describe_assemblies,
    describe_endorsement,
    describe_mandate_limits,
    describe_review,
    describe_secret_votes,
    list_newer_behaviours,
)
from node.parsing.durations import format_duration
from node.parsing.member_classes import describe_classes
from protocol.codec import encode
from protocol.council.charter import ASSEMBLY_RULES, SECRET_RULES
from protocol.council.council import Council
from protocol.council.operations.kinds import CharterChange
from protocol.errors import Malformed
from protocol.ids import digest, parse_operation_id


def find_charter_data(council: Council, charter_digest: bytes) -> dict[str, Any] | None:
    """Return the charter with this digest, if it is in force or just decided. None if it has been replaced."""
    if council.charter.digest() == charter_digest:
        return council.charter.data()
    effects = (
        [motion.effect for motion in council.pending().motions.values()]
        if council.charter.behaviour.decisions_in_sequence
        else []
    )
    changes = [effect.charter for effect in effects if isinstance(effect, CharterChange)]
    return next((charter for charter in changes if digest(encode(charter)) == charter_digest), None)


def format_member_name(names: PeopleNames, membership: str) -> str:
    """Return the name of a member, or `someone` if `membership` is not a valid id."""
    try:
        return names.person(parse_operation_id(membership)).name
    except Malformed:
        return "someone"


def describe_charter_changes(names: PeopleNames, old: Mapping[str, Any], new: Mapping[str, Any], path: str = "") -> str:
    """Describe the fields in which two charters differ, with both values.

    path: the field that contains `old` and `new`, if they are a part of the charters; empty for whole charters.
    """
    changes = []
    for key in sorted({*old, *new}):
        before, after = old.get(key), new.get(key)
        if before == after:
            continue
        if not path and key in _OPTIONAL_PARTS:
            changes.append(_describe_optional_part(key, after))
        elif not path and key == "rules" and _differ_only_in_assemblies(before, after):
            continue  # The description of the part about assemblies covers this change.
        elif not path and key == "rules":
            changes.append(_describe_rules(before, after))
        elif not path and key == "check":
            changes.append(_describe_reviewer(names, after))
        elif path == "ballots." and key == "classes":
            classes = _describe_class_change(names, after)
            changes.append("every vote counts the same" if classes is None else classes)
        elif isinstance(before, Mapping) and isinstance(after, Mapping):
            changes.append(describe_charter_changes(names, before, after, f"{path}{key}."))
        else:
            field = f"{path}{key}"
            changes.append(
                f"{_FIELD_NAMES.get(field, field)} from {_format_value(before, field)} to {_format_value(after, field)}"
            )
    return ", ".join(changes) or "nothing"


_OPTIONAL_PARTS: Final[dict[str, tuple[Callable[[Any], list[str]], str]]] = {
    "assembly": (describe_assemblies, "general assemblies can no longer decide"),
    "mandates": (describe_mandate_limits, "there are no limits for the council's delegates"),
    "endorsement": (
        describe_endorsement,
        "decisions come into force at once, without the agreement of the member councils",
    ),
}
"""Optional part of a charter -> a function that describes it, and what it means if it is missing."""


def _describe_optional_part(part: str, after: Any) -> str:
    """Describe the new rules in an optional part of a charter, such as `general assemblies can no longer decide`.

    part: `assembly`, `mandates` or `endorsement`, the keys of `_OPTIONAL_PARTS`.
    after: its new content, which may be malformed, because members can propose anything.
    """
    describe, text_if_missing = _OPTIONAL_PARTS[part]
    try:
        return ", and ".join(describe(after)) or text_if_missing
    except (TypeError, KeyError, IndexError, ValueError, OverflowError):
        return f"invalid '{part}'"


def _differ_only_in_assemblies(before: Any, after: Any) -> bool:
    """Return whether two versions of a charter's rules differ only in whether they allow assemblies."""
    return (
        isinstance(before, list)
        and isinstance(after, list)
        and [rule for rule in before if rule != ASSEMBLY_RULES] == [rule for rule in after if rule != ASSEMBLY_RULES]
    )


def _describe_rules(before: Any, after: Any) -> str:
    """Describe a change to a charter's `rules`, the list of the protocol's rule versions that the council uses.

    before, after: the old and the new list, which may be malformed, because members can propose anything.
    """
    if not isinstance(after, list) or not all(isinstance(rule, str) for rule in after):
        return "invalid rules"
    if isinstance(before, list) and set(before) ^ set(after) == {SECRET_RULES}:
        return "".join(describe_secret_votes(after)) or "secret votes are not possible"
    text = describe_absentee_rule(after)
    additions = "".join(f"; {addition}" for addition in list_newer_behaviours(after))
    return f"the rules {', '.join(after)} ({text[:1].lower()}{text[1:]}{additions})"


def _describe_reviewer(names: PeopleNames, check: Any) -> str:
    """Return a phrase that says which other council, under a proposed charter, reviews this council's adopted texts.

    check: the charter's field about reviews, which may be malformed, because members can propose anything.
    """
    try:
        reviewer = "" if check is None else names.council(parse_operation_id(check["council"]))
        return "".join(describe_review(check, reviewer)) or "no other council reviews decisions any more"
    except (Malformed, TypeError, KeyError, ValueError, OverflowError):
        return "an invalid review"


def _describe_class_change(names: PeopleNames, data: Any) -> str | None:
    """Describe the classes (groups that vote separately) into which a charter divides the members, or return None.

    data: the charter's field with the classes, or None. It may be malformed, because members can propose anything.
    """
    try:
        return None if data is None else describe_classes(data, lambda member: format_member_name(names, member))
    except (TypeError, KeyError, IndexError, AttributeError):
        return "invalid classes of members"


_FIELD_NAMES: Final = {
    "size.min": "the number of members it needs to decide",
    "size.max": "the largest number of members",
    "size.reason": "the reason for its size",
    "thresholds.adoption": "the share needed to adopt a text",
    "thresholds.admission": "the share needed to admit someone",
    "thresholds.removal": "the share needed to remove someone",
    "thresholds.charter": "the share needed to change these rules",
    "thresholds.rekey": "the share needed to give someone new keys",
    "thresholds.tellers": "the share needed to choose the counting computers",
    "thresholds.erasure": "the share needed to delete something",
    "visibility": "who may read the record",
    "ballots.openers": "who can open votes",
    "ballots.supporters": "how many have to ask for a vote",
    "ballots.quorum": "how many have to take part in a vote",
    "durations.discussion": "how long a proposal is discussed before a vote",
    "durations.notice": "the shortest time for voting",
    "durations.extension": "how long a vote is extended if too few of the counting computers were on",
    "durations.extensions": "how often a vote can be extended",
    "durations.grace": "how long the counting computers wait for each other",
}
"""Descriptions of charter fields. Other fields are shown with their names in the protocol."""
_DURATION_FIELDS: Final = ("durations.discussion", "durations.notice", "durations.extension", "durations.grace")
_MAX_SECONDS: Final = 10**10  # Members can propose any number, so larger ones are not formatted as durations.


def _format_value(value: Any, field: str) -> str:
    if field in _DURATION_FIELDS and isinstance(value, int) and 0 <= value < _MAX_SECONDS:
        return format_duration(value)
    if field == "ballots.openers" and not value:
        return "everyone"
    if isinstance(value, list) and len(value) == 3 and isinstance(value[0], str):
        return f"{value[0].replace('_', ' ')} {value[1]}/{value[2]}"
    if value is None:
        return "none"
    return repr(value) if isinstance(value, str) else str(value)
