"""API routes for reading the time bank, in which members record the hours of help that they give and receive."""

from litestar import get
from litestar.params import FromPath, FromQuery

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.errors import Refused
from folkmoot.features.hours import queries as given
from folkmoot.features.hours.schemas import EntryAnswer, HoursAnswer
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import Membership, parse_operation_id


@get("/v1/councils/{council:str}/hours/{membership:str}", sync_to_thread=False)
def hours(
    local: NodeDependency,
    council: FromPath[str],
    membership: FromPath[str],
    most: FromQuery[int | None] = None,
    year: FromQuery[str | None] = None,
    who: FromQuery[str | None] = None,
) -> HoursAnswer:
    """Return a member's view of the time bank, in which members record hours of help.

    The answer has the time that the member gave and received, the entries that they are asked to confirm, and the
    entries of all members, the newest first.

    most: the maximum number of entries.
    year: only list entries of this year.
    who: only list entries that involve the member with this membership id.
    """
    loaded_council = local.get_council(council)
    return given.build_hours(
        local.service,
        loaded_council,
        PeopleNames(local.service, loaded_council),
        Membership(parse_operation_id(membership)),
        most,
        year,
        None if who is None else Membership(parse_operation_id(who)),
    )


@get("/v1/councils/{council:str}/hours/{membership:str}/{entry:str}", sync_to_thread=False)
def entry(
    local: NodeDependency, council: FromPath[str], membership: FromPath[str], entry: FromPath[str]
) -> EntryAnswer:
    """Return one entry of the time bank, in which members record hours of help, as the given member sees it."""
    loaded_council = local.get_council(council)
    me = Membership(parse_operation_id(membership))
    names = PeopleNames(local.service, loaded_council)
    answer = given.find_hours_entry(local.service, loaded_council, names, me, parse_operation_id(entry))
    if answer is None:
        raise Refused(
            "hours-unknown", "That is not an entry in this council's time bank. To see the entries: moot hours list"
        )
    return answer


ROUTES = hooks.api_routes.provide([entry, hours])
