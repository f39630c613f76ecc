"""The page on which a member invites everyone on a list, which is typed or read from a file."""

from collections import Counter
from collections.abc import Container, Iterator
from datetime import UTC, datetime
from functools import partial
from typing import Final

import msgspec
from litestar import Response, get, post
from litestar.params import FromQuery, JSONBody, RawBody

from folkmoot.errors import Refused
from folkmoot.formats.file_formats.archives.people import (
    MemberTable,
    clean_name,
    is_plain_list,
    list_names,
    read_member_tables,
)
from folkmoot.formats.file_formats.spreadsheets.messages import describe_file_error
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.support.long_work import run_long_work
from folkmoot.support.name_matching import normalized_name
from folkmoot.support.text_decoding import UTF8
from folkmoot.support.upload_reading import read_upload
from folkmoot.views.queries.members.invitations import list_sent_invitations
from folkmoot.web import hooks
from folkmoot.web.components.members.expected_people import count_places, list_known_people
from folkmoot.web.file_errors import refuse_file
from folkmoot.web.hooks import Link, LinkPlace
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.errors import Malformed

_MAX_LIST_BYTES: Final = 4_000_000
_MAX_NAMES_BYTES: Final = 1 << 18
_FILE_ERRORS: Final = {
    "people.many": gettext_noop("This list is too long to show. Save only the people whom you want to invite."),
    "people.none": gettext_noop("There are no names in this file. Write one name on each line instead."),
}


class NameList(msgspec.Struct, frozen=True):
    """The names that a member wants to invite, one on each line.

    checked: the lines that are known to be one person each, because the page filled them in.
    """

    text: str
    checked: frozenset[str] = frozenset()


class MemberList(msgspec.Struct, frozen=True):
    """A list of members as it was read from a file.

    text: the names in the suggested columns and rows, one on each line.
    """

    text: str
    tables: list[MemberTable]


class PeopleToInvite(msgspec.Struct, frozen=True):
    """A list of people to invite, split by whether they still need an invitation.

    names: those who need one.
    others: those who are members, or already have a valid invitation.
    """

    names: list[str]
    others: list[str]


@get("/c/{council:str}/letters/list", sync_to_thread=False)
def show_list_form(visit: VisitDependency) -> Response[str]:
    """Show the form for inviting many people at once from a list of names."""
    return render_page(visit, "invite_list.html", "us", most=count_places(visit))


@post("/c/{council:str}/letters/names", status_code=200, request_max_body_size=_MAX_LIST_BYTES)
async def read_name_file(
    visit: VisitDependency, body: RawBody, encoding: FromQuery[str] = UTF8
) -> Response[MemberList] | Response[dict[str, str]]:
    """Read an uploaded list of members, so that the reader can choose its columns and rows. It is not stored."""
    today = datetime.fromtimestamp(visit.hall.local.clock() / 1000, UTC).date()
    with visit.hall.upload_slots.reserve(visit.me):
        try:
            tables = await read_upload(read_member_tables, body, today, encoding)
        except Malformed as error:
            language = get_reader(visit).language
            return refuse_file(error, describe_file_error(error, language, _FILE_ERRORS), language)
    return Response(MemberList("\n".join(list_names(tables)), tables))


@post("/c/{council:str}/letters/list", status_code=200, request_max_body_size=_MAX_NAMES_BYTES)
async def plan_invitations(
    visit: VisitDependency, data: JSONBody[NameList]
) -> Response[PeopleToInvite] | Response[dict[str, str]]:
    """Split a list of names into people to invite, and those who are members or invited already.

    Refuse it if a line is not clearly one person, if a name occurs twice, if there is no one to invite, or if there are
    more than can still join.
    """
    known = list_known_people(visit, list_sent_invitations(visit.service, visit.council, visit.hall.local.clock()))
    return await run_long_work(partial(_split_names, data, known, count_places(visit), get_reader(visit).language))


def _split_names(
    data: NameList, known: Container[str], places: int, language: Language
) -> Response[PeopleToInvite] | Response[dict[str, str]]:
    lines = [line.strip() for line in data.text.splitlines()]
    names = list(filter(None, map(clean_name, lines)))
    if not any(map(str.isalpha, "".join(names))):
        raise Refused("invite-none", "There are no names on the list.")
    if not is_plain_list([line for line in lines if line not in data.checked]):
        message = language.gettext(
            "Your list was read as a table. Check that there is now one name on each line, then press the button again."
        )
        return _build_refusal("invite-table", message)
    counts = Counter(map(normalized_name, names))
    if repeated := next((name for name in names if counts[normalized_name(name)] > 1), None):
        message = language.gettext(
            "“%(name)s” is on the list twice. Delete one line or, for two people, add something that tells them apart.",
            name=repeated,
        )
        return _build_refusal("invite-twice", message)
    wanted = [name for name in names if normalized_name(name) not in known]
    if not wanted:
        raise Refused("invite-known", "Everyone on the list is a member, or has an invitation.")
    if len(wanted) > places:
        raise Refused("invite-many", "There are more people on the list than can join.")
    return Response(PeopleToInvite(wanted, [name for name in names if name not in wanted]))


def _build_refusal(rule: str, message: str) -> Response[dict[str, str]]:
    return Response({"rule": rule, "message": message}, status_code=400)


@hooks.list_links.implement
def list_links(visit: Visit, place: LinkPlace) -> Iterator[Link]:
    """Link to this page from that of the invitations."""
    if place == "invitations":
        yield Link("letters/list", get_reader(visit).language.gettext("Invite everyone on a list"))


ROUTES = hooks.page_routes.provide([plan_invitations, read_name_file, show_list_form])
PARTS = hooks.page_parts.provide({"expired invitations": "invite_again.html", "invitation sheets": "not_invited.html"})
