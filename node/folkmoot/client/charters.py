"""Build the charter of a new council, with the same defaults for commands and programs."""

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Final, TypedDict

from folkmoot.client.arguments import Duration, Share, read_duration, read_threshold
from folkmoot.errors import Refused
from folkmoot.formats.parsing.charter_defaults import DEFAULT_PARTS
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.rules import CHOOSABLE_RULES, NEWEST_RULES

if TYPE_CHECKING:
    from folkmoot_protocol.council.charter import Charter

_MAX_WORKING_GROUP_SIZE: Final = 24
"""The number of people who fit around one table. A larger group is a commune."""
_DURATION_FIELDS: Final = frozenset({"discussion", "extension", "grace", "notice", "stay", "term"})
_SHARE_FIELDS: Final = frozenset({"petition", "quorum", "threshold"})


class CharterChanges(TypedDict, total=False):
    """The keyword arguments with which `Person.found` changes a template. Whatever is left out keeps its default.

    A duration is a `timedelta`, a text such as `"3d"`, or whole seconds. A share is `"at_least:2/3"` or
    `"more_than:1/2"`, or a list such as `["at_least", 2, 3]`.

    size: `min`, the members needed before the council can decide; `max`; and a `reason`, which a commune needs for
        fewer than 25 or more than 50.
    visibility: who can read the council: `"members"`, `"public"`, or `"seats"` for everyone in its member councils.
        With `"seats"`, the members of their member councils can read its debate too.
    thresholds: the share that has to agree to `admission`, `adoption`, `charter`, `erasure`, `rekey`, `removal` or
        `tellers`.
    durations: `notice`, the shortest ballot (1 day, in a federation 3); `discussion`, the time from a proposal to its
        ballot (3 days); `grace`, how long tellers wait after a ballot (10 seconds); `extension` (1 day); and the number
        of `extensions` (3).
    ballots: the share `quorum` (at least half), the number of `supporters` (1), and the office of the `openers`.
    mandates: limits this council's delegates: the longest `term` (365 days), the number of `terms` in a row (2), and
        for a ballot on a recall the share `petition` (at least a fifth) and the duration `notice` (1 hour).
    endorsement: gives the member councils the last word: the share `threshold` (more than half), and the duration
        `notice` that they have to answer (7 days). `{}` turns it on with these defaults.
    check: lets another `council`, given by its id, review texts that wait for endorsement, with a number of
        `questions` (5) and the duration `stay` for a second reading (14 days).
    rules: the version of the rules, from `folkmoot/7` to `folkmoot/10`. By default the newest.
    """

    size: Mapping[str, object]
    visibility: str
    thresholds: Mapping[str, Share]
    durations: Mapping[str, Duration | int]
    ballots: Mapping[str, object]
    mandates: Mapping[str, object] | None
    endorsement: Mapping[str, object] | None
    check: Mapping[str, object] | None
    rules: str


def read_changes(given: Mapping[str, object]) -> dict[str, Any]:
    """Convert `CharterChanges` for `build_new_charter`. Raise `Refused` with the name of a wrong argument."""
    changes: dict[str, Any] = {}
    for part, value in given.items():
        if part not in CharterChanges.__annotations__:
            raise Refused("charter", f"`{part}` is not one of: {', '.join(CharterChanges.__annotations__)}.")
        if part == "rules" and value not in CHOOSABLE_RULES:
            raise Refused("charter", f"`rules` has to be one of {', '.join(CHOOSABLE_RULES)}, not {value!r}.")
        if part in ("rules", "visibility"):
            changes[part] = value
        elif isinstance(value, Mapping):
            changes[part] = {field: _read_field(part, field, one) for field, one in value.items()}
        elif value is not None:
            raise Refused("charter", f"`{part}` has to be a dict, not {value!r}.")
    if "check" in changes and "council" not in changes["check"]:
        raise Refused("charter-check", "`check` needs the key 'council', with the id of the reviewing council.")
    return changes


def _read_field(part: str, field: str, value: object) -> object:
    if part == "thresholds" or field in _SHARE_FIELDS:
        return read_threshold(value, f"{part}[{field!r}]")
    if field in _DURATION_FIELDS and not isinstance(value, int):
        return read_duration(value, f"{part}[{field!r}]")
    return None if (field, value) == ("openers", "") else value


def choose_template(founders: int) -> tuple[str, int | None]:
    """Return the template for this many founders who name no template or size, and a minimum size
    to replace its own.
    """
    return ("working-group", min(3, founders)) if 1 < founders <= _MAX_WORKING_GROUP_SIZE else ("commune", None)


def build_new_charter(template: str, name: str, purpose: str, changes: Mapping[str, Any]) -> "Charter":
    """Return a new council's charter. Raise `Refused` or `Malformed` if it is not valid.

    changes: fields of the charter as plain data, except that `rules` is one version. None keeps a default, also
        within a section.
    """
    from folkmoot_protocol.council.charter import FEDERATION_NOTICE, MATTERS, TEMPLATES, create_charter

    if template not in TEMPLATES:
        raise Refused("charter", f"There is no template {template!r}. Choose one of: {', '.join(TEMPLATES)}.")
    fields = _drop_unset(changes) | merge_optional_parts({}, changes)
    fields["rules"] = [fields.get("rules", NEWEST_RULES)]
    if template == "federation":
        fields["durations"] = {"notice": FEDERATION_NOTICE, **fields.get("durations", {})}
    for matter in fields.get("thresholds", ()):
        if matter not in MATTERS:
            raise Refused("threshold", f"There is no threshold for {matter!r}. Choose one of: {', '.join(MATTERS)}.")
    return create_charter(template, collapse_spaces(name), purpose, **fields)


def _drop_unset(values: Mapping[str, Any]) -> dict[str, Any]:
    return {
        key: _drop_unset(value) if isinstance(value, Mapping) else value
        for key, value in values.items()
        if value is not None
    }


def merge_optional_parts(old: Mapping[str, Any], terms: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """Return those optional sections of a charter that `terms` changes, by name, with the changes applied.

    The optional sections are `mandates`, `endorsement` and `check` (reviews). A section that is to be removed has the
    value None. Raise `Refused` if `check` would name no reviewing council.

    old: the whole charter as plain data.
    terms: section -> the values to set in it, such as `{"mandates": {"terms": 3}}`.
    """
    merged: dict[str, Any] = {}
    for name in DEFAULT_PARTS.keys() & terms.keys():
        changes = terms[name]
        is_removed = (
            changes.get("term") == 0 or changes.get("threshold", "") is None or changes.get("council", "") is None
        )
        merged[name] = None if is_removed else {**DEFAULT_PARTS[name], **(old.get(name) or {}), **changes}
    if "council" not in (merged.get("check") or {"council": None}):
        raise Refused("charter-check", "Name the reviewing council with --reviewer COUNCIL.")
    return merged
