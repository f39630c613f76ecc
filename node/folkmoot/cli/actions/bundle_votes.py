"""Name the ballot and the choice of the votes in a bundle, with the help of the bundle itself or of the node."""

import json
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot_protocol.errors import Malformed

if TYPE_CHECKING:
    from folkmoot_protocol.log.operation import Operation
    from folkmoot_protocol.tellers.question_fields import BallotQuestion


class VoteDescriber:
    """Describes votes, and looks up each of their ballots once.

    client: None unless the node runs and has the council.
    entries: the bundle's operations by id, each with the texts of its attachments.
    """

    def __init__(
        self, client: Client | None, council: str, entries: "Mapping[bytes, tuple[Operation, Mapping[int, str | int]]]"
    ) -> None:
        self._client = client
        self._council = council
        self._entries = entries
        self._ballots: dict[bytes, tuple[str | None, BallotQuestion | None]] = {}

    def describe(self, operation: "Operation") -> dict[str, Any]:
        """Return the fields `ballot`, `question` and `choice` of a vote. Empty for any other operation."""
        from folkmoot.formats.parsing.choice import format_choice
        from folkmoot.views.messages.json_data import to_json_value
        from folkmoot_protocol.council.operations.ballots import CastBody
        from folkmoot_protocol.ids import format_operation_id
        from folkmoot_protocol.tellers.ballot_question import check_choice

        body = _read_body(operation) if operation.kind == "ballot.cast" else None
        if not isinstance(body, CastBody):
            return {}
        if body.ballot not in self._ballots:
            self._ballots[body.ballot] = self._find_ballot(body.ballot)
        title, question = self._ballots[body.ballot]
        choice = body.choice
        if choice is not None and question is not None and check_choice(question, choice) is None:
            choice = format_choice(question, choice)
        elif choice is not None and not isinstance(choice, str):
            choice = f"{json.dumps(to_json_value(choice))} (options are counted from 0)"
        return {"ballot": format_operation_id(body.ballot), "question": title, "choice": choice}

    def _find_ballot(self, id: bytes) -> "tuple[str | None, BallotQuestion | None]":
        from folkmoot.formats.parsing.pledges import restore_question
        from folkmoot_protocol.council.operations.ballots import OpenBallot
        from folkmoot_protocol.ids import format_operation_id

        if self._client is not None:
            try:
                path = f"/v1/councils/{self._council}/ballots/{format_operation_id(id)}"
                answer = self._client.get(path, BallotAnswer)
                return answer.title, restore_question(answer.question)
            except Refused as refused:
                if refused.rule != "unknown-ballot":
                    raise
        if id in self._entries and isinstance(body := _read_body(self._entries[id][0]), OpenBallot):
            title = self._entries[id][1].get(body.title)
            return title if isinstance(title, str) else None, body.question
        return None, None


def _read_body(operation: "Operation") -> object:
    """Return an operation's body, or None if it is malformed: no node has checked the file yet."""
    from folkmoot_protocol.council.operations.kinds import parse_body

    try:
        return parse_body(operation)
    except Malformed:
        return None
