"""Name the votes and agreements that `moot submit` has brought to this node."""

from collections.abc import Iterator, Sequence
from typing import BinaryIO, Final

from folkmoot.cli.actions.bundle_contents import BundledOperation, read_bundle
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import one_line, short_id
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.views.schemas import MotionAnswer, OperationAnswer
from folkmoot_protocol.ids import format_operation_id

_KINDS: Final = ("ballot.cast", "motion.move", "motion.assent")
_MAX_ANSWERS: Final = 100
"""How many of a file's last answers are looked at. A bundle can have a whole log."""


def list_new_answers(caller: CommandContext, client: Client, stream: BinaryIO) -> list[BundledOperation]:
    """List the votes and agreements in an open bundle that the node lacks, and rewind the bundle."""
    contents = read_bundle(caller, stream)
    stream.seek(0)
    answers = [one for one in contents.operations if one.kind in _KINDS][-_MAX_ANSWERS:]
    return [one for one in answers if _fetch_operation(client, contents.council, one.operation) is None]


def describe_delivered(client: Client, council: str, answers: Sequence[BundledOperation]) -> Iterator[str]:
    """Yield a line for each of `answers` that the node has by now."""
    for answer in answers:
        if (operation := _fetch_operation(client, council, answer.operation)) is not None:
            fate = " (without effect)" if operation.without_effect else ""
            yield f"  {one_line(answer.name or 'Someone', 80)} {_describe(client, council, answer, operation)}{fate}"


def _describe(client: Client, council: str, answer: BundledOperation, operation: OperationAnswer) -> str:
    if answer.ballot is not None:
        title = short_id(answer.ballot) if answer.question is None else f"'{one_line(answer.question, 200)}'"
        return f"voted in {title}: {one_line(answer.choice or '(the answer is not open)', 200)}"
    id = answer.operation
    if answer.kind == "motion.assent":
        id = format_operation_id(bytes.fromhex(operation.body["motion"]))
    try:
        motion = client.get(f"/v1/councils/{council}/motions/{id}", MotionAnswer)
    except Refused as refused:
        if refused.rule != "unknown-motion":
            raise
        return f"signed {short_id(answer.operation)}"
    return f"agreed: {one_line(motion.effect_title or motion.words, 200)}"


def _fetch_operation(client: Client, council: str, id: str) -> OperationAnswer | None:
    try:
        return client.get(f"/v1/councils/{council}/operations/{id}", OperationAnswer)
    except Refused as refused:
        if refused.rule not in ("unknown-operation", "unknown-council"):
            raise
        return None
