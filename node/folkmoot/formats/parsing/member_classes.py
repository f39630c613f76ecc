"""Parse and describe voter classes: groups, such as workers and residents, that each get a share of the votes."""

import re
from collections.abc import Callable, Mapping, Sequence
from fractions import Fraction
from typing import Any

from folkmoot.errors import Refused
from folkmoot.support.size_limits import reword_excess
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.errors import Malformed


def parse_classes(
    raw_classes: Sequence[str], shares: Sequence[str], member_of: Callable[[str], str]
) -> dict[str, Any] | None:
    """Parse the command-line options that divide a ballot's voters into classes, such as workers and residents.

    Return plain dicts and lists, or None if there are no classes. Raises `Refused`, which says what to write instead.

    raw_classes: the values of `--class`, each `NAME=WHO,WHO` or `NAME`.
    shares: the values of `--share`, such as `NAME=1/3`.
    member_of: returns the id of a person's membership as text, given their name.
    """
    share_by_name = dict(map(_parse_share, shares))
    classes: dict[str, dict[str, Any]] = {}
    for text in raw_classes:
        name, separator, members = (part.strip() for part in text.partition("="))
        name = collapse_spaces(name)
        if not name or (separator and not members):
            raise Refused("ballot-class", f"{text!r} is not a class. Write it like --class workers=ana,ben.")
        if name in classes:
            raise Refused("ballot-class", f"The class {name!r} is named twice. Put all its members into one --class.")
        memberships = sorted(member_of(person.strip()) for person in members.split(",") if person.strip())
        classes[name] = {"name": name, **({"members": memberships} if memberships else {})}
    if not classes:
        if share_by_name:
            raise Refused("ballot-class", "Shares belong to classes. First name the classes, with --class.")
        return None
    if set(share_by_name) - set(classes):
        raise Refused(
            "ballot-class",
            f"There is no class {sorted(set(share_by_name) - set(classes))[0]!r}. Only a class named with --class can have a share.",
        )
    for name, share in share_by_name.items():
        classes[name]["share"] = share
    return _check_classes(
        {"by": "shares" if share_by_name else "each", "of": [classes[name] for name in sorted(classes)]}
    )


def _parse_share(text: str) -> tuple[str, list[int]]:
    name, _, value = text.rpartition("=")
    match = re.fullmatch(r"\s*(\d{1,7})\s*/\s*(\d{1,7})\s*", value, re.ASCII)
    if not name.strip() or match is None or not int(match[1]) or not int(match[2]):
        raise Refused("ballot-share", f"{text!r} is not a share. Write it like --share workers=1/3.")
    share = Fraction(int(match[1]), int(match[2]))
    return collapse_spaces(name), [share.numerator, share.denominator]


def _check_classes(data: dict[str, Any]) -> dict[str, Any]:
    import msgspec

    from folkmoot_protocol.council.member_classes import Classes, check_classes

    default_classes = [entry["name"] for entry in data["of"] if "members" not in entry]
    if len(default_classes) != 1:
        raise Refused(
            "ballot-class", "Name one class without members, such as --class users. Everyone else is then in it."
        )
    try:
        check_classes(msgspec.convert(data, Classes, strict=True))
    except (Malformed, msgspec.ValidationError) as error:
        reason = reword_excess(str(error))
        raise Refused("ballot-class", f"The members cannot be divided like this: {reason}") from error
    return data


def describe_classes(data: Mapping[str, Any], name_of: Callable[[str], str]) -> str:
    """Describe the classes into which a ballot's voters are divided, in a sentence without its full stop.

    data: the classes, as `parse_classes` returns them.
    name_of: returns the name of a member, given the id of the membership as text.
    """
    parts = []
    for entry in data["of"]:
        members = ", ".join(name_of(member) for member in entry.get("members", ())) or "everyone else"
        share = f", {entry['share'][0]}/{entry['share'][1]} of the whole" if entry.get("share") else ""
        parts.append(f"{entry['name']} ({members}{share})")
    method = (
        "votes are weighted by the shares of the classes"
        if data["by"] == "shares"
        else "each class has to approve it too"
    )
    return f"{method}: {'; '.join(parts)}"


def describe_weights(record: Mapping[str, Any], stated: Sequence[tuple[Any, int, int]]) -> list[str]:
    """Describe the weights of the votes in a ballot, in sentences without full stops. Empty if all weigh 1.

    record: the signed result of the ballot. If voters are divided into classes, its `weights` have the name, the number
        of people and the weight of a vote for each class.
    stated: the weights that the member who opened the ballot set, each as `(voter, numerator, denominator)`.
    """
    if "weights" in record:
        return [
            f"{name}: {people}, and {'that' if people == 1 else 'each'} vote weighs {weight}"
            for name, people, weight in record["weights"]
        ]
    if not stated or record["outcome"] != "decided":
        return []
    counts: dict[Fraction, int] = {}
    for _, numerator, denominator in stated:
        counts[Fraction(numerator, denominator)] = counts.get(Fraction(numerator, denominator), 0) + 1
    parts = [f"{count} {'vote weighs' if count == 1 else 'votes weigh'} {weight}" for weight, count in counts.items()]
    return [f"{', '.join(parts)}; all others weigh 1, as the person who opened the vote says"]
