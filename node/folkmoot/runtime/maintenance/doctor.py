"""Find problems of a node and its data folder, and say how to fix them.

Nothing here changes anything. Each check yields findings. If the node is not running, the checks that need it are left
out, and a finding says so.
"""

import contextlib
import errno
import os
import shutil
import socket
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, Final

from msgspec import UNSET

import folkmoot_protocol
from folkmoot.api.token_auth import read_token
from folkmoot.client import HOST, Client, process_of
from folkmoot.client.connection import find_start_progress
from folkmoot.engine.councils.waiting_bundles import BUNDLE_PATTERN
from folkmoot.engine.home import config as configs
from folkmoot.engine.home.backup_reminder import RECENT_BACKUP_MS, find_last_backup_time, is_last_backup_flawed
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import FIRST_KEY_ADVICE, Keystore
from folkmoot.engine.home.start_record import check_database_present, check_node_keys
from folkmoot.engine.storage.database import is_blank
from folkmoot.engine.storage.salvage import SalvageReader
from folkmoot.engine.tellers.clock import is_clock_synchronised
from folkmoot.errors import Refused
from folkmoot.runtime.maintenance.address_doctor import examine_node_key
from folkmoot.runtime.maintenance.council_doctor import examine_council, examine_join_requests
from folkmoot.runtime.maintenance.doctor_findings import (
    build_note_finding,
    build_ok_finding,
    build_problem_finding,
    name_council_in,
)
from folkmoot.runtime.maintenance.gate_doctor import examine_gate, examine_gate_connection
from folkmoot.runtime.maintenance.hall_doctor import examine_hall_address
from folkmoot.runtime.maintenance.old_units import examine_units
from folkmoot.runtime.maintenance.plugin_doctor import examine_plugins
from folkmoot.runtime.maintenance.repair import DAMAGED_FILES
from folkmoot.runtime.maintenance.systemd import find_shared_unit, format_start_command
from folkmoot.support import private_files
from folkmoot.support.build import COMMIT, format_build, get_version
from folkmoot.support.isolated_tasks import PART_DESCRIPTIONS
from folkmoot.support.peer_addresses import find_local_ip, is_local_only, parse_address
from folkmoot.support.system import may_lose_local_network, read_mode, read_wall_clock, reserve_address
from folkmoot.support.system.shell import SET_CLOCK, quote_argument
from folkmoot.views.messages.reach import advise_on_reach, describe_reach, format_check_time
from folkmoot.views.schemas import CouncilLine, NodeAnswer, PeerAnswer
from folkmoot.views.schemas.gate import GateAnswer, LookAnswer
from folkmoot.views.schemas.hall import HallAnswer
from folkmoot.views.schemas.maintenance import Finding
from folkmoot.views.schemas.nodes import ReachAnswer
from folkmoot.views.schemas.people import MemberAnswer

_MIN_FREE_BYTES: Final = 100_000_000  # With less free space, the node will soon stop.
_LOW_FREE_BYTES: Final = 1_000_000_000
_SQLITE_FREE_BYTES: Final = 1 << 16
"""The free disk space, in bytes, that SQLite needs in order to read a database."""
_EARLIEST_TIME: Final = 1_767_225_600_000  # A clock that shows a time before 2026 is wrong.


def examine_home(home: Path | None = None) -> Iterator[Finding]:
    """Run all checks of a node and its data folder, and yield their findings.

    home: the data folder. None means the one that `load_config` finds.
    """
    try:
        config = configs.load_config(home)
    except Refused as refused:
        yield build_problem_finding("settings", refused.message)
        return
    yield build_ok_finding("settings", f"Folkmoot keeps its data in {config.home}.")
    yield from examine_units()
    if not config.home.exists():
        yield build_note_finding("home", "That folder is still empty.", "To start: moot key new NAME")
        return
    yield from _examine_folder(config)
    yield from _examine_keys(config)
    yield from _examine_disk(config)
    yield from _examine_clock()
    client = _connect_to_node(config)
    yield from _examine_database(config)
    if is_last_backup_flawed(config):
        yield build_problem_finding(
            "backup",
            "The last backup is not complete: records were damaged, or this computer's keys were lost.",
            "Keep your older backups. Once that is repaired, make a new one: moot backup FILE",
        )
    yield from examine_hall_address(config)
    if client is None:
        yield from _examine_stopped_node(config)
        return
    try:
        yield from _examine_running_node(config, client)
    except Refused as refused:
        yield build_problem_finding("node", refused.message, None)


def _examine_folder(config: Config) -> Iterator[Finding]:
    mode = read_mode(config.home)
    if mode & 0o066:  # The execute bits are allowed, because hosted councils have to traverse the folder.
        yield build_note_finding(
            "home",
            f"Other users of this computer can open {config.home}, but cannot read the secrets in it.",
            f"chmod 700 {quote_argument(str(config.home))}",
        )
    try:
        probe = config.home / ".doctor"
        probe.touch()
        probe.unlink()
    except OSError as error:
        yield build_problem_finding("home", config.make_write_refusal(error).message)
    else:
        yield build_ok_finding("home", "Files can be saved in that folder.")


def _examine_keys(config: Config) -> Iterator[Finding]:
    keystore = Keystore(config.keys_dir)
    try:
        names = keystore.names()
    except Refused as refused:
        yield build_problem_finding("keys", refused.message)
        return
    for problem in keystore.list_problems():
        yield build_problem_finding("keys", problem.message)
    if (refusal := check_node_keys(config)) is not None:
        yield build_problem_finding("keys", refusal.message)
    for path in (config.node_key_path, config.token_path):
        try:
            private_files.read(path)
        except FileNotFoundError:
            continue  # The node creates the file when it starts.
        except (Refused, OSError) as error:
            yield build_problem_finding("keys", str(error))
    try:
        read_token(config.metrics_token_path)
    except FileNotFoundError:
        pass  # The node creates the file when it starts.
    except (Refused, OSError) as error:
        yield build_problem_finding(
            "keys", f"The node starts without a token for Prometheus. Restart it once this is repaired. {error}"
        )
    unit = find_shared_unit()
    if not names and unit is not None and unit.home == config.home:
        yield build_ok_finding("keys", "No one has a key here. A hall's computer does not need one.")
    elif not names:
        yield build_note_finding(
            "keys",
            "No one has a key here. You need one to sign something in the terminal, but not to run a hall.",
            FIRST_KEY_ADVICE,
        )
    else:
        yield build_ok_finding(
            "keys",
            f"Keys of {', '.join(names)}. Each is protected by its passphrase, and can be restored from its 24 recovery words.",
        )


def _examine_disk(config: Config) -> Iterator[Finding]:
    free_bytes = shutil.disk_usage(config.home).free
    message = f"{free_bytes / 1e9:.1f} GB are free on the disk."
    if free_bytes < _MIN_FREE_BYTES:
        yield build_problem_finding(
            "disk",
            f"Only {free_bytes / 1e6:.0f} MB are free on the disk. The node stops when it is full.",
            "Free some space.",
        )
    elif free_bytes < _LOW_FREE_BYTES:
        yield build_note_finding("disk", message, "Free some space soon.")
    else:
        yield build_ok_finding("disk", message)


def _examine_clock() -> Iterator[Finding]:
    now = read_wall_clock()
    time_text = datetime.fromtimestamp(now / 1000, UTC).astimezone().strftime("%Y-%m-%d %H:%M %Z")
    if now < _EARLIEST_TIME:
        yield build_problem_finding("clock", f"This computer's clock shows {time_text}.", f"To correct it: {SET_CLOCK}")
    elif is_clock_synchronised() is False:
        yield build_note_finding(
            "clock",
            f"This computer's clock shows {time_text}, and is not set automatically. The counting computer's clock decides which votes are in time.",
            "To set the clock automatically, as root: timedatectl set-ntp true. Without an internet connection, check the clock from time to time.",
        )
    else:
        yield build_ok_finding("clock", f"This computer's clock shows {time_text}.")


def _examine_database(config: Config) -> Iterator[Finding]:
    path = config.database_path
    if (refusal := check_database_present(config)) is not None:
        yield build_problem_finding("database", refusal.message)
    if is_blank(path) or not os.access(config.home, os.W_OK):
        return
    if process_of(config) is None and shutil.disk_usage(config.home).free < _SQLITE_FREE_BYTES:
        yield build_note_finding("database", "The database can only be checked once there is space on the disk.")
        return
    try:
        with contextlib.closing(SalvageReader(path, running=True)) as reader:
            damage = reader.damage
    except Refused as refused:
        yield build_problem_finding("database", refused.message)
        return
    size = sum(file.stat().st_size for file in config.home.glob(f"{path.name}*"))
    if damage:
        yield build_problem_finding(
            "database", f"{path} is damaged: {damage[0]}.", "Type 'moot node stop', then: moot repair"
        )
    else:
        yield build_ok_finding("database", f"The database is intact ({size / 1e6:.1f} MB).")
    for leftover in sorted(config.home.glob(DAMAGED_FILES)):
        yield build_note_finding(
            "database",
            f"{leftover} is a damaged database, which 'moot repair' has replaced.",
            "Delete it once everything works.",
        )
    for leftover in sorted(config.home.glob(BUNDLE_PATTERN)):
        yield build_note_finding(
            "database",
            f"{leftover} contains entries that are waiting for earlier ones. These were lost with a damaged database, or have not been imported yet.",
            f"Leave the node on, so that it can get them from other members' computers. If no one has them, enter what is in the file again, and then delete it: moot bundle show {quote_argument(str(leftover))}",
        )


def _connect_to_node(config: Config) -> Client | None:
    try:
        client = Client(config)
        client.get("/v1/node", dict[str, Any])
    except Refused:
        return None
    return client


def _examine_stopped_node(config: Config) -> Iterator[Finding]:
    if (progress := find_start_progress(config)) is not None:
        yield build_problem_finding(
            "node", f"Folkmoot is {progress.describe()}.", "Wait until it is ready, and then type: moot doctor"
        )
        return
    if process_of(config) is not None:
        yield build_problem_finding(
            "node",
            "Folkmoot is running, but does not respond.",
            f"If it has only just started, wait for a while. If it still does not respond: {format_start_command(config.home, anew=True)}",
        )
        return
    if config.lock_path.is_file() and config.lock_path.stat().st_size:
        yield build_problem_finding(
            "node",
            f"Folkmoot is not running, and did not stop normally. It may have been killed, or the computer may have run out of memory or lost power. See also {config.log_path}.",
            format_start_command(config.home),
        )
    else:
        yield build_problem_finding("node", "Folkmoot is not running.", format_start_command(config.home))
    for purpose, host, port in _list_ports(config):
        error_number = _probe_port(host, port)
        if error_number == errno.EADDRINUSE:
            yield build_problem_finding(
                "ports",
                f"Port {port}, for {purpose}, is used by another program.",
                "Stop that program, or choose another port in settings.toml.",
            )
        elif error_number == errno.EADDRNOTAVAIL:
            yield build_problem_finding(
                "ports",
                f"This computer does not have the address {host}, at which {purpose} should reach this node.",
                "In settings.toml, replace it with 0.0.0.0 under 'listen'. That stands for any address that this computer has.",
            )


def _list_ports(config: Config) -> Iterator[tuple[str, str, int]]:
    """Yield the ports that the settings name, as (their purpose, address, port)."""
    settings = config.settings
    if isinstance(settings.api_port, int) and settings.api_port:
        yield "the local API", HOST, settings.api_port
    for text in settings.listen if isinstance(settings.listen, tuple) else ():
        address = parse_address(text)
        yield "peers", address.host, address.port


def _probe_port(host: str, port: int) -> int | None:
    """Try to bind a port. Return the errno if that fails, otherwise None."""
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    with socket.socket(family, socket.SOCK_STREAM) as probe:
        reserve_address(probe)
        if family == socket.AF_INET6:
            probe.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
        try:
            probe.bind((host, port))
        except OSError as error:
            return error.errno
    return None


def _examine_running_node(config: Config, client: Client) -> Iterator[Finding]:
    answer = client.get("/v1/node", NodeAnswer)
    running = format_build(answer.version, answer.commit)
    installed = format_build(get_version(), COMMIT)
    if running != installed:
        yield build_problem_finding(
            "version",
            f"The running node is version {running}, but this command is version {installed}.",
            format_start_command(config.home, anew=True),
        )
    else:
        yield build_ok_finding("node", f"Folkmoot is running, version {running}.")
        if config.settings_path.exists() and config.settings_path.stat().st_mtime * 1000 > answer.started:
            yield build_note_finding(
                "settings",
                f"{config.settings_path} has changed since this node started, so the node still uses the old settings.",
                format_start_command(config.home, anew=True),
            )
        if _get_program_time() > answer.started:
            yield build_note_finding(
                "version",
                "Folkmoot has been updated since this node started, so the old version is still running.",
                format_start_command(config.home, anew=True),
            )
    yield from _examine_pages(client)
    gates = client.get("/v1/hall/gate", list[LookAnswer])
    for status in gates:
        yield from examine_gate_connection(status, find_local_ip(answer.addresses))
    yield from examine_gate(client.get("/v1/gate", GateAnswer))
    yield from _examine_faults(config, answer)
    yield from examine_plugins(config, answer)
    if answer.clock is not None:
        yield build_problem_finding("clock", f"{answer.clock[0].upper()}{answer.clock[1:]}.", SET_CLOCK)
    if (process := process_of(config)) is not None and may_lose_local_network(process):
        yield build_note_finding(
            "node",
            "The node runs in the background. Once its terminal is closed, macOS 15 and later may keep it from reaching your router and the computers in your own network.",
            "If that happens, type 'moot node stop', then 'moot node run' in the app Terminal, and leave that window open.",
        )
    if answer.reach is not None:
        yield _examine_reach(answer.reach, is_announced=bool(config.settings.announce))
    port = parse_address(answer.addresses[-1]).port if answer.addresses else 0
    if config.settings.announce and config.settings.listen is UNSET and port not in (0, configs.PORT):
        yield build_note_finding(
            "ports",
            f"Peers reach this node on port {port}, because another program was using {configs.PORT} when it started. If a router forwards a port, it has to be {port}.",
            f'Or stop the other program, write listen = ["/ip4/0.0.0.0/tcp/{configs.PORT}"] in settings.toml, and restart the node: {format_start_command(config.home, anew=True)}',
        )
    councils = client.get("/v1/councils", list[CouncilLine])
    yield from _examine_peers(client, councils, answer.peer, {peer for status in gates for peer in status.peers})
    yield from examine_node_key(answer)
    if councils:
        yield _examine_backup(config)
    for line in councils:
        for finding in examine_council(client, line):
            yield name_council_in(finding, line.council) if len(councils) > 1 else finding
    yield from examine_join_requests(client)


def _examine_backup(config: Config) -> Finding:
    made_at = find_last_backup_time(config)
    advice = "Make one, and keep it elsewhere: moot backup FILE"
    if made_at is None:
        return build_note_finding("backup", "No backup of this computer is recorded.", advice)
    message = f"The last backup is from {datetime.fromtimestamp(made_at / 1000, UTC).astimezone():%Y-%m-%d}."
    if read_wall_clock() - made_at < RECENT_BACKUP_MS:
        return build_ok_finding("backup", message)
    return build_note_finding("backup", message, advice)


def _examine_reach(reach: ReachAnswer, *, is_announced: bool) -> Finding:
    """Return the finding on whether other computers can connect. It is a problem only if someone tried to set that up.

    is_announced: whether the settings name a public address.
    """
    message = describe_reach(reach, format_check_time(reach))
    advice = advise_on_reach(reach)
    if reach.state == "reachable":
        return build_ok_finding("addresses", message)
    has_failed = (reach.state == "blocked" and reach.witnesses > 1 and (is_announced or reach.way == "router")) or (
        reach.state == "local" and reach.router in ("refused", "nested")
    )
    return (build_problem_finding if has_failed else build_note_finding)("addresses", message, advice)


def _examine_pages(client: Client) -> Iterator[Finding]:
    """Yield findings about the members' web server: its port is taken, or it cannot send mail or post to a chat."""
    try:
        hall = client.get("/v1/hall", HallAnswer)
    except Refused as refused:
        if refused.rule == "hall-taken":
            yield build_problem_finding("hall", refused.message)
        return
    if hall.mail:
        yield build_problem_finding(
            "mail",
            f"The mail server does not accept emails, so members are not notified of votes: {hall.mail.rstrip('.')}.",
            "Check mail_server and mail_from in settings.toml, and restart the node. Gmail only accepts an app password. Outlook.com accepts no password from programs, and Microsoft 365 only if its administrator allows it.",
        )
    for chat in hall.chats:
        yield build_note_finding(
            "chat",
            f"The hall cannot post to a council's chat. {chat.rstrip('.')}.",
            "Ask a member to connect the chat again: Us, More, Post to our chat. If the chat is in your own network, list it in chat_servers in settings.toml.",
        )


def _examine_faults(config: Config, answer: NodeAnswer) -> Iterator[Finding]:
    """Yield a finding for each subsystem in which the running node has logged errors that it survived."""
    for fault in (fault for fault in answer.faults if fault.part != "plugins"):
        activity = PART_DESCRIPTIONS.get(fault.part, "worked")
        frequency = "once" if fault.count == 1 else f"{fault.count} times"
        yield build_note_finding(
            "faults",
            f"An error occurred {frequency} while Folkmoot {activity}. That step was skipped, and the node continues. The latest error: {fault.latest}.",
            f"Install the latest version. If the error occurs again, report it, with the lines about it in {config.log_path}.",
        )


def _get_program_time() -> float:
    """Return when the program was last changed on this computer, in ms since 1970."""
    packages = Path(__file__).parents[2], Path(folkmoot_protocol.__path__[0])
    files: list[str] = []
    for package in packages:
        for folder, inner, names in os.walk(package):  # `Path.rglob` would double the time of `moot doctor`.
            inner[:] = [name for name in inner if name != "__pycache__"]
            files += (os.path.join(folder, name) for name in names if name.endswith(".py"))
    # Use the ctime, since some ways of copying a file keep the mtime of the original.
    return max(map(os.path.getctime, files)) * 1000


def _has_member_nodes(client: Client, line: CouncilLine, own_key: str) -> bool:
    """Return whether any member of a council has a node other than this one.

    own_key: this node's key, as text.
    """
    roll = client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer])
    return any(node != own_key for member in roll for node in member.nodes)


def _examine_peers(client: Client, councils: list[CouncilLine], own_key: str, gates: set[str]) -> Iterator[Finding]:
    """Yield findings on other nodes with the councils' data: how many are connected or blocked, and connection errors.

    gates: the keys of gateway servers, which are left out because they do not have the data.
    """
    peers = [peer for peer in client.get("/v1/peers", list[PeerAnswer]) if peer.needed and peer.peer not in gates]
    connected = [peer for peer in peers if peer.connected]
    for peer in connected:
        if peer.trouble:
            yield build_problem_finding("peers", peer.trouble)
    blocked = [peer for peer in peers if peer.kept_away]
    if blocked:
        yield build_note_finding(
            "peers",
            f"{len(blocked)} of the known computers are blocked.",
            "To list them: moot node peers. To unblock one: moot node peers near PEER",
        )
    if connected:
        yield build_ok_finding("peers", f"{len(connected)} of {len(peers)} known computers are connected.")
    elif any(peer.untried for peer in peers):
        yield build_ok_finding("peers", "No computer is connected, but some answered when they were last tried.")
    elif allowed := [peer for peer in peers if not peer.kept_away]:
        # An error at another home's private address is not the cause. `examine_ways` names the public ones that failed.
        is_local = is_local_only(address for peer in allowed for address in peer.addresses)
        troubles = (peer.trouble for peer in allowed if is_local or not (peer.name or is_local_only(peer.addresses)))
        trouble = next((text.rstrip(".") for text in troubles if text), None)
        yield build_problem_finding(
            "peers",
            f"None of the {len(allowed)} known computers can be reached{f': {trouble}' if trouble else ''}.",
            _advise_on_unreachable(allowed),
        )
    elif not peers and any(_has_member_nodes(client, line, own_key) for line in councils):
        yield build_problem_finding(
            "peers",
            "No other member's computer is known.",
            "Ask a member for an invitation. Or ask for the address that 'moot node status' prints there, and type here: moot node peers add ADDRESS",
        )


def _advise_on_unreachable(peers: list[PeerAnswer]) -> str:
    """Say what to do if none of these peers can be reached."""
    if is_local_only(address for peer in peers for address in peer.addresses):
        return "Check whether they are on. Their addresses only work in their own network. If that is not yours, one of them needs an open port (moot node port open) or a gate (moot gate use INVITATION --meeting). Then take its new address from 'moot node status' there, and type here: moot node peers add ADDRESS. Without a connection: moot bundle"
    return "Check this computer's network, and whether the others are on. If one has a new address, which 'moot node status' prints there, type here: moot node peers add ADDRESS. Without a connection: moot bundle"
