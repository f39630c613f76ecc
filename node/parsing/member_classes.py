"""Parse and describe voter classes: groups, such as workers and residents, that each get a share of the votes."""

import re
from collections.abc import Callable, Mapping, Sequence
from fractions import Fraction
from typing import Any

from node.errors import Refused


def parse_classes(
    given: Sequence[str], shares: Sequence[str], member_of: Callable[[str], str]
) -> dict[str, Any] | None:
    """Parse the command-line options that divide a ballot's voters into classes, such as workers and residents.

    Return plain dicts and lists, or None if there are no classes. Raises `Refused`, which says what to write instead.

    given: the values of `--class`, each `NAME=WHO,WHO` or `NAME`.
    shares: the values of `--share`, such as `NAME=1/3`.
    member_of: returns the id of a person's membership as text, given their name.
    """
    parts = dict(map(_parse_share, shares))
    named: dict[str, dict[str, Any]] = {}
    for text in given:
        name, sign, members = (part.strip() for part in text.partition("="))
        name = " ".join(name.split())
        if not name or (sign and not members):
            raise Refused("ballot-class", f"{text!r} is not a class. Write it like --class workers=ana,ben.")
        if name in named:
            raise Refused("ballot-class", f"The class {name!r} is named twice. Put all its members into one --class.")
        listed = sorted(member_of(who.strip()) for who in members.split(",") if who.strip())
        named[name] = {"name": name, **({"members": listed} if listed else {})}
    if not named:
        if parts:
            raise Refused("ballot-class", "Shares belong to classes. First name the classes, with --class.")
        return None
    if set(parts) - set(named):
        raise Refused(
            "ballot-class", f"There is no class {sorted(set(parts) - set(named))[0]!r} that could have a share."
        )
    for name, share in parts.items():
        named[name]["share"] = share
    return _check_classes({"by": "shares" if parts else "each", "of": [named[name] for name in sorted(named)]})


def _parse_share(text: str) -> tuple[str, list[int]]:
    name, _, value = text.rpartition("=")
    match = re.fullmatch(r"\s*(\d{1,7})\s*/\s*(\d{1,7})\s*", value, re.ASCII)
    if not name.strip() or match is None or not int(match[1]) or not int(match[2]):
        raise Refused("ballot-share", f"{text!r} is not a share. Write it like --share workers=1/3.")
    share = Fraction(int(match[1]), int(match[2]))
    return " ".join(name.split()), [share.numerator, share.denominator]


def _check_classes(data: dict[str, Any]) -> dict[str, Any]:
    import msgspec

    from protocol.council.member_classes import Classes, check_classes
    from protocol.errors import Malformed

    rest = [one["name"] for one in data["of"] if "members" not in one]
    if len(rest) != 1:
        raise Refused(
            "ballot-class", "Name one class without members, such as --class users. Everyone else is then in it."
        )
    try:
        check_classes(msgspec.convert(data, Classes, strict=True))
    except (Malformed, msgspec.ValidationError) as fault:
        words = str(fault)
        raise Refused("ballot-class", f"The members cannot be divided like this: {words}") from fault
    return data


def describe_classes(data: Mapping[str, Any], name_of: Callable[[str], str]) -> str:
    """Describe the classes into which a ballot's voters are divided, in a sentence without its full stop.

    data: the classes, as `parse_classes` returns them.
    name_of: returns the name of a member, given the id of the membership as text.
    """
    named = []
    for one in data["of"]:
        who = ", ".join(name_of(member) for member in one.get("members", ())) or "everyone else"
        share = f", {one['share'][0]}/{one['share'][1]} of the whole" if one.get("share") else ""
        named.append(f"{one['name']} ({who}{share})")
    how = (
        "votes are weighted by the shares of the classes"
        if data["by"] == "shares"
        else "each class has to approve it too"
    )
    return f"{how}: {'; '.join(named)}"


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
    several: dict[Fraction, int] = {}
    for _, a, b in stated:
        several[Fraction(a, b)] = several.get(Fraction(a, b), 0) + 1
    named = [f"{count} {'vote weighs' if count == 1 else 'votes weigh'} {weight}" for weight, count in several.items()]
    return [f"{', '.join(named)}; all others weigh 1, as the person who opened the vote says"]
