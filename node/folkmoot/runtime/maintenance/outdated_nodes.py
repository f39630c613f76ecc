"""Find nodes whose program is too old for the rules that a council uses, or for newer ones that it could choose."""

from collections.abc import Iterator
from typing import Final

from folkmoot.client import Client
from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
from folkmoot.views.messages.motions.rule_upgrade import describe_upgrade
from folkmoot.views.messages.rule_versions import describe_node_owners, list_outdated_nodes, list_unknown_nodes
from folkmoot.views.schemas import CharterAnswer, CouncilLine, ListedNode
from folkmoot.views.schemas.maintenance import Finding
from folkmoot.views.schemas.seats import SeatsAnswer
from folkmoot_protocol.council.rules import NEWEST_RULES, Rules, get_rules

_RISK_FEW_DECIDE: Final = "while others are away, the remaining members can decide alone about members, the charter and the counting computers."
_RISK_OLD_MOTION: Final = "something that was rejected, or has since been decided otherwise, can still take effect if one more member agrees to an old motion."
_RISK_STALE_VOTERS: Final = (
    "people who leave still count in open votes, and people who come back before the end cannot vote."
)
_RISK_NO_RESULT: Final = (
    "a vote can end without a result if the counting computer is often off, even if it has confirmed every vote."
)
_RISK_MINORITY: Final = "a few members can change the members or the charter against the majority, with an old vote or the key of a former counting computer."
_RISK_SPLIT: Final = "members who propose the same thing separately are not counted together, so a majority can fail."
_RISK_FEDERATION: Final = "delegates can withhold or reverse their communes' answer to a vote in a larger federation, and communes that lose their counting computers can block decisions here for good. Newer rules only help if you switch before such a loss."
"""What can go wrong under older versions of the rules, as a clause to show."""


def examine_outdated_nodes(client: Client, name: str, line: CouncilLine, seats: SeatsAnswer) -> Iterator[Finding]:
    """Yield a finding if some nodes run a program too old for the version of the protocol rules that a council uses.

    If there is a newer version, also yield a finding about that, with the nodes that are too old for it.

    name: the council's name.
    line: the council's entry in the API's list of councils.
    """
    path = f"/v1/councils/{line.council}"
    rules = client.get(f"{path}/charter", CharterAnswer).charter["rules"]
    nodes = client.get(f"{path}/nodes", list[ListedNode], ask="true")
    if outdated := list_outdated_nodes(nodes, rules):
        yield Finding(
            check="rules",
            state="bad" if any(node.teller for node in outdated) else "note",
            message=f"{name}: {describe_node_owners(outdated)} cannot follow decisions, because the version of Folkmoot there is too old for the council's rules.",
            advice="Install the latest version there.",
        )
    if NEWEST_RULES in rules or line.members < 2:
        return
    has_seats = bool(seats.seats)
    steps = []
    if outdated := list_outdated_nodes(nodes, [NEWEST_RULES]):
        steps.append(f"install the latest version of Folkmoot on {describe_node_owners(outdated)}")
    elif unknown := list_unknown_nodes(nodes):
        steps.append(
            f"check that {describe_node_owners(unknown)} has the latest version of Folkmoot too, since it has not been connected lately"
        )
    if has_seats:
        steps.append("ask every commune to install the latest version of Folkmoot")
    first_step = f"{', and '.join(steps)}. Then: " if steps else ""
    choice = f" -c {line.council[:15]}" if has_seats else ""  # Its delegates' nodes also have their communes.
    present = get_rules(rules)
    upgrade = describe_upgrade(present, TERMINAL_LANGUAGE, has_seats=has_seats, has_parents=bool(seats.parents))
    yield Finding(
        check="rules",
        state="note",
        message=f"{name}: {_describe_risk(present, has_seats=has_seats)} {upgrade}",
        advice=f"To switch: {first_step}moot motion charter --rules {NEWEST_RULES}{choice}",
    )


def _describe_risk(rules: Rules, *, has_seats: bool) -> str:
    """Say that there are newer rules, after the worst thing that can go wrong under these."""
    risks = {
        _RISK_FEW_DECIDE: rules.minimum_of_all_members,
        _RISK_OLD_MOTION: rules.decisions_in_sequence,
        _RISK_STALE_VOTERS: rules.ballots_follow_roll,
        _RISK_NO_RESULT: rules.timely_votes_always_count,
        _RISK_SPLIT: rules.twins_count_together,
        _RISK_MINORITY: rules.one_door,
        _RISK_FEDERATION: rules.ballots_accept_rescues or not has_seats,
    }
    worst = next((risk for risk, is_prevented in risks.items() if not is_prevented), None)
    return "newer rules are available." if worst is None else f"{worst} Newer rules are available."
