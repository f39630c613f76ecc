"""Committees: members whom a council entrusts with a task, and the decisions that form and change them."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Annotated, Any

import msgspec

from ...errors import Refusal
from ...ids import Membership
from ...text import is_blank
from .. import lapse_reasons
from .base import Body, Bytes32

__all__ = [
    "Committee",
    "CommitteeName",
    "Dissolve",
    "Form",
    "Overrule",
    "Reform",
    "Remit",
    "check_committee",
    "check_committee_opener",
    "find_committee_lapse_reason",
    "prune_committees",
]

CommitteeName = Annotated[str, msgspec.Meta(min_length=1, max_length=80)]
Remit = Annotated[str, msgspec.Meta(min_length=1, max_length=1000)]
Members = Annotated[list[Bytes32], msgspec.Meta(min_length=1, max_length=100)]


class Form(Body, frozen=True, tag="form", tag_field="kind"):
    """A decision's effect: these members form a committee.

    remit: what it may decide, in words.
    """

    committee: CommitteeName
    remit: Remit
    members: Members


class Reform(Body, frozen=True, tag="reform", tag_field="kind"):
    """A decision's effect: a committee gets a new remit (what it may decide, in words) or a new list of members.

    A field that is None stays unchanged.
    """

    committee: CommitteeName
    remit: Remit | None = None
    members: Members | None = None


class Dissolve(Body, frozen=True, tag="dissolve", tag_field="kind"):
    """A decision's effect: the committee no longer exists. Its decisions remain valid."""

    committee: CommitteeName


class Overrule(Body, frozen=True, tag="overrule", tag_field="kind"):
    """A decision's effect: the council sets aside what a committee decided in this ballot."""

    ballot: Bytes32


def check_committee(effect: Form | Reform) -> Refusal | None:
    """Return why a proposal to form or change a committee is invalid, such as a blank name, or None.

    This does not check whether the listed people are members of the council.
    """
    if is_blank(effect.committee) or (effect.remit is not None and is_blank(effect.remit)):
        return Refusal("motion-committee", "the committee needs a name, and a remit that says what it can decide.")
    if effect.members is not None and len(set(effect.members)) != len(effect.members):
        return Refusal("motion-committee", "someone would be in the committee twice.")
    if effect.remit is None and effect.members is None:
        return Refusal("motion-committee", "nothing in the committee would change.")
    return None


@dataclass(frozen=True, slots=True)
class Committee:
    """A committee, as of an epoch.

    remit: what it may decide, in words.
    since: the number of the epoch that gave it this remit.
    """

    remit: str
    members: tuple[Membership, ...]
    since: int


def prune_committees(roll: Mapping[Membership, Any], committees: Mapping[str, Committee]) -> dict[str, Committee]:
    """Return the committees without people who have left the council, and drop committees that become empty.

    roll: the council's current members.
    """
    remaining = {name: tuple(m for m in committee.members if m in roll) for name, committee in committees.items()}
    return {name: replace(committees[name], members=members) for name, members in remaining.items() if members}


def check_committee_opener(committee: Committee | None, opener: Membership) -> Refusal | None:
    """Return a refusal unless the committee exists and `opener`, who opens a ballot for it, is one of its members.

    A committee is small, so no supporters are needed.
    """
    if committee is None:
        return Refusal("ballot-committee", "there is no such committee.")
    if opener not in committee.members:
        return Refusal("ballot-committee", "only members of a committee can open its ballots.")
    return None


def find_committee_lapse_reason(committees: Mapping[str, Committee], name: str, opened: int) -> str | None:
    """Return why a committee's ballot is void, such as that the committee was dissolved, or None if it is not.

    committees: the council's current committees, by name.
    name: the name of the committee that votes.
    opened: the number of the epoch on which the ballot was opened.
    """
    committee = committees.get(name)
    if committee is None:
        return lapse_reasons.COMMITTEE_DISSOLVED
    if committee.since > opened:
        return lapse_reasons.COMMITTEE_REMIT_CHANGED
    return None
