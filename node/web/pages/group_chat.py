"""The page for connecting a group chat, to which the web server then posts links to open votes and new decisions.

Any member can connect a chat or disconnect it, and all members see who did. The chat's access token stays on the web
server's computer: no page shows it again.
"""

from typing import Final, Literal

import msgspec
from litestar import Response, get, post
from litestar.params import JSONBody

from node.api.schemas import Accepted
from node.errors import Refused
from node.i18n.languages import get_language_name, list_languages
from node.web.notifications.chat_connection import DeliveryUnconfirmed
from node.web.notifications.chat_messages import connect_chat_room
from node.web.notifications.chat_rooms import ChatRoom
from node.web.notifications.chat_services import ChatAddress, find_matrix_room, find_telegram_group, find_webhook
from node.web.notifications.email_digests import build_verification_email
from node.web.rendering import get_reader, render_page
from node.web.visits import AccessDenied, Visit, VisitDependency

_UNREACHABLE: Final = Refused("chat-unreachable", "The chat cannot be reached.")


class ChatForm(msgspec.Struct, frozen=True):
    """The form for connecting a chat, as a member filled it in.

    language: the code of the messages' language.
    address: the address of the webhook, the server or the mailing list.
    room: the room, for Matrix.
    token: the secret of the bot or account.
    """

    service: Literal["matrix", "telegram", "webhook", "mail"]
    language: str
    address: str = ""
    room: str = ""
    token: str = ""


class ListVerificationCode(msgspec.Struct, frozen=True):
    """The verification code emailed to a mailing list, which a member enters to let the council post there."""

    digits: str


@get("/c/{council:str}/chat", sync_to_thread=False)
def show_chat(visit: VisitDependency) -> Response[str]:
    """Show which chat is connected, or the forms for connecting one."""
    storage, reader = visit.hall.storage, get_reader(visit)
    room, mailbox = storage.chat_rooms.find(visit.council.id), storage.mailing_lists.find_mailbox(visit.council.id)
    return render_page(
        visit,
        "group_chat.html",
        "us",
        room=room,
        place=None if room is None else _describe_destination(visit, room),
        connected_by=None if room is None else visit.names.person(room.member),
        is_unreachable=room is not None and room.is_unreachable(reader.now / 1000),
        has_own_servers=bool(visit.hall.chat_connector.listed),
        has_mail=visit.hall.mail_server is not None,
        unverified=mailbox.address if mailbox is not None and mailbox.digits else None,
        spoken=[(code, get_language_name(code), code == reader.language.code) for code in list_languages()],
    )


def _describe_destination(visit: Visit, room: ChatRoom) -> str:
    """Return the name of the chat's server, or the address of the mailing list."""
    if room.address is not None:
        return room.address.host
    mailbox = visit.hall.storage.mailing_lists.find_mailbox(visit.council.id)
    return "" if mailbox is None else mailbox.address


@post("/c/{council:str}/chat", status_code=200)
async def connect_chat(visit: VisitDependency, data: JSONBody[ChatForm]) -> Accepted:
    """Start posting the council's votes and decisions to the group chat in the form, beginning with an introduction.

    A mailing list only gets an email with a verification code, which a member has to enter first.
    """
    storage, connector = visit.hall.storage, visit.hall.chat_connector
    language = data.language if data.language in list_languages() else get_reader(visit).language.code
    storage.chat_rooms.record_attempt(visit.council.id, visit.hall.local.clock() / 1000)
    if data.service == "mail":
        await _send_verification_code(visit, data.address.strip(), language)
        return Accepted()
    try:
        if data.service == "matrix":
            address = await find_matrix_room(data.address, data.room, data.token, connector)
        elif data.service == "telegram":
            address = await find_telegram_group(data.token, connector, data.address)
        else:
            address = await find_webhook(data.address, connector)
    except (OSError, DeliveryUnconfirmed) as error:
        raise _UNREACHABLE from error
    await _start_posting(visit, address, language)
    return Accepted()


async def _send_verification_code(visit: Visit, address: str, language: str) -> None:
    """Send a code to a mailing list. Its readers can then confirm that the council may write there."""
    server, council = visit.hall.mail_server, visit.council
    if server is None:
        raise AccessDenied
    mailbox = visit.hall.storage.mailing_lists.start_verification(council.id, council.id, address, language)
    await server.send(build_verification_email(visit.hall, server.sender, mailbox, council.charter.name))


@post("/c/{council:str}/chat/digits", status_code=200)
async def verify_mailing_list(visit: VisitDependency, data: JSONBody[ListVerificationCode]) -> Accepted:
    """Check the code that was emailed to a mailing list, then start posting the council's votes and decisions there."""
    lists, id = visit.hall.storage.mailing_lists, visit.council.id
    lists.verify_digits(id, data.digits.strip())
    mailbox = lists.find_mailbox(id)
    assert mailbox is not None
    await _start_posting(visit, None, mailbox.language)
    return Accepted()


async def _start_posting(visit: Visit, address: ChatAddress | None, language: str) -> None:
    """Post the first message to a chat and, if it is accepted, connect it.

    address: None for the mailing list.
    """
    room = ChatRoom(address, language, visit.me, visit.hall.local.clock() / 1000)
    try:
        await connect_chat_room(visit.hall, visit.council, room)
    except (OSError, DeliveryUnconfirmed) as error:
        raise _UNREACHABLE from error


@post("/c/{council:str}/chat/end", status_code=200, sync_to_thread=False)
def disconnect_chat(visit: VisitDependency) -> Accepted:
    """Stop posting to the council's group chat, and delete the stored access token."""
    visit.hall.storage.chat_rooms.disconnect(visit.council.id)
    visit.hall.storage.mailing_lists.remove_address(visit.council.id)
    return Accepted()


@post("/c/{council:str}/chat/continue", status_code=200, sync_to_thread=False)
def continue_chat(visit: VisitDependency) -> Accepted:
    """Resume posting to the group chat in the reader's name, after the member who connected it has left."""
    visit.hall.storage.chat_rooms.adopt(visit.council.id, visit.me)
    return Accepted()


ROUTES = [connect_chat, continue_chat, disconnect_chat, show_chat, verify_mailing_list]
