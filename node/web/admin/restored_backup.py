"""The notices for the administrator of a computer whose councils were restored from a backup.

The page shows what was restored, how old it is, and whether there is a newer copy. Only a person can know whether
another computer kept a copy, since the backup does not list computers that were added after it was made. So this
computer counts nothing until a person confirms that there is no newer copy. If one appears before that, this
computer catches up with it.
"""

from typing import NamedTuple

import msgspec
from litestar import post
from litestar.params import JSONBody

from node.api.messages.attachments import signed_at
from node.api.messages.people import PeopleNames
from node.api.messages.reader_context import capitalize
from node.api.queries.ballots import find_ballot_title
from node.api.queries.councils import list_epochs, list_rival_epochs
from node.api.queries.decisions import list_decisions
from node.api.schemas import Accepted
from node.home.start_record import RESTORE_FACT, read_backup_time
from node.web.auth.local_users import find_request_user, is_administrator
from node.web.visits import AccessDenied, BrowserRequest, Hall, HallDependency, Visit
from protocol.council.council import Council
from protocol.ids import format_operation_id, parse_operation_id
from protocol.log.operation import decode_envelope


class RestoredCouncil(NamedTuple):
    """A summary of a council that was restored from a backup, for the administrator's page.

    council: its id.
    made: when the backup was made, in ms. 0 if that was not recorded, as on a copied disk.
    people: the number of members.
    """

    council: str
    name: str
    made: int
    people: int
    last: str | None
    """The latest decision in the backup."""
    waits: bool
    """True if this computer counts no votes for now.

    It counts again once it knows from other computers what it signed since the backup, or once a person confirms that
    there is no newer copy.
    """
    others: str
    """The people whose computers keep a copy, according to the backup."""


class UnopenableBallot(NamedTuple):
    """A secret ballot that cannot be counted, because its keys were not in the restored backup.

    address: the path of its page.
    """

    title: str | None
    address: str


class NewerCopy(NamedTuple):
    """A copy of a council's log on another computer that is newer than the backup which was restored here.

    It contains epochs (signed states of the council) that this node signed after the backup was made.

    until: when the latest of these epochs was signed, in ms.
    lost: the decisions that only this node's copy has, made since the two copies diverged.
    """

    council: str
    name: str
    until: int
    lost: list[str]


class CouncilReference(msgspec.Struct, frozen=True):
    """The id of a restored council."""

    council: str


def find_backup_time(hall: Hall) -> int | None:
    """Return when the backup was made from which this node's data was restored, in ms.

    None if it was not restored in the last week.
    """
    return read_backup_time(hall.service.load_fact(RESTORE_FACT), hall.local.clock())


def find_restore_time(hall: Hall) -> int | None:
    """Return when this node's data was restored from a backup, in ms. None if it never was."""
    _, _, at = (hall.service.load_fact(RESTORE_FACT) or b"").partition(b" ")
    return int(at) if at else None


def list_restored_councils(hall: Hall, browser: BrowserRequest) -> list[RestoredCouncil]:
    """List the councils that were restored from a backup.

    Empty unless the request comes from an administrator's browser on this computer.
    """
    if hall.address.secure:
        return []
    made = find_backup_time(hall)
    found = [
        one
        for one in hall.service.councils.values()
        if made or hall.local.teller.find_possible_sources(one.id) is not None
    ]
    if not found or not is_administrator(find_request_user(browser.scope), hall.local.config.hall_path):
        return []
    return [_build_restored_council(hall, browser, one, made or 0) for one in found]


def _build_restored_council(hall: Hall, browser: BrowserRequest, council: Council, made: int) -> RestoredCouncil:
    missing = hall.local.teller.find_possible_sources(council.id)
    names, language = PeopleNames(hall.service, council), hall.get_language(browser)
    last = next((one.title for one in list_decisions(hall.service, council, most=5) if one.title), None)
    return RestoredCouncil(
        format_operation_id(council.id),
        " ".join(council.charter.name.split()),
        made,
        len(council.head.members),
        None if last is None else capitalize(last),
        missing is not None,
        language.format_list(sorted({names.node(one) for one in missing or ()}, key=str.casefold)),
    )


def list_unopenable_ballots(visit: Visit) -> list[UnopenableBallot]:
    """List the secret ballots that started before the backup was made, and that can no longer be opened.

    Their keys were lost with the old disk, since backups do not contain them.
    """
    made, service = find_backup_time(visit.hall), visit.service
    if made is None:
        return []
    return [
        UnopenableBallot(find_ballot_title(service, visit.council, one), visit.get_page_path(one.id))
        for one in visit.council.box.running.values()
        if one.secret
        and visit.hall.local.service.teller in one.tellers
        and len(one.tellers) <= one.charter.profile().q
        and signed_at(service, visit.council, one.id) <= made
    ]


def list_newer_copies(hall: Hall, browser: BrowserRequest) -> list[NewerCopy]:
    """List the councils whose votes are not counted here because a newer copy has appeared on another computer.

    Only an administrator at this computer gets them.
    """
    if hall.address.secure:
        return []
    found = [
        (one, _get_fork_times(hall, one))
        for one in hall.service.councils.values()
        if hall.local.teller.has_running_copy(one.id)
    ]
    if not any(forks for _, forks in found) or not is_administrator(
        find_request_user(browser.scope), hall.local.config.hall_path
    ):
        return []
    return [
        NewerCopy(
            format_operation_id(one.id),
            " ".join(one.charter.name.split()),
            max(forks.values()),
            [
                capitalize(effect.words)
                for epoch in list_epochs(hall.service, one)
                if epoch.number >= _get_first_fork_number(hall, one)
                for effect in epoch.effects
                if effect.kind != "lapse"
            ],
        )
        for one, forks in found
        if forks
    ]


def _get_fork_times(hall: Hall, council: Council) -> dict[str, int]:
    """Return the epochs (numbered, signed states of the council) that only another computer's copy of the log has.

    The result maps the digest of each to the time at which it was signed, in ms.
    """
    said = {
        format_operation_id(id): decode_envelope(raw).operation.time for id, raw in hall.service.list_rivals(council.id)
    }
    return {one.digest: said[one.operation] for one in list_rival_epochs(hall.service, council)}


def _get_first_fork_number(hall: Hall, council: Council) -> int:
    """Return the number of the first epoch (record of decisions) in which another copy of the log differs."""
    return min(one.number for one in list_rival_epochs(hall.service, council))


@post("/keeper/newer", status_code=200, sync_to_thread=False)
def adopt_newer_copy(hall: HallDependency, request: BrowserRequest, data: JSONBody[CouncilReference]) -> Accepted:
    """Use the newer copy of a council that another computer has.

    This computer counts votes again once it has received all of it.
    """
    council = hall.service.councils.get(parse_operation_id(data.council))
    if council is None or not is_administrator(find_request_user(request.scope), hall.local.config.hall_path):
        raise AccessDenied
    if not list_rival_epochs(hall.service, council):
        raise AccessDenied
    digest = list_rival_epochs(hall.service, council)[0].digest  # the first epoch that differs
    hall.local.service.switch_branch(council.id, bytes.fromhex(digest))
    hall.local.teller.restart_on_branch(council.id)
    return Accepted()


@post("/keeper/alone", status_code=200, sync_to_thread=False)
def confirm_only_copy(hall: HallDependency, request: BrowserRequest, data: JSONBody[CouncilReference]) -> Accepted:
    """Confirm that no other computer has a newer copy of the council's log than the backup that was restored here, so
    that this computer counts votes again.
    """
    council = hall.service.councils.get(parse_operation_id(data.council))
    if council is None or not is_administrator(find_request_user(request.scope), hall.local.config.hall_path):
        raise AccessDenied
    hall.local.teller.confirm_no_newer_copy(council.id)
    hall.service.signal_change()
    return Accepted()


ROUTES = [confirm_only_copy, adopt_newer_copy]
