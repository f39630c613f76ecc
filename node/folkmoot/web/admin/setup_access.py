"""Decide who may set up this node: found, join, restore or rescue a council, or move one here.

Only administrators may, since whoever does so can then download a backup with all keys in the data folder.
"""

from folkmoot.web.auth.local_users import find_request_user, is_administrator, save_administrator
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.visits import Hall, NotAdministrator


def get_administrator(hall: Hall, request: BrowserRequest) -> int:
    """Return the id of the local user who sends a request. Raise `NotAdministrator` unless they are one."""
    user = find_request_user(request.scope)
    if user is None or not is_administrator(user, hall.local.config.hall_path):
        raise NotAdministrator
    return user


def claim_node(hall: Hall, user: int) -> None:
    """Record that the administrator `user` sets up this node, so that she stays one whatever her groups become.

    Call this with `first_council_lock` held.
    """
    if not hall.service.councils:  # Otherwise she would replace the council's founder.
        save_administrator(hall.local.config.hall_path, user)
