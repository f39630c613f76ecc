"""Define and validate a charter's settings for general assemblies: notice period, quorum, majorities and proxies."""

from typing import Annotated, Literal

import msgspec

from ...errors import Malformed
from ...text import is_blank, quote
from ...time_units import DAY_SECONDS
from ..charter_thresholds import Threshold

__all__ = ["AssemblyRules", "Counted", "Majority", "MajoritySettings", "SecondCall", "check_assembly_rules"]


Counted = Literal["heads", "shares", "both"]
"""What a majority or a quorum refers to, if members can have different shares."""


class MajoritySettings(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The definition of a majority: the settings for `majority-qualified/1`, and what is counted.

    base: what the threshold is a share of, which is the votes for and against (`decided`), all votes (`cast`), or all
        eligible voters (`roll`).
    of: whether members or their shares are counted; only set if members can have different shares.
    """

    base: Literal["decided", "cast", "roll"]
    threshold: Threshold
    of: Counted | None = None


class Majority(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """A named majority rule in the charter, such as two thirds of the votes, which an agenda item can require."""

    name: Annotated[str, msgspec.Meta(min_length=1, max_length=40)]
    settings: MajoritySettings


class SecondCall(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The rules for a second vote on an item whose first vote missed the quorum.

    after: the minimum time between the two deadlines, in seconds.
    of: whether the quorum counts members or their shares.
    """

    after: Annotated[int, msgspec.Meta(ge=60, le=31_536_000)]
    quorum: Threshold
    of: Counted | None = None


class AssemblyRules(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A council's rules for general assemblies.

    notice: how long before an assembly the tellers must have received the invitation, in seconds.
    vote: the minimum duration of a vote, in seconds.
    quorum: how many have to vote.
    of: whether the quorum counts members or their shares.
    proxies: for how many others one person can vote.
    """

    notice: Annotated[int, msgspec.Meta(ge=0, le=31_536_000)]
    vote: Annotated[int, msgspec.Meta(ge=60, le=DAY_SECONDS)]
    quorum: Threshold
    majorities: Annotated[list[Majority], msgspec.Meta(min_length=1, max_length=12)]
    proxies: Annotated[int, msgspec.Meta(ge=0, le=20)]
    second: SecondCall | None = None
    of: Counted | None = None

    def find_majority(self, name: str) -> MajoritySettings | None:
        """Return the definition of the majority rule that the charter calls `name`, or None if there is none."""
        return next((majority.settings for majority in self.majorities if majority.name == name), None)


def check_assembly_rules(rules: AssemblyRules, *, shares: bool) -> None:
    """Raise `Malformed` if a quorum or a majority can never be met, or if the majorities are not valid.

    shares: whether members can have different shares.
    """
    quorum_bases = [rules.of, *([rules.second.of] if rules.second is not None else [])]
    if any((of is None) is shares for of in [*quorum_bases, *(majority.settings.of for majority in rules.majorities)]):
        raise Malformed(
            "charter-assembly",
            "each quorum and majority has to say what it counts if there are shares, and must not otherwise.",
        )
    quorums = [rules.quorum, *([rules.second.quorum] if rules.second is not None else [])]
    if not all(quorum.possible for quorum in quorums):
        raise Malformed(
            "charter-assembly", "the quorum of assemblies can never be met, because it requires more than 100%."
        )
    names = [majority.name for majority in rules.majorities]
    if names != sorted(set(names)):  # Code point order equals the order of the UTF-8 bytes.
        raise Malformed("charter-assembly", "the majorities are not sorted by name, or one occurs twice.")
    if any(is_blank(name) or "/" in name for name in names):
        raise Malformed("charter-assembly", "a majority needs a name without '/'.")
    for name, threshold in [(majority.name, majority.settings.threshold) for majority in rules.majorities]:
        if not threshold.possible or not threshold.majority:
            raise Malformed(
                "charter-assembly", f"the majority {quote(name)} has to be more than half, and at most 100%."
            )
