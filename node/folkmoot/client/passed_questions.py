"""Find and answer a yes-or-no vote that tellers pass down, whose own council's log need not be on the node."""

from typing import TYPE_CHECKING

from folkmoot.client.connection import Client
from folkmoot.errors import Refused
from folkmoot.views.schemas.asked import AskedItem, AskedLine
from folkmoot_protocol.ids import parse_operation_id

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.seats import Instruct
    from folkmoot_protocol.tellers.question_fields import BallotQuestion


def fetch_passed_lines(client: Client, council: str, query: str | None = None) -> list[AskedLine]:
    """List the votes that tellers are passing on to a council. query: part of a title, or the start of an id."""
    return client.get(f"/v1/councils/{council}/asked", list[AskedLine], what=query, passed="true")


def fetch_asked_item(client: Client, council: str, ballot: str) -> AskedItem | None:
    """Return a ballot above a council. None if its members may not see it, or get another question in its place."""
    try:
        item = client.get(f"/v1/councils/{council}/asked/{ballot}", AskedItem)
    except Refused as refused:
        if refused.rule != "unknown-operation":
            raise
        return None
    return item if item.id == ballot else None


def build_passed_question(item: AskedItem) -> "BallotQuestion":
    """Return a question that takes the same answers as such a vote."""
    from folkmoot_protocol.tellers.question_fields import BallotQuestion

    assert item.passed is not None
    return BallotQuestion(item.passed.rule)


def build_passed_answer(item: AskedItem, choice: object) -> "Instruct":
    """Return the one instruction that answers such a vote. Raise `Refused` if `choice` is none of its answers."""
    from folkmoot.formats.parsing.choice import read_choice
    from folkmoot_protocol.council.operations.seats import Instruct

    passed = item.passed
    assert passed is not None
    word = read_choice(build_passed_question(item), choice)
    return Instruct(parse_operation_id(passed.parent), parse_operation_id(item.id), [(1, 1, word)])
