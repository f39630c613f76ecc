"""Found a council on this computer, or on a server that hosts councils.

The browser creates the founder's keys and signs the founding. The node adds proofs that it holds its own keys, and
never sees a person's keys. It accepts only one council. On this computer, `setup_access.py` decides who can found
one. On a server, anyone who knows the new council's unguessable address can.
"""

from typing import Any

import msgspec
from litestar import Response, post
from litestar.params import FromQuery, JSONBody, RawBody

from folkmoot.api.routes.signed_operations import raise_if_rejected
from folkmoot.engine.councils.founding_rules import create_founding_charter
from folkmoot.engine.councils.minimum_size import MAX_MEMBERS, MIN_MEMBERS, compute_minimum_size
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import Language
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.motions.charter_prices import ChoicePrices, describe_prices
from folkmoot.views.schemas import Accepted
from folkmoot.web.admin.founding_choices import create_chosen_charter
from folkmoot.web.admin.founding_draft import build_founding_draft
from folkmoot.web.admin.setup_access import claim_node, get_administrator
from folkmoot.web.auth.local_users import find_request_user, is_administrator
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.operations import submit_from_browser
from folkmoot.web.visits import AccessDenied, Hall, HallDependency
from folkmoot_protocol.council.charter import NEWEST_RULES, create_charter
from folkmoot_protocol.council.operations.kinds import Found, parse_body
from folkmoot_protocol.log.operation import MAX_ENVELOPE, Operation, decode_envelope


class NewCouncil(msgspec.Struct, frozen=True):
    """A council to be founded.

    people: how many will join, including the founder. Optional if a server hosts the council.
    voters_decide: whether the founder chose *Those who vote decide*. Ignored if a server hosts the council.
    kind, country: select the rules for assemblies, of which there are none without a kind. Also ignored there.
    """

    name: str
    people: int = MIN_MEMBERS
    voters_decide: bool = False
    kind: str = ""
    country: str = ""


def describe_founding_prices(language: Language) -> dict[int, ChoicePrices | None]:
    """Return the result of `describe_prices` for each number of people that a founder can expect."""
    charter = create_charter("commune", "A council", "", rules=[NEWEST_RULES])
    return {people: describe_prices(charter, people, language) for people in range(MIN_MEMBERS, MAX_MEMBERS + 1)}


def can_begin_council(hall: Hall, request: BrowserRequest) -> bool:
    """Return whether this browser can found a council.

    There must not be one on this node yet. If a server hosts the council, anyone can.
    """
    if hall.service.councils:
        return False
    return hall.room is not None or is_administrator(find_request_user(request.scope), hall.local.config.hall_path)


def get_expected_members(service: CouncilSource, council: bytes) -> int:
    """Return how many people the founder expected to join. 0 if that was not recorded."""
    return int(service.load_fact(_get_fact_key(council)) or 0)


def _get_fact_key(council: bytes) -> str:
    return f"coming:{council.hex()}"


def _get_founder(hall: Hall, request: BrowserRequest) -> int | None:
    """Return the user id of the person who founds a council.

    None if a server hosts it, since founders have no account there. Raises `AccessDenied` for everyone who may not
    found one.
    """
    if hall.room is not None:
        return None
    return get_administrator(hall, request)


def check_no_council(hall: Hall, request: BrowserRequest) -> Response[Any] | None:
    """Return a refusal if there is a council on this node already, otherwise None.

    Raises `Refused` while a backup is being restored.
    """
    if hall.storage.is_restoring:
        raise Refused("coming-back", "A backup is being restored on this computer.")
    if not hall.service.councils:
        return None
    language = hall.get_language(request)
    if hall.room is not None:  # Anyone on the internet can ask a hosted council.
        message = language.gettext("There is already a council here. To join it, ask a member for an invitation.")
    else:
        councils = hall.service.councils.values()
        names = [collapse_spaces(council.charter.name) for council in councils if not council.charter.chooses]
        message = language.gettext("There is already a council here: %(name)s.", name=language.format_list(names))
    return Response({"rule": "begun", "message": message}, status_code=409)


def has_join_request(hall: Hall) -> bool:
    """Return whether a request to join a council was made from this computer, and has not been granted.

    Founding a council as well would leave the node with two once the request is granted.
    """
    return any(join.state != "admitted" for join in hall.service.list_pending_joins())


def _check_can_begin(hall: Hall, request: BrowserRequest) -> Response[Any] | None:
    """Return an error response if this node already has a council, so that none can be founded. Otherwise None.

    Raises `Refused` if a request to join a council was made from this computer.
    """
    if has_join_request(hall):
        raise Refused("joining", "Someone has already asked to join a council from this computer.")
    return check_no_council(hall, request)


@post("/begin/draft", status_code=200, sync_to_thread=False)
def draft_founding(hall: HallDependency, request: BrowserRequest, data: JSONBody[NewCouncil]) -> Response[Any]:
    """Draft the operation that founds a council, with its charter and the proofs of this node as its teller."""
    _get_founder(hall, request)
    if (refusal := _check_can_begin(hall, request)) is not None:
        return refusal
    name = collapse_spaces(data.name)
    language = hall.get_language(request)
    if hall.room is not None:
        reason = language.gettext("A group of friends that starts small")
        # The node belongs to the server's administrator, so it is not listed as the founder's.
        return Response(build_founding_draft(hall.local, create_founding_charter(name, reason), listed=False))
    if not MIN_MEMBERS <= data.people <= MAX_MEMBERS:
        raise Refused("people", f"A council has {MIN_MEMBERS} to {MAX_MEMBERS} people.")
    reason = language.ngettext(
        "%(number)s person said they would join",
        "%(number)s people said they would join",
        data.people,
        number=data.people,
    )
    size = {"min": compute_minimum_size(data.people), "max": MAX_MEMBERS, "reason": reason}
    charter = create_chosen_charter(name, data.kind, data.country, voters_decide=data.voters_decide, size=size)
    return Response(build_founding_draft(hall.local, charter))


@post("/begin", status_code=200, request_max_body_size=MAX_ENVELOPE)
async def submit_founding(
    hall: HallDependency,
    request: BrowserRequest,
    body: RawBody,
    people: FromQuery[int] = MIN_MEMBERS,
    zone: FromQuery[str] = "",
) -> Response[Any]:
    """Accept a signed operation that founds a council.

    The operation has to name this node as its only teller, the computer that counts votes; otherwise anyone could store
    a council on this disk.

    people: how many members are expected, so that the first invitation is valid for all of them.
    zone: the browser's time zone, which the pages use if a server hosts the council.
    """
    user = _get_founder(hall, request)
    async with hall.storage.first_council_lock:
        if (refusal := _check_can_begin(hall, request)) is not None:
            return refusal
        operation = decode_envelope(body).operation
        if not _is_for_this_node(hall, operation):
            raise AccessDenied
        if user is not None:
            claim_node(hall, user)
        raise_if_rejected(*await submit_from_browser(hall, [body]))
    if user is None:
        hall.save_time_zone(zone)
    hall.local.service.save_fact(_get_fact_key(operation.id), b"%d" % people)
    return Response(Accepted())


def _is_for_this_node(hall: Hall, operation: Operation) -> bool:
    """Return whether the operation that founds a council names this node as its only teller.

    It also has to list the node as the founder's own, unless a server hosts the council.
    """
    body = parse_body(operation)
    if not isinstance(body, Found):
        return False
    node = hall.service.node
    return body.node == (node if hall.room is None else None) and [teller.node for teller in body.tellers] == [node]


ROUTES = [submit_founding, draft_founding]
