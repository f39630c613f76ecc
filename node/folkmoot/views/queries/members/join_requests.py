"""Build the API's responses about joining a council: the progress of a request, and whether a name is still free."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.people import PeopleNames, format_distinct_name
from folkmoot.views.schemas import JoinAnswer
from folkmoot.views.schemas.joining import NameAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.log.operation import Operation, decode_envelope


def build_join_answer(service: CouncilSource, pending: PendingJoin) -> JoinAnswer:
    """Return the progress of this node's request to join a council or to download its log, for the API.

    The response names the council, the applicant and a state, such as `waiting`, `fetching` or `refused`.
    """
    is_parent = not pending.raw and any(
        pending.council in council.head.parents for council in service.councils.values()
    )
    awaits_seat = is_parent and pending.state == "waiting"
    return JoinAnswer(
        request=format_operation_id(pending.request),
        council=format_operation_id(pending.council),
        state="seat" if awaits_seat else pending.state,
        message="" if awaits_seat else pending.message,
        by=get_requester(decode_envelope(pending.raw).operation) if pending.raw else None,
    )


def get_requester(request: Operation) -> str:
    """Return the key of the person who asks to join, or of the device that enrols a node."""
    person = request.body.get("person")
    return format_did_key(person if isinstance(person, bytes) else request.author)


def check_name(
    service: CouncilSource, council: Council, name: str, qualifier: str, language: Language, person: bytes | None = None
) -> NameAnswer:
    """Check whether a new member can use a name. If it is taken, the answer asks how to tell the two people apart.

    qualifier: words that distinguish the new member from others with that name, such as `from flat 4`.
    person: the new member's key, if it is known.
    """
    full_name = format_distinct_name(name, qualifier)
    # A member who asks again needs no other name. The answer to that request says that she is a member.
    is_member = any(member.person == person for member in council.head.members.values())
    if is_member or not PeopleNames(service, council).is_taken(full_name, person):
        return NameAnswer(full_name)
    question = language.gettext(
        "There is already %(somebody)s here. How can people tell you apart?", somebody=language.add_article(full_name)
    )
    return NameAnswer(
        full_name, question, "" if qualifier else language.gettext("such as “%(name)s from flat 4”", name=full_name)
    )
