"""The charter: a council's own rules, as data that every node reads alike."""

from functools import cached_property
from typing import Annotated, Any, Final, Literal

import msgspec

from ..codec import encode
from ..errors import Malformed, Misuse
from ..ids import Digest, digest, format_operation_id, parse_operation_id
from ..light_client.reviews import MAX_QUESTIONS
from ..tellers.teller_profiles import TELLER_PROFILES, TellerProfile
from ..text import is_blank, quote
from ..time_units import DAY_SECONDS
from .assembly.charter_rules import AssemblyRules, check_assembly_rules
from .charter_thresholds import Threshold
from .member_classes import Classes, check_classes
from .rules import FEDERATION_RULES, FIRST_RULES, NEWEST_RULES, VERSIONS, Rules, choose_rules, get_rules

__all__ = [
    "ASSEMBLY_RULES",
    "FEDERATION_NOTICE",
    "FEDERATION_RULES",
    "FIRST_RULES",
    "KNOWN_RULES",
    "MAJORITY_MATTERS",
    "MATTERS",
    "NEWEST_RULES",
    "SECRET_RULES",
    "SHARES_RULES",
    "TELLER_PROFILES",
    "TEMPLATES",
    "TIERS_NOTICE",
    "VERSIONS",
    "Ballots",
    "Charter",
    "Check",
    "Durations",
    "Endorsement",
    "Limits",
    "Mandates",
    "Size",
    "TellerProfile",
    "Threshold",
    "UnknownRules",
    "create_charter",
    "parse_charter",
]

SECRET_RULES: Final = "folkmoot/secret/1"
"""The name that a charter lists, in addition to a version of the rules, to allow secret ballots."""
ASSEMBLY_RULES: Final = "folkmoot/assembly/1"
"""The name that a charter lists, in addition to `folkmoot/5` or later, to allow general assemblies."""
SHARES_RULES: Final = "folkmoot/shares/1"
"""The name that a charter lists, in addition to `folkmoot/assembly/1`, if members can have different shares."""
GROUP_RULES: Final = "folkmoot/group/1"
"""The name that a charter lists, in addition to a version of the rules, so that members can choose people whose keys
they know, and these can join without an invitation.
"""
KNOWN_RULES: Final = VERSIONS | {SECRET_RULES, ASSEMBLY_RULES, SHARES_RULES, GROUP_RULES}
"""The rules that this program can follow."""
MATTERS: Final = ("admission", "adoption", "charter", "erasure", "rekey", "removal", "tellers")
"""The kinds of decisions that members make by supporting a motion instead of voting in a ballot. Each has a threshold
in the charter.
"""
MAJORITY_MATTERS: Final = frozenset({"charter", "rekey", "removal", "tellers"})
"""The kinds of decisions whose threshold is always more than half."""
MAX_CHARTER: Final = 8 * 1024
_USUAL_SIZE: Final = (25, 50)


class UnknownRules(Exception):
    """The charter requires rules that this program does not know. Whatever depends on them has to wait for a newer
    program.
    """


class Size(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The minimum and maximum number of members that a charter allows.

    reason: a justification, which is required for a size outside the range of 25 to 50.
    """

    min: Annotated[int, msgspec.Meta(ge=1, le=500)]
    max: Annotated[int, msgspec.Meta(ge=1, le=500)]
    reason: Annotated[str, msgspec.Meta(max_length=500)] = ""


class Durations(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The durations that a charter sets. They are in seconds, except for the counts `motion_epochs` and `extensions`.

    motion_epochs: after how many epochs with a decision an open motion is too old. From the rules `folkmoot/3` on, it
        counts decisions.
    discussion: how long a teller must have had a proposal before it accepts a ballot on it.
    notice: the shortest time from the arrival of a ballot to its deadline.
    extension: how much longer a ballot runs if too few tellers were online at its deadline.
    extensions: how often a ballot can be extended.
    grace: how long a teller waits for other tellers, for example for their lists of votes.
    """

    motion_epochs: Annotated[int, msgspec.Meta(ge=1, le=10_000)] = 50
    discussion: Annotated[int, msgspec.Meta(ge=0, le=31_536_000)] = 3 * DAY_SECONDS
    notice: Annotated[int, msgspec.Meta(ge=0, le=31_536_000)] = DAY_SECONDS
    extension: Annotated[int, msgspec.Meta(ge=1, le=31_536_000)] = DAY_SECONDS
    extensions: Annotated[int, msgspec.Meta(ge=0, le=10)] = 3
    grace: Annotated[int, msgspec.Meta(ge=1, le=DAY_SECONDS)] = 10


class Limits(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A charter's resource limits: the devices and nodes per member, and the bytes of `storage` per author."""

    devices: Annotated[int, msgspec.Meta(ge=1, le=64)] = 8
    nodes: Annotated[int, msgspec.Meta(ge=1, le=64)] = 4
    storage: Annotated[int, msgspec.Meta(ge=1 << 20, le=1 << 40)] = 1 << 30


class Ballots(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A charter's conditions for ballots.

    supporters: how many members must support opening a ballot, including the one who opens it.
    quorum: the share of the members who must vote.
    classes: a division of the voters into classes, such as workers and users, or None.
    openers: the office whose holders open ballots. Everyone can, if no office is named or no one holds it.
    """

    supporters: Annotated[int, msgspec.Meta(ge=1, le=41)]
    quorum: Threshold
    classes: Classes | None = None
    openers: Annotated[str, msgspec.Meta(max_length=80)] = ""


class Mandates(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A charter's rules for delegates, who represent the council in a parent council: terms of office, and recall.

    term: the longest time for which a delegate can be chosen, seconds.
    terms: how many terms in a row one person may serve.
    petition: how many members it takes to force a ballot on recalling a delegate.
    notice: the shortest duration of that ballot, seconds.
    """

    term: Annotated[int, msgspec.Meta(ge=1, le=315_360_000)]
    terms: Annotated[int, msgspec.Meta(ge=1, le=100)]
    notice: Annotated[int, msgspec.Meta(ge=0, le=31_536_000)]
    petition: Threshold


class Endorsement(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The rule that a text adopted by this council only takes effect once the councils that send delegates to it agree
    (endorse it).

    threshold: the share of these councils that has to agree, which also has to represent that share of their people.
    notice: how long they have to answer, seconds.
    """

    threshold: Threshold
    notice: Annotated[int, msgspec.Meta(ge=0, le=31_536_000)]


class Check(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The charter's settings for another council that reviews this council's adopted texts.

    The reviewer can ask questions about texts that are not in force yet, and send each back once for a second reading.
    It never votes.

    council: the reviewer's id, as text.
    stay: the minimum time that the member councils get to answer again after a text was sent back, seconds.
    questions: the highest number of questions about one text.
    """

    council: Annotated[str, msgspec.Meta(max_length=80)]
    stay: Annotated[int, msgspec.Meta(ge=0, le=31_536_000)]
    questions: Annotated[int, msgspec.Meta(ge=0, le=MAX_QUESTIONS)]

    @property
    def id(self) -> bytes:
        """The id of the council that reviews this council's adopted texts: the field `council`, parsed into bytes."""
        return parse_operation_id(self.council)


class Charter(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True, dict=True):
    """The rules that a council has set for itself, such as its size, the majorities it needs, and who can read it.

    `encode()` returns the canonical bytes, and `digest()` identifies them. Fields with a default may be left out.
    """

    version: Literal[1]
    template: Annotated[str, msgspec.Meta(max_length=40)]
    name: Annotated[str, msgspec.Meta(min_length=1, max_length=80)]
    purpose: Annotated[str, msgspec.Meta(max_length=2000)]
    visibility: Literal["members", "public", "seats"]
    size: Size
    thresholds: dict[str, Threshold]
    tellers: str
    ballots: Ballots
    durations: Durations
    limits: Limits
    rules: Annotated[list[Annotated[str, msgspec.Meta(max_length=40)]], msgspec.Meta(min_length=1, max_length=32)]
    mandates: Mandates | None = None
    endorsement: Endorsement | None = None
    check: Check | None = None
    assembly: AssemblyRules | None = None
    shares: Literal[0, 1] | None = None
    """The shares of everyone for whom the council has set no other number, if members can have different shares."""

    def data(self) -> dict[str, Any]:
        """Return the charter as plain data, the form that operations carry."""
        fields = msgspec.to_builtins(self)
        assert isinstance(fields, dict)
        return fields

    def encode(self) -> bytes:
        """Return the canonical bytes of the charter."""
        return encode(self.data())

    def digest(self) -> Digest:
        """Return the SHA-256 of the charter's canonical bytes."""
        return self._digest

    @cached_property
    def _digest(self) -> Digest:
        return digest(self.encode())

    @cached_property
    def behaviour(self) -> Rules:
        """What the charter's version of the rules prescribes."""
        return get_rules(self.rules)

    @property
    def secret(self) -> bool:
        """True if the charter allows secret ballots."""
        return SECRET_RULES in self.rules

    @property
    def chooses(self) -> bool:
        """True if a member can invite a specific person by public key (`council.choose`), as in a subgroup.

        That person can then ask to join without being sent an invitation code.
        """
        return GROUP_RULES in self.rules

    def profile(self) -> TellerProfile:
        """Return the number of tellers, how many of them may be dishonest, and how many must agree."""
        return TELLER_PROFILES[self.tellers]


def parse_charter(data: object) -> Charter:
    """Validate plain data (dicts and lists), and return it as a `Charter`.

    Raises `Malformed` if it breaks a rule, and `UnknownRules` if it requires a version of the rules that this program
    does not know. That is no one's mistake, and the caller has to wait for a newer program.
    """
    if isinstance(data, dict) and isinstance(data.get("rules"), list):
        unknown = [rule for rule in data["rules"] if isinstance(rule, str) and rule not in KNOWN_RULES]
        if unknown:
            raise UnknownRules(", ".join(unknown[:5]))
    try:
        charter = msgspec.convert(data, Charter, strict=True)
    except msgspec.ValidationError as error:
        raise Malformed("charter", f"the charter is not valid: {error}.") from error
    if charter.data() != data:
        raise Malformed("charter", "a field is missing from the charter. All fields are required.")
    if (charter.assembly is None) is (ASSEMBLY_RULES in charter.rules):
        raise Malformed("charter", f"the charter's field `assembly` and the rules {ASSEMBLY_RULES} need each other.")
    if (charter.shares is None) is (SHARES_RULES in charter.rules):
        raise Malformed("charter", f"the charter's field `shares` and the rules {SHARES_RULES} need each other.")
    _check_charter(charter)
    if len(charter.encode()) > MAX_CHARTER:
        raise Malformed("charter", f"the charter is longer than {MAX_CHARTER} bytes. Shorten its texts.")
    return charter


def _check_charter(charter: Charter) -> None:
    size = charter.size
    if is_blank(charter.name):
        raise Malformed("charter-name", "the council needs a name.")
    if size.min > size.max:
        raise Malformed(
            "charter-size",
            f"the smallest size of the council, {size.min}, is above its largest, {size.max}. Change one of them.",
        )
    if (size.min < _USUAL_SIZE[0] or size.max > _USUAL_SIZE[1]) and is_blank(size.reason):
        raise Malformed(
            "charter-size",
            f"councils have {_USUAL_SIZE[0]} to {_USUAL_SIZE[1]} members; for {size.min} to {size.max} give a reason.",
        )
    if sorted(charter.thresholds) != list(MATTERS):
        raise Malformed("charter-thresholds", f"the charter needs a threshold for each of: {', '.join(MATTERS)}.")
    for matter, threshold in charter.thresholds.items():
        if threshold.a > threshold.b:
            raise Malformed("charter-thresholds", f"the threshold for {matter} requires more than the whole council.")
        if threshold.sort == "more_than" and threshold.a == threshold.b:
            raise Malformed(
                "charter-thresholds",
                f"the threshold for {matter} can never be met, because it is more than all members.",
            )
        if matter in MAJORITY_MATTERS and not threshold.majority:
            raise Malformed("charter-thresholds", f"the threshold for {matter} must be more than half of the council.")
    if not charter.ballots.quorum.possible:
        raise Malformed(
            "charter-quorum", "the quorum of ballots can never be met, because it is more than all members."
        )
    if charter.ballots.classes is not None:
        check_classes(charter.ballots.classes)
    if charter.mandates is not None and not charter.mandates.petition.possible:
        raise Malformed(
            "charter-mandates", "a petition could never recall anyone, because it needs more than all members."
        )
    if charter.endorsement is not None:
        _check_endorsement_threshold(charter.endorsement.threshold)
    if charter.check is not None:
        _check_reviewer(charter)
    if charter.assembly is not None or charter.shares is not None:
        _check_assembly(charter)
    if charter.tellers not in TELLER_PROFILES:
        raise Malformed(
            "charter-tellers",
            f"the charter names an unknown teller profile. The profiles are {', '.join(TELLER_PROFILES)}.",
        )
    if not VERSIONS & set(charter.rules):
        raise Malformed(
            "charter-rules", f"the charter's rules do not name a version, such as {' or '.join(sorted(VERSIONS))}."
        )


def _check_endorsement_threshold(threshold: Threshold) -> None:
    if threshold.a > threshold.b or (threshold.sort == "more_than" and threshold.a == threshold.b):
        raise Malformed(
            "charter-endorsement",
            "the threshold for endorsements can never be met, because it is more than all councils.",
        )
    if not threshold.majority:
        raise Malformed("charter-endorsement", "endorsements need more than half of the councils.")


def _check_reviewer(charter: Charter) -> None:
    assert charter.check is not None
    if charter.endorsement is None:
        raise Malformed(
            "charter-check",
            "another council can only review decisions that wait for an endorsement. Add an endorsement to the charter.",
        )
    try:
        is_valid_id = format_operation_id(charter.check.id) == charter.check.council
    except Malformed:
        is_valid_id = False
    if not is_valid_id:
        raise Malformed("charter-check", "the charter has to name the reviewing council by its id.")


def _check_assembly(charter: Charter) -> None:
    rules = charter.assembly
    if (
        rules is None
        or not charter.behaviour.assemblies_possible
        or charter.ballots.classes is not None
        or charter.endorsement is not None
    ):
        raise Malformed(
            "charter-assembly",
            "assemblies need the rules folkmoot/7 or later, and a charter without classes and endorsements.",
        )
    check_assembly_rules(rules, shares=charter.shares is not None)


_HALF: Final = ["more_than", 1, 2]
_TWO_THIRDS: Final = ["at_least", 2, 3]
_THRESHOLDS: Final[dict[str, list[Any]]] = {
    "admission": _HALF,
    "adoption": _HALF,
    "charter": _TWO_THIRDS,
    "erasure": _HALF,
    "rekey": _HALF,
    "removal": _TWO_THIRDS,
    "tellers": _HALF,
}
TEMPLATES: Final[dict[str, dict[str, Any]]] = {
    "commune": {"visibility": "members", "size": {"min": 25, "max": 50}, "thresholds": _THRESHOLDS},
    "working-group": {
        "visibility": "members",
        "size": {"min": 3, "max": 24, "reason": "a working group: small enough to sit around one table"},
        "thresholds": _THRESHOLDS,
    },
    "federation": {
        "visibility": "seats",
        "size": {"min": 2, "max": 50, "reason": "a federation may begin with the first two councils that join"},
        "thresholds": {**_THRESHOLDS, "admission": _TWO_THIRDS, "adoption": _TWO_THIRDS},
    },
}
"""The rules with which a new council begins: the type of council, such as `commune` -> the fields of its charter.
`create_charter` adds those that are missing.
"""


FEDERATION_NOTICE: Final = 3 * DAY_SECONDS
"""The `durations.notice` with which programs found a federation, seconds. A member council has to hear of a question
and hold a ballot of its own before it can instruct its delegate.
"""
TIERS_NOTICE: Final = 5 * DAY_SECONDS
"""The time for a vote to pass one middle tier with the usual notice, and half a day for it to come down, seconds.

Lists of members show no deeper tier. With more, a week's vote would be declined by a teller that was off for a night.
"""


def create_charter(kind: str, name: str, purpose: str, **changes: Any) -> Charter:
    """Return a charter based on a template.

    kind: a key of `TEMPLATES`.
    changes: top-level fields to replace. `thresholds`, `ballots`, `durations`, `limits` and `size` are merged into
        those of the template. None leaves out an optional field.

    Without `rules`, the charter has the version that new councils get.
    """
    if kind not in TEMPLATES:
        raise Misuse(f"there is no template {quote(kind)}; there are {', '.join(TEMPLATES)}")
    data: dict[str, Any] = {
        "version": 1,
        "template": kind,
        "name": name,
        "purpose": purpose,
        "tellers": "1",
        "ballots": {"supporters": 1, "quorum": ["at_least", 1, 2]},
        "durations": msgspec.to_builtins(Durations()),
        "limits": msgspec.to_builtins(Limits()),
        "rules": [choose_rules(is_federation=kind == "federation")],
        **TEMPLATES[kind],
    }
    for field, value in changes.items():
        old = data.get(field)
        data[field] = {**old, **value} if isinstance(old, dict) and isinstance(value, dict) else value
    return parse_charter({field: value for field, value in data.items() if value is not None})
