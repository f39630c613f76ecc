"""Find the nodes whose software is too old for a version of the protocol's rules."""

from collections.abc import Sequence
from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.schemas.nodes import ListedNode

FORMER_TELLER_WARNING: Final = gettext_noop(
    "A former counting computer is still counting a vote. The new rules would leave that vote without effect, so wait for its result."
)
CHOICES_WARNING: Final = gettext_noop(
    "Proposing this withdraws the open invitations with which people could join without asking us. You can invite them again."
)


def list_outdated_nodes(nodes: Sequence[ListedNode], rules: Sequence[str]) -> list[ListedNode]:
    """List the nodes that reported that they do not support one of `rules`, protocol versions like `folkmoot/5`."""
    return [node for node in nodes if node.rules is not None and not set(rules) <= set(node.rules)]


def list_unknown_nodes(nodes: Sequence[ListedNode]) -> list[ListedNode]:
    """List the nodes whose supported rules are unknown, because they have not connected yet."""
    return [node for node in nodes if node.rules is None]


def describe_outdated_applicant(name: str) -> str:
    """Say in English why the council with this name cannot get a seat yet, and what it has to do."""
    return (
        f"{name} uses a version of Folkmoot that is too old for the rules here. Install the latest version there first."
    )


def describe_node_owners(nodes: Sequence[ListedNode]) -> str:
    """Describe whose nodes these are: `Ben's node and the teller 12D3KooW...`."""
    phrases: list[str] = []
    for node in nodes:
        if node.name:
            phrases.append(f"{node.name}'s node")
        elif node.teller:
            phrases.append(f"the teller {node.peer}")
        else:
            phrases.append(f"the node {node.peer}")
    return join_english_names(phrases)


def join_english_names(names: Sequence[str]) -> str:
    """Join names in English: `Ana, Ben and Cleo`."""
    return " and ".join([", ".join(names[:-1]), names[-1]] if len(names) > 1 else names)
