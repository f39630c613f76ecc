"""Find or sign the anchor on which members comment at home about a question of a council above."""

from typing import Any

from folkmoot.client.signer import MemberSigner
from folkmoot.errors import Refused
from folkmoot.views.schemas.asked import AskedItem
from folkmoot_protocol.ids import parse_operation_id


def ensure_anchor(signer: MemberSigner, question: AskedItem) -> str:
    """Return the id of the anchor on which to comment about a question, signing one if there is none."""
    return question.anchor or signer.sign("talk.about", **name_subject(question))


def name_subject(question: AskedItem) -> dict[str, Any]:
    """Return the fields by which an operation refers to a question above."""
    # As text, these ids would become deps, but they are in another log.
    return {"council": parse_operation_id(question.council), "on": parse_operation_id(question.on)}


def find_question_above(signer: MemberSigner, id: str) -> AskedItem | None:
    """Return the ballot or proposal with this id, or None unless it is of a council above the signer's."""
    try:
        return signer.client.get(f"{signer.path}/asked/{id}", AskedItem)
    except Refused as refused:
        if refused.rule != "unknown-operation":
            raise
        return None
