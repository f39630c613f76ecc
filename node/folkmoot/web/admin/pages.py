"""The administrator's page: the results of the health check `moot doctor`, and downloading or restoring a backup.

The page can only do what the node itself may do. It runs `moot` as the node's user, names no files, and accepts no
commands from the browser. Every request must come from this web server's own page (`server/request_guard.py`), and from
a local user whom the kernel's connection table shows to be an administrator (`auth/local_users.py`).
"""

import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import AsyncGenerator
from pathlib import Path
from typing import Annotated, Any, Final

import msgspec
import trio
from litestar import Response, get, post
from litestar.params import FromPath, JSONBody
from litestar.response import Redirect, Stream

from folkmoot.api.streaming import build_stream
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.councils.waiting_bundles import has_waiting_records
from folkmoot.engine.federation.teller_offers import get_stays_on, list_counted_communes, set_stays_on
from folkmoot.engine.home.backup_reminder import find_last_copy_time, record_copy
from folkmoot.engine.home.replace_home import confirm_incoming_home, prepare_incoming_home, serves_other_groups
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import Language
from folkmoot.support.build import COMMIT, format_build, get_version
from folkmoot.support.home_network import can_identify_router
from folkmoot.support.own_files import has_program_changed
from folkmoot.support.peer_addresses import find_local_ip
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reach import SIMILAR_NETWORKS, describe_reach, has_failed_check
from folkmoot.views.messages.ways import describe_failed_ways, describe_single_points
from folkmoot.views.queries.peers import build_reach
from folkmoot.views.queries.ways import survey_ways
from folkmoot.views.schemas import Accepted
from folkmoot.views.schemas.maintenance import Finding
from folkmoot.views.schemas.nodes import PortAsked, ReachAnswer, StaysOnAsked
from folkmoot.views.schemas.ways import WaysAsked
from folkmoot.web.admin.doctor_messages import DoctorMessage, build_doctor_messages
from folkmoot.web.admin.restored_backup import list_newer_copies
from folkmoot.web.admin.restored_backup import list_restored_councils as back_here
from folkmoot.web.admin.setup_access import get_administrator
from folkmoot.web.admin.start_over import can_start_over
from folkmoot.web.auth.local_users import find_request_user, is_administrator, save_administrator
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.rendering import render_public_page
from folkmoot.web.stays_on import StaysOnQuestion
from folkmoot.web.visits import AccessDenied, Hall, HallDependency

_DAMAGED_NAME: Final = "folkmoot-damaged.backup"
_CHUNK_BYTES: Final = 1 << 18
_MAX_PASSPHRASE_BYTES: Final = 1 << 14  # More than a terminal accepts.
_MAX_NEW_PASSPHRASE: Final = 200  # In characters. A terminal has to accept it for the restore.
_RESTORE_RULES: Final = {"backup-empty", "backup-memory", "backup-passphrase", "backup-version", "restore-room"}
"""Rules of errors that the page explains if a file cannot be restored.

For all others, it says that the file is not a complete backup.
"""
_MAX_CONFIRMATION_AGE_MS: Final = 600_000  # An older confirmation says nothing about the current time.
_TEMPORARY_FOLDER: Final = Path("/var/tmp")  # Files are created there with access for their owner only.
"""The folder in which large files are stored for a short time.

It is on disk, since memory is scarce, and outside the node's data folder, which these files contain.
"""


class NodeReport(msgspec.Struct, frozen=True):
    """The health report on the administrator's page.

    phones: the address at which phones open the council's pages, empty if there is none.
    indoors: this computer's IP address in the local network, to which a router can direct phones so that they need no
        internet, or empty.
    copied: the day of the last backup, or empty.
    shown: the time of the system clock, in ms since 1970.
    reach: sentences on whether other computers can connect, or empty.
    port: what the administrator can do with the router's port: `open`, `close`, or nothing.
    ways: for each council with other computers, sentences on what would stop it.
    """

    lines: list[DoctorMessage]
    councils: list[str]
    version: str
    phones: str
    indoors: str
    copied: str
    shown: int
    reach: str
    port: str
    ways: list[str]


class GatewayInvitationText(msgspec.Struct, frozen=True):
    """An invitation to use a gateway, a public server that forwards phones' connections to this computer.

    text: the invitation as the gateway's administrator sent it.
    """

    text: str


class ConfirmedClock(msgspec.Struct, frozen=True):
    """The administrator's confirmation that this computer's clock is right, so that it can count votes again.

    shown: the time that the page showed (`NodeReport.shown`), in ms since 1970.
    """

    shown: int


class BackupAsked(msgspec.Struct, frozen=True):
    """A request for a backup, which is encrypted with `passphrase` unless that is empty."""

    passphrase: Annotated[str, msgspec.Meta(max_length=_MAX_NEW_PASSPHRASE, pattern=r"\A[^\r\n]*\Z")] = ""


class CreatedBackup(msgspec.Struct, frozen=True):
    """The address of a new backup, which can be downloaded once, and whether it has only what is left.

    waiting: whether it lacks records that wait for lost ones.
    """

    address: str
    damaged: bool = False
    waiting: bool = False


def _get_first_user(hall: Hall, request: BrowserRequest) -> int:
    """Return the Unix user id of the local user who sends a request, while this node has no council yet.

    Raises `AccessDenied` if there is a council, if other groups use this node, or if the user may not set it up.
    """
    if hall.service.councils or serves_other_groups(hall.local.config):
        raise AccessDenied
    return get_administrator(hall, request)


async def _run_python(*args: str, home: Path, stdin: bytes = b"") -> "subprocess.CompletedProcess[bytes]":
    """Run Python with these arguments, as the node's own user and with `home` as the data folder."""
    overrides = {"MOOT_HOME": str(home), "PYTHONPATH": os.pathsep.join(filter(None, sys.path))}
    command = [sys.executable, "-P", *args]
    return await trio.run_process(
        command, stdin=stdin, env={**os.environ, **overrides}, capture_stdout=True, capture_stderr=True, check=False
    )


def _refuse_if_updated() -> None:
    """Raise `Refused` if an update may be why `_run_python` has failed: it runs the program that is on the disk."""
    if has_program_changed():
        raise Refused("updated", "Folkmoot was updated, but the old version is still running. Restart the node.")


async def _run_moot(hall: Hall, *args: str, stdin: bytes = b"") -> "subprocess.CompletedProcess[bytes]":
    return await _run_python("-m", "folkmoot", *args, home=hall.local.config.home, stdin=stdin)


@get("/keeper", sync_to_thread=False)
def show_admin_page(hall: HallDependency, request: BrowserRequest) -> Response[str] | Redirect:
    """Show the administrator's page without its data, which the page's script requests afterwards.

    Redirects to the home page if there is no council here.
    """
    if not hall.service.councils:
        return Redirect("/")
    is_admin = is_administrator(find_request_user(request.scope), hall.local.config.hall_path)
    question = StaysOnQuestion(get_stays_on(hall.service), is_owner=is_admin, is_hosted=False)
    is_asked = question.answer is not None or bool(list_counted_communes(hall.service))
    return render_public_page(
        hall,
        request,
        "admin.html",
        200 if is_admin else 403,
        keeps=is_admin,
        owner_question=question if is_asked else None,
        anew=can_start_over(hall, request),
        returned=back_here(hall, request),
        newer=list_newer_copies(hall, request),
    )


@get("/keeper/back", sync_to_thread=False)
def show_restore_page(hall: HallDependency, request: BrowserRequest) -> Response[str]:
    """Show the page on which a backup can be restored."""
    _get_first_user(hall, request)
    return render_public_page(hall, request, "restore_backup.html")


@post("/keeper/look", status_code=200)
async def check_node(hall: HallDependency, request: BrowserRequest) -> NodeReport:
    """Run the checks of `moot doctor` on this computer, and return what they find."""
    get_administrator(hall, request)
    process = await _run_moot(hall, "doctor", "--json")
    if not process.stdout:
        _refuse_if_updated()
    findings = msgspec.json.decode(process.stdout, type=dict[str, Any])["findings"]
    language = hall.get_language(request)
    now = hall.local.clock()
    councils = [collapse_spaces(council.charter.name) for council in hall.service.councils.values()]
    reach = build_reach(hall.local)
    doubted_time = now if hall.local.list_doubted_councils() else None
    has_newer_copy = bool(list_newer_copies(hall, request))
    lines = build_doctor_messages(
        msgspec.convert(findings, list[Finding]), language, doubted_time, has_newer_copy=has_newer_copy
    )
    origin = hall.public_address.origin if hall.public_address.secure else ""
    is_indoors = hall.public_address.secure and hall.sign_in_links.indoors
    local_ip = find_local_ip(hall.local.network.list_own_addresses()) if is_indoors else ""
    return NodeReport(
        lines,
        councils,
        format_build(get_version(), COMMIT),
        origin,
        local_ip,
        _format_backup_date(hall, language),
        now,
        "" if reach is None else _describe_reach(reach, language),
        "" if reach is None else _choose_port_button(reach),
        await _describe_ways(hall, language),
    )


async def _describe_ways(hall: Hall, language: Language) -> list[str]:
    texts = []
    for council in [one for one in hall.service.councils.values() if hall.service.node in one.head.entitled()]:
        names = PeopleNames(VisitorView(hall.local.service, language), council)
        answer = await survey_ways(hall.local, council, names, WaysAsked())
        if answer.state != "local":
            texts.append(f"{describe_single_points(answer, language)} {describe_failed_ways(answer, language)}".strip())
    return texts


def _describe_reach(reach: ReachAnswer, language: Language) -> str:
    text = describe_reach(reach, "" if reach.checked is None else language.hour(reach.checked), language)
    has_failed = has_failed_check(reach) or reach.router in ("refused", "nested")
    if has_failed and reach.state != "reachable" and reach.way != "gate":
        text += " " + language.gettext(
            "A web address for phones also lets other computers connect. See “Phones” above."
        )
    if _choose_port_button(reach) == "open" and not can_identify_router():
        text += " " + language.gettext(SIMILAR_NETWORKS)
    return text


def _choose_port_button(reach: ReachAnswer) -> str:
    if reach.router in ("unasked", "closed", "closing", "away"):
        return "open"
    return "" if reach.router == "unavailable" else "close"


@post("/keeper/port", status_code=200)
async def set_port(hall: HallDependency, request: BrowserRequest, data: JSONBody[PortAsked]) -> Accepted:
    """Allow or forbid asking the router to open a port for other computers."""
    get_administrator(hall, request)
    if hall.local.reach is None:
        raise AccessDenied
    await hall.local.reach.answer_port_question(open_port=data.open)
    return Accepted()


@post("/keeper/stays-on", status_code=200, sync_to_thread=False)
def answer_stays_on(hall: HallDependency, request: BrowserRequest, data: JSONBody[StaysOnAsked]) -> Accepted:
    """Offer this computer as a teller of federations, or take that back."""
    get_administrator(hall, request)
    set_stays_on(hall.local.service, data.stays_on)
    return Accepted()


@post("/keeper/clock", status_code=200, sync_to_thread=False)
def confirm_clock(hall: HallDependency, request: BrowserRequest, data: JSONBody[ConfirmedClock]) -> Accepted:
    """Confirm that the clock is right, so that this computer counts votes again.

    An answer that arrives too late has no effect, and the page asks again.
    """
    get_administrator(hall, request)
    if abs(hall.local.clock() - data.shown) < _MAX_CONFIRMATION_AGE_MS:
        for council in hall.local.list_doubted_councils():
            hall.local.teller.resume_signing(council)
    return Accepted()


@post("/keeper/gate", status_code=200)
async def use_gateway(hall: HallDependency, request: BrowserRequest, data: JSONBody[GatewayInvitationText]) -> Accepted:
    """Accept an invitation to a gateway, a public server that forwards phones' connections to this computer.

    Also get a certificate for the host name that the gateway lends to this computer. This can take two minutes.
    """
    get_administrator(hall, request)
    if hall.local.gate_client is None:
        raise AccessDenied
    await hall.local.gate_client.use(data.text)
    return Accepted()


def _format_backup_date(hall: Hall, language: Language) -> str:
    copied_at = find_last_copy_time(hall.local.config)
    return "" if copied_at is None else language.date(copied_at, hall.local.clock())


@post("/keeper/backup", status_code=200)
async def create_backup(hall: HallDependency, request: BrowserRequest) -> CreatedBackup:
    """Back up this node with `moot backup` to a temporary file, and return the address for downloading it.

    If records are damaged or the node's keys are lost, the file has what is left, under another name.
    """
    get_administrator(hall, request)
    passphrase = await _read_new_passphrase(request)
    _delete_backup(hall)
    folder = Path(tempfile.mkdtemp(prefix="folkmoot-", dir=_TEMPORARY_FOLDER))
    try:
        file = await _write_backup(hall, folder, passphrase)
    except BaseException:  # also when cancelled, so that no file with the keys stays behind
        shutil.rmtree(folder, ignore_errors=True)
        raise
    _delete_backup(hall)  # Another request may have finished meanwhile.
    hall.storage.backup_file = file
    waiting = has_waiting_records(hall.local.config.home)
    return CreatedBackup(f"/keeper/backup/{folder.name}", damaged=file.name == _DAMAGED_NAME, waiting=waiting)


async def _read_new_passphrase(request: BrowserRequest) -> str:
    """Return the passphrase in a request's `BackupAsked`, or "". Only an administrator's body is worth reading."""
    try:
        return msgspec.json.decode(await request.body() or b"{}", type=BackupAsked).passphrase
    except msgspec.MsgspecError as error:
        raise Refused("request", "The passphrase has to be one line, and not too long.") from error


async def _write_backup(hall: Hall, folder: Path, passphrase: str) -> Path:
    """Let `moot backup` write a file into `folder`, and return its path. Raise `Refused` if it wrote none."""
    file = folder / "folkmoot.backup"
    options = ["--encrypt", "--passphrase-fd", "0"] if passphrase else []
    process = await _run_moot(hall, "--json-errors", "backup", *options, str(file), stdin=passphrase.encode())
    if process.returncode == 0:
        return file
    rule = _read_rule(process.stderr)
    if rule == "backup-flawed":
        return file.rename(folder / _DAMAGED_NAME)  # Under the usual name, it would replace a good one on a USB stick.
    if rule == "backup-memory":
        raise Refused("backup-memory", "There is too little free memory for an encrypted backup.")
    _refuse_if_updated()
    raise Refused("backup", "No backup could be made.")


def _read_rule(stderr: bytes) -> str | None:
    """Return the rule of the error with which `moot --json-errors` has ended, or None if it has crashed."""
    last_line = stderr.rstrip().rpartition(b"\n")[2]
    try:
        return msgspec.json.decode(last_line, type=dict[str, str]).get("rule")
    except msgspec.DecodeError:
        return None


@get("/keeper/backup/{name:str}", sync_to_thread=False)
def download_backup(hall: HallDependency, request: BrowserRequest, name: FromPath[str]) -> Stream:
    """Send the node's backup, which `create_backup` made, to the administrator's browser. This works only once.

    name: the last part of the address that `create_backup` returned.
    """
    get_administrator(hall, request)
    file = hall.storage.backup_file
    if file is None or file.parent.name != name:
        raise AccessDenied
    hall.storage.backup_file = None
    headers = {"content-disposition": f'attachment; filename="{file.name}"', "content-length": str(file.stat().st_size)}
    return build_stream(_stream_backup(hall, file), media_type="application/octet-stream", headers=headers)


async def _stream_backup(hall: Hall, file: Path) -> AsyncGenerator[bytes, None]:
    try:
        async with await trio.open_file(file, "rb") as reader:
            chunk = await reader.read(_CHUNK_BYTES)
            while chunk:
                next_chunk = await reader.read(_CHUNK_BYTES)
                if not next_chunk and file.name != _DAMAGED_NAME:
                    record_copy(hall.local.config, hall.local.clock())
                yield chunk
                chunk = next_chunk
    finally:
        shutil.rmtree(file.parent, ignore_errors=True)


def _delete_backup(hall: Hall) -> None:
    """Delete the temporary backup file that is waiting for the administrator to download it, if there is one."""
    if hall.storage.backup_file is not None:
        shutil.rmtree(hall.storage.backup_file.parent, ignore_errors=True)
        hall.storage.backup_file = None


async def _save_upload(request: BrowserRequest, file: Path) -> bytes:
    """Write an uploaded backup to `file`, and return the passphrase that precedes it. Empty if there is none."""
    passphrase = b""
    is_in_passphrase = "encrypted" in request.query_params
    async with await trio.open_file(file, "wb") as out:
        async for chunk in request.stream():
            if is_in_passphrase:
                part, line_end, chunk = chunk.partition(b"\n")
                passphrase = (passphrase + part)[:_MAX_PASSPHRASE_BYTES]
                is_in_passphrase = not line_end
            await out.write(chunk)
    return passphrase


@post("/keeper/restore", status_code=200, request_max_body_size=None)
async def restore_backup(hall: HallDependency, request: BrowserRequest) -> Response[Any]:
    """Restore a backup on a computer without a council. The node then restarts with it at once.

    With the query `?encrypted=1`, the body's first line is the passphrase, which is never written to disk.
    """
    user = _get_first_user(hall, request)
    config = hall.local.config
    new_home = prepare_incoming_home(config)
    file = new_home / "brought.backup"
    try:
        passphrase = await _save_upload(request, file)
        process = await _run_python(
            "-m",
            "folkmoot.runtime.maintenance.unpack_backup",
            str(new_home),
            str(file),
            home=new_home,
            stdin=passphrase,
        )
    except OSError as error:
        shutil.rmtree(new_home, ignore_errors=True)
        raise Refused("restore-room", f"The backup could not be written ({error.strerror}).") from error
    file.unlink()
    result = msgspec.json.decode(process.stdout, type=dict[str, Any]) if process.returncode == 0 else {}
    if "made" not in result:
        shutil.rmtree(new_home, ignore_errors=True)
        if not result:
            _refuse_if_updated()
        rule = str(result.get("rule"))
        raise Refused(
            rule if rule in _RESTORE_RULES else "backup-damaged", "This is not a backup that can be restored."
        )
    async with hall.storage.first_council_lock:
        if hall.service.councils:  # One can be founded during a long upload.
            shutil.rmtree(new_home, ignore_errors=True)
            raise AccessDenied
        save_administrator(new_home / "hall", user)
        confirm_incoming_home(config)
        hall.storage.is_restoring = True
        hall.local.restart()
    return Response(Accepted())


ROUTES = [
    answer_stays_on,
    show_restore_page,
    create_backup,
    confirm_clock,
    download_backup,
    use_gateway,
    set_port,
    check_node,
    show_admin_page,
    restore_backup,
]
