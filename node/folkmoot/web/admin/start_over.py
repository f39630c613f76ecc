"""Discard a council and start over, while its founder is the only member.

This helps after a mistake in the name, after a trial, or if the founder's browser is lost, since no one else could
admit a new one.
"""

from litestar import post

from folkmoot.engine.home.replace_home import (
    confirm_incoming_home,
    create_fresh_home,
    prepare_incoming_home,
    serves_other_groups,
)
from folkmoot.errors import Refused
from folkmoot.views.schemas import Accepted
from folkmoot.web.admin.setup_access import get_administrator
from folkmoot.web.auth.local_users import find_request_user, is_administrator, save_administrator
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.visits import Hall, HallDependency


def is_founder_alone(hall: Hall) -> bool:
    """Return whether there is a council here whose founder is still its only member."""
    councils = hall.service.councils.values()
    return bool(councils) and all(len(council.head.members) == 1 for council in councils)


def can_start_over(hall: Hall, request: BrowserRequest) -> bool:
    """Return whether an administrator at this computer can discard the council and found another.

    The founder has to be the only member, and this computer must not be a gateway, which lends host names to other
    groups' web servers, or a host of councils.
    """
    config = hall.local.config
    return (
        not hall.address.secure
        and is_founder_alone(hall)
        and not serves_other_groups(config)
        and is_administrator(find_request_user(request.scope), config.hall_path)
    )


@post("/keeper/again", status_code=200)
async def reset_home(hall: HallDependency, request: BrowserRequest) -> Accepted:
    """Move the node's whole data folder aside, so that the founder can start over.

    The node then restarts at once, with new keys and without a council.
    """
    config = hall.local.config
    user = get_administrator(hall, request)
    async with hall.storage.first_council_lock:
        if not can_start_over(hall, request):
            raise Refused("not-alone", "Others have already joined this council, so it is theirs too.")
        new_home = prepare_incoming_home(config)
        create_fresh_home(config, new_home, hall.service.load_fact)
        save_administrator(new_home / config.hall_path.name, user)
        confirm_incoming_home(config)
        hall.storage.is_restoring = True
        hall.local.restart()
    return Accepted()


ROUTES = [reset_home]
