"""Options that choose a charter's protocol version, such as `folkmoot/7`, and checks that all nodes support it."""

from collections.abc import Callable, Sequence
from typing import Any, Final, TypeVar

import click

from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.formatting import clean_text, print_notes
from folkmoot.errors import Refused
from folkmoot.views.messages.rule_versions import (
    FORMER_TELLER_WARNING,
    describe_node_owners,
    join_english_names,
    list_outdated_nodes,
    list_unknown_nodes,
)
from folkmoot.views.schemas import CouncilAnswer, ListedNode
from folkmoot.views.schemas.seats import SeatsAnswer
from folkmoot_protocol.council.rules import CHOOSABLE_RULES, get_rules

_F = TypeVar("_F", bound=Callable[..., Any])
_SECRET_VOTES_RULE: Final = "folkmoot/secret/1"


def rules_option(help_text: str) -> Callable[[_F], _F]:
    """Return the click option `--rules`, which selects a version of the protocol's rules, such as `folkmoot/7`."""
    return click.option("--rules", type=click.Choice(CHOOSABLE_RULES), help=help_text)


def secret_votes_option(function: _F) -> _F:
    """Add `--secret-votes` and `--no-secret-votes` to a command."""
    return click.option(
        "--secret-votes/--no-secret-votes",
        default=None,
        help="Allow or forbid secret votes, in which members cannot see who gave which answer. Those who run the counting computers or the server could find out. To start such a vote, use `moot ballot open --secret`.",
    )(function)


def with_secret_votes(rules: Sequence[str], allowed: bool | None) -> list[str]:
    """Return a charter's list of rule names with or without secret ballots.

    allowed: whether secret ballots are allowed. None changes nothing.
    """
    if allowed is None:
        return list(rules)
    others = [rule for rule in rules if rule != _SECRET_VOTES_RULE]
    return [*others, _SECRET_VOTES_RULE] if allowed else others


def check_rules_support(signer: Signer, rules: Sequence[str]) -> str | None:
    """Return a warning about nodes whose Folkmoot may be too old for new rules, or None if there are none.

    Raise `Refused` if the rules could stop the council, because a teller that does not know them can no longer sign.

    rules: the names of the proposed rules, such as `folkmoot/7`.
    """
    nodes = signer.client.get(f"{signer.path}/nodes", list[ListedNode], ask="true")
    tellers = [node for node in nodes if node.teller]
    chosen = ", ".join(rules)
    if outdated := list_outdated_nodes(tellers, rules):
        raise Refused(
            "rules-teller",
            f"The version of Folkmoot on {clean_text(describe_node_owners(outdated))} is too old for the rules {chosen}. Without this counting computer, nothing could be decided any more. Install the latest version there, then type this again.",
        )
    quorum = signer.client.get(signer.path, CouncilAnswer, digest="false").quorum
    if len(tellers) - len(list_unknown_nodes(tellers)) < quorum:
        raise Refused(
            "rules-teller",
            f"Your node has not been connected to {clean_text(describe_node_owners(list_unknown_nodes(tellers)))} since it started, so it cannot tell whether the version of Folkmoot there is new enough for the rules {chosen}. Type this again once there is a connection. To check: moot council show",
        )
    warnings = []
    if outdated := list_outdated_nodes(nodes, rules):
        warnings.append(
            f"{clean_text(describe_node_owners(outdated))} will receive nothing new from this council until the latest version of Folkmoot is installed there"
        )
    if unknown := list_unknown_nodes(nodes):
        warnings.append(
            f"{clean_text(describe_node_owners(unknown))} has not been connected since your node started, and may need the latest version too"
        )
    if seats := signer.client.get(f"{signer.path}/seats", SeatsAnswer).seats:
        councils = clean_text(join_english_names([seat.name for seat in seats]))
        warnings.append(
            f"{councils} can only go on taking part here with a version of Folkmoot that supports the rules {chosen}"
        )
    return f"{'; '.join(warnings)}." if warnings else None


def warn_of_dropped_ballots(signer: Signer, old: Sequence[str], new: Sequence[str]) -> None:
    """Print a warning if changing the rules from `old` to `new` would void a ballot that former tellers count."""
    adds_door = get_rules(new).one_door and not get_rules(old).one_door
    if adds_door and signer.client.get(signer.path, CouncilAnswer, digest="false").former:
        print_notes(FORMER_TELLER_WARNING)
