"""The page for connecting a group chat, to which the web server then posts links to open votes and new decisions.

Any member can connect a chat or disconnect it, and all members see who did. The chat's access token stays on the web
server's computer: no page shows it again.
"""

from typing import Literal

import msgspec
from litestar import Response, get, post
from litestar.params import JSONBody

from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import get_language_name, list_languages
from folkmoot.views.schemas import Accepted
from folkmoot.web.notifications import chat_matrix, chat_telegram
from folkmoot.web.notifications.chat_connection import DeliveryUnconfirmed
from folkmoot.web.notifications.chat_messages import connect_chat_room
from folkmoot.web.notifications.chat_rooms import ChatRoom
from folkmoot.web.notifications.chat_services import ChatAddress, parse_webhook
from folkmoot.web.notifications.email_digests import build_verification_email
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency


class ChatForm(msgspec.Struct, frozen=True):
    """The form for connecting a chat, as a member filled it in.

    language: the code of the messages' language.
    address: the address of the webhook, the server or the mailing list.
    room: for Matrix, the room. For Telegram, the `choice` of a `GroupOption`, once the member has chosen one.
    token: the secret of the bot or account.
    user, password: the account on Matrix, in place of a token. They are not stored.
    """

    service: Literal["matrix", "telegram", "webhook", "mail"]
    language: str
    address: str = ""
    room: str = ""
    token: str = ""
    user: str = ""
    password: str = ""


class GroupOption(msgspec.Struct, frozen=True):
    """A Telegram group that a member can choose.

    note: what helps to tell it from others, such as who added the bot. It may be empty.
    """

    choice: str
    title: str
    note: str


class GroupQuestion(msgspec.Struct, frozen=True):
    """The answer to a `ChatForm` if nothing was connected yet, because the member has to choose a Telegram group."""

    groups: list[GroupOption]
    done: bool = False


class ListVerificationCode(msgspec.Struct, frozen=True):
    """The verification code emailed to a mailing list, which a member enters to let the council post there."""

    digits: str


@get("/c/{council:str}/chat", sync_to_thread=False)
def show_chat(visit: VisitDependency) -> Response[str]:
    """Show which chat is connected, or the forms for connecting one."""
    storage = visit.hall.storage
    reader = get_reader(visit)
    room = storage.chat_rooms.find(visit.council.id)
    mailbox = storage.mailing_lists.find_mailbox(visit.council.id)
    return render_page(
        visit,
        "group_chat.html",
        "us",
        room=room,
        place=None if room is None else _describe_destination(visit, room),
        title="" if room is None or room.address is None else _format_title(room.address),
        connected_by=None if room is None else visit.names.person(room.member),
        is_unreachable=room is not None and room.is_unreachable(reader.now / 1000),
        has_own_servers=bool(visit.hall.chat_connector.listed),
        sender=None if visit.hall.mail_server is None else visit.hall.mail_server.sender,
        unverified=mailbox.address if mailbox is not None and mailbox.digits else None,
        spoken=[(code, get_language_name(code), code == reader.language.code) for code in list_languages()],
    )


def _describe_destination(visit: Visit, room: ChatRoom) -> str:
    """Return the name of the chat's server, or the address of the mailing list."""
    if room.address is not None:
        return room.address.host
    mailbox = visit.hall.storage.mailing_lists.find_mailbox(visit.council.id)
    return "" if mailbox is None else mailbox.address


def _format_title(address: ChatAddress) -> str:
    """Return the name of a room, followed by its topic if it has one. Empty if the name is not known."""
    return (
        f"{address.title} / {address.topic_name or address.topic}" if address.title and address.topic else address.title
    )


@post("/c/{council:str}/chat", status_code=200)
async def connect_chat(visit: VisitDependency, data: JSONBody[ChatForm]) -> Accepted | GroupQuestion:
    """Start posting the council's votes and decisions to the group chat in the form, beginning with an introduction.

    A mailing list only gets an email with a verification code, which a member has to enter first. If it is not
    clear which Telegram group is meant, nothing is posted, and the answer lists the groups.
    """
    storage = visit.hall.storage
    connector = visit.hall.chat_connector
    language = data.language if data.language in list_languages() else get_reader(visit).language.code
    storage.chat_rooms.record_attempt(visit.council.id, visit.hall.local.clock() / 1000)
    if data.service == "mail":
        await _send_verification_code(visit, data.address.strip(), language)
        return Accepted()
    try:
        if data.service == "matrix":
            await _connect_matrix(visit, data, language)
        elif data.service == "telegram":
            return await _connect_telegram(visit, data, language)
        else:
            await _start_posting(visit, parse_webhook(data.address, connector), language)
    except (OSError, DeliveryUnconfirmed) as error:
        raise Refused("chat-unreachable", "The chat cannot be reached.") from error
    return Accepted()


async def _connect_matrix(visit: Visit, data: ChatForm, language: str) -> None:
    connector = visit.hall.chat_connector
    room = chat_matrix.parse_room(data.address, data.room, connector)
    if data.user.strip() and data.password:
        room = await chat_matrix.sign_in(room, data.user, data.password, connector)
    else:
        room = chat_matrix.add_token(room, data.token)
    try:
        await _start_posting(visit, await chat_matrix.join_room(room, connector), language)
    except (Refused, OSError, DeliveryUnconfirmed):
        await chat_matrix.sign_out(room, connector)
        raise


async def _connect_telegram(visit: Visit, data: ChatForm, language: str) -> Accepted | GroupQuestion:
    """Connect the group that the member has chosen, or ask for one.

    No question is needed if the bot has just been added to the only group that it knows of, and serves no other chat.
    """
    bot = chat_telegram.parse_bot(data.token, data.address, visit.hall.chat_connector)
    if data.room:
        await _start_posting(visit, chat_telegram.parse_choice(bot, data.room), language)
        return Accepted()
    groups = await chat_telegram.fetch_groups(bot, visit.hall.chat_connector)
    rooms = visit.hall.storage.chat_rooms.list_all()
    is_in_use = any(room.address is not None and room.address.token == bot.token for _, room in rooms)
    if len(groups) == 1 and groups[0].is_new and not is_in_use:
        await _start_posting(visit, groups[0].address, language)
        return Accepted()
    words = get_reader(visit).language
    return GroupQuestion(
        [
            GroupOption(
                group.choice,
                _format_title(group.address) or group.address.room,
                words.gettext("%(name)s added the bot", name=group.added_by) if group.added_by else "",
            )
            for group in reversed(groups)
        ]
    )


async def _send_verification_code(visit: Visit, address: str, language: str) -> None:
    """Send a code to a mailing list. Its readers can then confirm that the council may write there."""
    server = visit.hall.mail_server
    council = visit.council
    if server is None:
        raise AccessDenied
    mailbox = visit.hall.storage.mailing_lists.start_verification(council.id, council.id, address, language)
    await server.send(build_verification_email(visit.hall, server.sender, mailbox, council.charter.name), to_list=True)


@post("/c/{council:str}/chat/digits", status_code=200)
async def verify_mailing_list(visit: VisitDependency, data: JSONBody[ListVerificationCode]) -> Accepted:
    """Check the code that was emailed to a mailing list, then start posting the council's votes and decisions there."""
    lists = visit.hall.storage.mailing_lists
    id = visit.council.id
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
    previous = visit.hall.storage.chat_rooms.find(visit.council.id)
    await connect_chat_room(visit.hall, visit.council, room)
    if previous is not None:
        await chat_matrix.sign_out(previous.address, visit.hall.chat_connector)


@post("/c/{council:str}/chat/end", status_code=200)
async def disconnect_chat(visit: VisitDependency) -> Accepted:
    """Stop posting to the council's group chat, and delete the stored access token."""
    room = visit.hall.storage.chat_rooms.find(visit.council.id)
    visit.hall.storage.chat_rooms.disconnect(visit.council.id)
    visit.hall.storage.mailing_lists.remove_address(visit.council.id)
    if room is not None:
        await chat_matrix.sign_out(room.address, visit.hall.chat_connector)
    return Accepted()


@post("/c/{council:str}/chat/continue", status_code=200, sync_to_thread=False)
def continue_chat(visit: VisitDependency) -> Accepted:
    """Resume posting to the group chat in the reader's name, after the member who connected it has left."""
    visit.hall.storage.chat_rooms.adopt(visit.council.id, visit.me)
    return Accepted()


ROUTES = [connect_chat, continue_chat, disconnect_chat, show_chat, verify_mailing_list]
