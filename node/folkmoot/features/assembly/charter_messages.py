"""The rules for assemblies that the pages suggest to different groups, such as a co-op in Germany.

docs/guides/assembly.md has a table of them. They are not legal advice: a group's own statutes may ask for more.
"""

from typing import Any, Final, NamedTuple

from folkmoot.formats.documents.assembly_notice import compute_notice_seconds
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot_protocol.council.assembly.charter_rules import Counted

_HALF_HOUR: Final = 1800
_ONE_PERSON: Final = ["at_least", 1, 1_000_000]
"""A quorum that one person meets."""
QUORUMS: Final = {
    "one": (gettext_noop("however few take part"), _ONE_PERSON),
    "tenth": (gettext_noop("a tenth of us"), ["at_least", 1, 10]),
    "quarter": (gettext_noop("a quarter of us"), ["at_least", 1, 4]),
    "third": (gettext_noop("a third of us"), ["at_least", 1, 3]),
    "half": (gettext_noop("half of us"), ["at_least", 1, 2]),
    "more": (gettext_noop("more than half of us"), ["more_than", 1, 2]),
    "thirds": (gettext_noop("two thirds of us"), ["at_least", 2, 3]),
}
"""The name of a quorum in the form -> the phrase for it, and the threshold."""
SPECIAL_MAJORITIES: Final = {
    "half": ["more_than", 1, 2],
    "thirds": ["at_least", 2, 3],
    "quarters": ["at_least", 3, 4],
    "tenths": ["at_least", 9, 10],
}
"""The name of a majority for important items in the form -> its share of the votes."""
COUNTED: Final[dict[Counted, str]] = {
    "heads": gettext_noop("one vote for each member"),
    "shares": gettext_noop("the shares of each member, such as thousandths of the house"),
    "both": gettext_noop("both: it takes a majority of the members and of the shares"),
}
"""What a majority can refer to -> the phrase for it."""
SHORTEST_VOTE: Final = 60
"""The shortest time for a vote that the suggested rules allow, in seconds."""
ORDINARY = "ordinary"
SPECIAL = "special"
"""The names of the suggested majorities in a charter."""


class SuggestedRules(NamedTuple):
    """The suggested assembly rules for one kind of group.

    name: the label that the pages show for this suggestion, not yet translated.
    notice: the notice period, in days. Where neither the day of the invitation nor that of the assembly may count, it
        is one day longer than the law says.
    quorum: the share of members who have to take part.
    again: the quorum of a second vote half an hour later, or None if there is none.
    special: the majority for changing the statutes.
    proxies: for how many others one member can vote.
    counts: whether votes are counted by members or by shares.
    """

    name: str
    notice: int
    quorum: list[Any]
    again: list[Any] | None
    special: list[Any]
    proxies: int
    counts: Counted = "heads"


_THREE_QUARTERS: Final = ["at_least", 3, 4]
_TWO_THIRDS: Final = ["at_least", 2, 3]
SUGGESTED_RULES: Final = {
    "coop-de": SuggestedRules(gettext_noop("A co-op in Germany"), 15, _ONE_PERSON, None, _THREE_QUARTERS, 2),
    "association-de": SuggestedRules(gettext_noop("An association in Germany"), 15, _ONE_PERSON, None, _THREE_QUARTERS, 0),
    "owners-de": SuggestedRules(gettext_noop("Flat owners in Germany"), 22, _ONE_PERSON, None, _THREE_QUARTERS, 20),
    "coop-at": SuggestedRules(gettext_noop("A co-op in Austria"), 14, ["at_least", 1, 10], _ONE_PERSON, _TWO_THIRDS, 1),
    "coop-es": SuggestedRules(gettext_noop("A co-op in Spain"), 15, ["more_than", 1, 2], ["at_least", 1, 10], _TWO_THIRDS, 2),
    "coop-gb": SuggestedRules(gettext_noop("A co-op in Britain"), 15, ["at_least", 1, 4], _ONE_PERSON, _THREE_QUARTERS, 1),
    "other": SuggestedRules(gettext_noop("Another group"), 14, ["at_least", 1, 2], None, _TWO_THIRDS, 1),
}  # fmt: skip
"""The name of a kind of group, as in the address of the page -> the rules that are suggested to it."""


def build_assembly_rules(rules: SuggestedRules) -> dict[str, Any]:
    """Convert suggested assembly rules into the charter's `assembly` section, as plain data.

    The section has the notice period, the quorums, the majorities and the limit on proxies.
    """
    basis = {} if rules.counts == "heads" else {"of": rules.counts}
    majorities = {
        ORDINARY: {"base": "decided", "threshold": ["more_than", 1, 2], **basis},
        SPECIAL: {"base": "decided", "threshold": rules.special, **basis},
    }
    second = {} if rules.again is None else {"second": _build_quorum(rules.again, basis) | {"after": _HALF_HOUR}}
    return {
        "notice": compute_notice_seconds(rules.notice),
        "vote": SHORTEST_VOTE,
        **_build_quorum(rules.quorum, basis),
        "majorities": [[name, majorities[name]] for name in sorted(majorities)],
        "proxies": rules.proxies,
        **second,
    }


def _build_quorum(quorum: list[Any], basis: dict[str, Any]) -> dict[str, Any]:
    """Return the charter's fields that say how many have to take part in an assembly's vote.

    quorum: the required share, such as `["at_least", 1, 4]` for a quarter.
    basis: `{"of": "shares"}` or `{"of": "both"}` if members' shares are counted, or empty if only members are. A quorum
        that one person meets always counts members.
    """
    return {"quorum": quorum, **(basis and {"of": "heads" if quorum == _ONE_PERSON else basis["of"]})}
