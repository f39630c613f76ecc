"""Decide who may set up this node: found, join, restore or rescue a council, or move one here.

Whoever does so becomes an administrator, and can then download a backup with all keys in the data folder.
"""

from node.engine.home.replace_home import serves_other_groups
from node.views.queries.node_key_proofs import KEYS_OFFERED_FACT
from node.web.auth.local_users import (
    find_request_user,
    is_administrator,
    is_person,
    is_unclaimed_service,
    save_administrator,
)
from node.web.cookies import BrowserRequest
from node.web.visits import Hall, NotAdministrator


def may_set_up(hall: Hall, user: int | None) -> bool:
    """Return whether a local user may set up this node.

    Administrators may. Other people may only set up a service that no one has used yet, so that a newly installed
    package needs no terminal.
    """
    if hall.address.secure:
        return False
    folder = hall.local.config.hall_path
    if is_administrator(user, folder):
        return True
    return is_person(user) and is_unclaimed_service(folder) and not _is_in_use(hall)


def _is_in_use(hall: Hall) -> bool:
    config = hall.local.config
    return bool(
        hall.service.councils
        or hall.service.list_pending_joins()
        or hall.local.service.load_fact(KEYS_OFFERED_FACT) is not None
        or hall.storage.is_restoring
        or hall.storage.rescue.find_state(hall.local.clock.get_certain_time()) is not None
        or any(config.keys_dir.glob("*.key"))
        or serves_other_groups(config)
    )


def get_local_user(hall: Hall, request: BrowserRequest) -> int:
    """Return the id of the local user who sends a request.

    Raise `NotAdministrator` unless they may set up this node.
    """
    user = find_request_user(request.scope)
    if user is None or not may_set_up(hall, user):
        raise NotAdministrator
    return user


def get_administrator(hall: Hall, request: BrowserRequest) -> int:
    """Return the id of the local user who sends a request. Raise `NotAdministrator` unless they are one."""
    user = find_request_user(request.scope)
    if user is None or not is_administrator(user, hall.local.config.hall_path):
        raise NotAdministrator
    return user


def claim_node(hall: Hall, user: int) -> None:
    """Make `user` an administrator. Raise `NotAdministrator` if the node became someone else's in the meantime.

    Call this with `first_council_lock` held, before storing anything else. Otherwise an interrupted request would leave
    a node in use, on which its sender could neither repeat nor withdraw it.
    """
    if not may_set_up(hall, user):
        raise NotAdministrator
    if not hall.service.councils:  # Otherwise `user` is one already, and must not replace the council's founder.
        save_administrator(hall.local.config.hall_path, user)
