"""Requests to join, and councils that are being fetched, as the API shows them."""

from node.api.messages.people import PeopleNames, format_distinct_name
from node.api.schemas import JoinAnswer
from node.api.schemas.joining import NameAnswer
from node.councils.council_service import CouncilService
from node.i18n.languages import Language
from node.storage.metadata import PendingJoin
from protocol.council.council import Council
from protocol.ids import format_did_key, format_operation_id
from protocol.log.operation import decode_envelope


def build_join_answer(service: CouncilService, pending: PendingJoin) -> JoinAnswer:
    """Build the API's answer about a pending request to join a council, or a pending download of a council's log."""
    above = not pending.raw and any(pending.council in one.head.parents for one in service.councils.values())
    seat = above and pending.state == "waiting"
    return JoinAnswer(
        request=format_operation_id(pending.request),
        council=format_operation_id(pending.council),
        state="seat" if seat else pending.state,
        message="" if seat else pending.message,
        by=_get_requester(pending),
    )


def _get_requester(pending: PendingJoin) -> str | None:
    if not pending.raw:
        return None
    asked = decode_envelope(pending.raw).operation
    person = asked.body.get("person")
    return format_did_key(person if isinstance(person, bytes) else asked.author)


def check_name(
    service: CouncilService, council: Council, name: str, apart: str, language: Language, person: bytes | None = None
) -> NameAnswer:
    """Check whether a new member can use a name. If it is taken, the answer asks how to tell the two people apart.

    apart: words that distinguish the new member from others with that name, such as `from flat 4`.
    person: the new member's key, if it is known.
    """
    whole = format_distinct_name(name, apart)
    if not PeopleNames(service, council).is_taken(whole, person):
        return NameAnswer(whole)
    asks = language.gettext(
        "There is already %(somebody)s here. How can people tell you apart?", somebody=language.add_article(whole)
    )
    return NameAnswer(whole, asks, "" if apart else language.gettext("such as “%(name)s from flat 4”", name=whole))
