"""Let the members who have no browser in a story sign on a node directly, which costs far less than a phone.

The functions return once the node has accepted the operations. The caller waits for their effect.
"""

import re
from collections.abc import Iterable
from typing import Any

from folkmoot_protocol.ids import parse_operation_id
from tests.support.councils.small_councils import Person
from tests.support.nodes.node_processes import NodeProcess


def split_address(address: str) -> tuple[str, str]:
    """Return the ids of the council and of the motion, ballot or version of a text that a page's address names."""
    council, *_, item = re.findall(r"bafyrei\w+", address.partition("#")[0])
    return council, item


def sign_assents(node: NodeProcess, council: str, item: str, people: Iterable[Person]) -> None:
    """Let these people agree to a motion, or to a text to which someone has agreed before."""
    path = f"/v1/councils/{council}"
    memberships = {one["name"]: one["membership"] for one in node.ask("GET", f"{path}/roll")}
    for who in people:
        for motion in node.ask("GET", f"{path}/agreeing/{item}?membership={memberships[who.name]}")["assent"]:
            body = {"motion": parse_operation_id(motion)}
            node.say(who, parse_operation_id(council), "motion.assent", body, needs=[motion])


def sign_votes(node: NodeProcess, council: str, ballot: str, choices: Iterable[tuple[Person, Any]]) -> None:
    """Cast each person's first vote in a public ballot."""
    for who, choice in choices:
        body = {"ballot": parse_operation_id(ballot), "revision": 0, "choice": choice}
        node.say(who, parse_operation_id(council), "ballot.cast", body, needs=[ballot])


def repeat_vote(node: NodeProcess, council: str, ballot: str, people: Iterable[Person]) -> None:
    """Let these people vote like the only member who has voted so far in a public ballot."""
    votes = node.ask("GET", f"/v1/councils/{council}/ballots/{ballot}")["votes"]
    (choice,) = (one["cast"]["choice"] for one in votes if one["cast"])
    sign_votes(node, council, ballot, [(who, choice) for who in people])


def sign_answers(
    node: NodeProcess, council: str, parent: str, ballot: str, people: Iterable[Person], choice: str = "yes"
) -> None:
    """Let these members of a commune answer a ballot of its federation, `parent`."""
    ids = {"parent": parse_operation_id(parent), "ballot": parse_operation_id(ballot)}
    effect = {"kind": "instruct", "split": [[1, 1, choice]], **ids}
    for who in people:
        node.say(who, parse_operation_id(council), "motion.move", {"effect": effect})
