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

from folkmoot.engine.home.start_record import RESTORE_FACT, read_backup_time
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.councils import list_epochs, list_rival_epochs
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.queries.tellers.paused_teller import ParentGap, list_parent_gaps
from folkmoot.views.schemas import Accepted
from folkmoot.web.admin.setup_access import get_administrator
from folkmoot.web.auth.local_users import find_request_user, is_administrator
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.visits import AccessDenied, Hall, HallDependency, Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import decode_envelope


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
    phones: int
    """The number of members whose phones have added their copies since the node started."""
    is_replaced: bool
    """Whether a phone has offered an epoch by which the members replaced this computer."""
    gaps: list[ParentGap]
    withheld: str
    """The people from whom, or from whose old keys, texts are withheld because of lost decisions."""
    lost_epochs: str
    """The digests of the epochs with those decisions, separated by spaces."""


class UnopenableBallot(NamedTuple):
    """A secret ballot that cannot be counted, because its keys were not in the restored backup.

    address: the path of its page.
    """

    title: str | None
    address: str


class NewerCopy(NamedTuple):
    """A copy of a council's log on another computer that is newer than the backup which was restored here.

    It contains epochs that this node signed after the backup was made.

    until: when the latest of these epochs was signed, in ms.
    lost: the decisions that only this node's copy has, made since the two copies diverged.
    """

    council: str
    name: str
    until: int
    lost: list[str]


class CouncilReference(msgspec.Struct, frozen=True):
    """The body of a request about a council that was restored from a backup.

    without: the `ParentGap.code` of all that the page showed as missing, or its `lost_epochs`, separated by spaces.
    """

    council: str
    without: str = ""


def find_backup_time(hall: Hall) -> int | None:
    """Return when the backup was made from which this node's data was restored, in ms.

    None if it was not restored in the last week.
    """
    return read_backup_time(hall.service.load_fact(RESTORE_FACT), hall.local.clock())


def find_open_backup_time(visit: Visit) -> int | None:
    """Like `find_backup_time`, but also after that week, while the council waits or withholds texts."""
    local = visit.hall.local
    backup_time, _, _ = (local.service.load_fact(RESTORE_FACT) or b"").partition(b" ")
    if backup_time and _is_unsettled(visit.hall, visit.council):
        return int(backup_time)
    return find_backup_time(visit.hall)


def _is_unsettled(hall: Hall, council: Council) -> bool:
    is_waiting = hall.local.teller.find_possible_sources(council.id) is not None
    return is_waiting or any(hall.local.service.lost_removals.list_withheld(council))


def find_restore_time(hall: Hall) -> int | None:
    """Return when this node's data was restored from a backup, in ms. None if it never was."""
    _, _, restored_at = (hall.service.load_fact(RESTORE_FACT) or b"").partition(b" ")
    return int(restored_at) if restored_at else None


def find_restored_councils(hall: Hall) -> list[Council]:
    """Return the councils that were restored in the last week, or that still wait or withhold texts after one."""
    backup_time = find_backup_time(hall)
    return [council for council in hall.service.councils.values() if backup_time or _is_unsettled(hall, council)]


def list_restored_councils(hall: Hall, request: BrowserRequest) -> list[RestoredCouncil]:
    """List the councils that were restored from a backup.

    Empty unless the request comes from an administrator's browser on this computer.
    """
    if hall.address.secure:
        return []
    councils = find_restored_councils(hall)
    if not councils or not is_administrator(find_request_user(request.scope), hall.local.config.hall_path):
        return []
    backup_time = find_backup_time(hall)
    return [_build_restored_council(hall, request, council, backup_time or 0) for council in councils]


def _build_restored_council(hall: Hall, request: BrowserRequest, council: Council, backup_time: int) -> RestoredCouncil:
    sources = hall.local.teller.find_possible_sources(council.id)
    names = PeopleNames(hall.service, council)
    language = hall.get_language(request)
    delivered = hall.storage.rescue.delivered.get(council.id, set())
    last_title = next(
        (decision.title for decision in list_decisions(hall.service, council, most=5) if decision.title), None
    )
    source_names = {names.node(node) for node in sources or ()}
    delivered_count = sum(not delivered.isdisjoint(member.devices) for member in council.head.members.values())
    removals = hall.local.service.lost_removals
    withheld = {names.person(Membership(one.removal.membership)).name for one in removals.list_withheld(council)}
    return RestoredCouncil(
        format_operation_id(council.id),
        collapse_spaces(council.charter.name),
        backup_time,
        len(council.head.members),
        None if last_title is None else capitalize(last_title),
        sources is not None,
        language.format_list(sorted(source_names, key=str.casefold)),
        delivered_count,
        council.id in hall.storage.rescue.replaced,
        list_parent_gaps(hall.local, council),
        language.format_list(sorted(withheld, key=str.casefold)),
        " ".join(removals.list_epochs(council.id)),
    )


def list_unopenable_ballots(visit: Visit) -> list[UnopenableBallot]:
    """List the secret ballots that started before the backup was made, and that can no longer be opened.

    Their keys were lost with the old disk, since backups do not contain them.
    """
    backup_time = find_backup_time(visit.hall)
    service = visit.service
    if backup_time is None:
        return []
    return [
        UnopenableBallot(find_ballot_title(service, visit.council, ballot), visit.get_page_path(ballot.id))
        for ballot in visit.council.ballot_box.running.values()
        if ballot.secret
        and visit.hall.local.service.teller in ballot.tellers
        and len(ballot.tellers) <= ballot.charter.profile().q
        and signed_at(service, visit.council, ballot.id) <= backup_time
    ]


def list_newer_copies(hall: Hall, request: BrowserRequest) -> list[NewerCopy]:
    """List the councils whose votes are not counted here because a newer copy has appeared on another computer.

    Only an administrator at this computer gets them.
    """
    if hall.address.secure:
        return []
    candidates = [
        (council, _get_fork_times(hall, council))
        for council in hall.service.councils.values()
        if hall.local.teller.has_running_copy(council.id)
    ]
    if not any(forks for _, forks in candidates) or not is_administrator(
        find_request_user(request.scope), hall.local.config.hall_path
    ):
        return []
    copies = list[NewerCopy]()
    for council, forks in candidates:
        if not forks:
            continue
        decisions = list[str]()
        for epoch in list_epochs(hall.service, council):
            if epoch.number >= _get_first_fork_number(hall, council):
                decisions += [
                    capitalize(effect.words) for effect in epoch.effects if effect.kind not in ("lapse", "lead")
                ]
        name = collapse_spaces(council.charter.name)
        copies.append(NewerCopy(format_operation_id(council.id), name, max(forks.values()), decisions))
    return copies


def _get_fork_times(hall: Hall, council: Council) -> dict[str, int]:
    """Return the epochs that only another computer's copy of the log has.

    The result maps the digest of each to the time at which it was signed, in ms.
    """
    times = {
        format_operation_id(id): decode_envelope(raw).operation.time for id, raw in hall.service.list_rivals(council.id)
    }
    return {epoch.digest: times[epoch.operation] for epoch in list_rival_epochs(hall.service, council)}


def _get_first_fork_number(hall: Hall, council: Council) -> int:
    """Return the number of the first epoch (record of decisions) in which another copy of the log differs."""
    return min(epoch.number for epoch in list_rival_epochs(hall.service, council))


@post("/keeper/newer", status_code=200, sync_to_thread=False)
def adopt_newer_copy(hall: HallDependency, request: BrowserRequest, data: JSONBody[CouncilReference]) -> Accepted:
    """Switch a council that was restored from a backup to the newer history that another computer has.

    This computer counts votes again once it has received all of it.
    """
    get_administrator(hall, request)
    council = hall.service.councils.get(parse_operation_id(data.council))
    if council is None:
        raise AccessDenied
    if not list_rival_epochs(hall.service, council):
        raise AccessDenied
    digest = list_rival_epochs(hall.service, council)[0].digest  # the first epoch that differs
    hall.local.service.switch_branch(council.id, bytes.fromhex(digest))
    hall.local.teller.restart_on_branch(council.id)
    return Accepted()


@post("/keeper/alone", status_code=200, sync_to_thread=False)
def confirm_only_copy(hall: HallDependency, request: BrowserRequest, data: JSONBody[CouncilReference]) -> Accepted:
    """Confirm that no other computer has a newer copy of the council's log than the backup that was restored here.

    This computer then counts votes again, unless more is missing than the page showed.
    """
    get_administrator(hall, request)
    council = hall.service.councils.get(parse_operation_id(data.council))
    if council is None:
        raise AccessDenied
    shown = [gap.id for gap in list_parent_gaps(hall.local, council) if gap.code in data.without.split()]
    hall.local.teller.go_on_without(council.id, shown)
    hall.service.signal_change()
    return Accepted()


@post("/keeper/dismiss", status_code=200, sync_to_thread=False)
def dismiss_removals(hall: HallDependency, request: BrowserRequest, data: JSONBody[CouncilReference]) -> Accepted:
    """Let the keys read again that the lost epochs on the page had removed. No copy can withhold them once more."""
    get_administrator(hall, request)
    council = parse_operation_id(data.council)
    if council not in hall.service.councils:
        raise AccessDenied
    hall.local.service.lost_removals.dismiss(council, data.without.split())
    return Accepted()


ROUTES = [dismiss_removals, confirm_only_copy, adopt_newer_copy]
