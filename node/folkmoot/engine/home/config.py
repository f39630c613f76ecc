"""The paths of a node's data folder, and the few settings that people may change.

Everything is in one folder, the *home*: `MOOT_HOME` if that is set, otherwise the user's data folder
(`~/.local/share/folkmoot` on Linux). Settings are read from `settings.toml` in it. A home without that file uses the
defaults, so no one has to write one.
"""

import os
import re
import stat
import tomllib
from dataclasses import dataclass, field
from functools import lru_cache
from pathlib import Path
from typing import Annotated, Final, Literal

import msgspec
from msgspec import UNSET, UnsetType

from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.support.host_names import encode_host
from folkmoot.support.system import check_access_list
from folkmoot.support.user_paths import expand_path
from folkmoot_protocol.errors import Malformed

PORT: Final = 4747
"""The default port for peers, unless the settings say otherwise or it is in use."""
API_PORT: Final = 4748
"""The default port of the local API, unless the settings say otherwise or it is in use."""
STABLE_PORTS: Final = range(20_000, 32_000)
"""Port numbers from which a node chooses one that it keeps using.

They are below those that systems assign to outgoing connections: Linux from 32768 on, others from 49152.
"""


SAVED_PORT_NAMES: Final = ("port", "api port", "hall port")
"""Names under which the database stores the ports that a node keeps using: those for peers, the API, and the pages."""


class Settings(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The settings in `settings.toml`. See docs/reference/files.md for their purpose."""

    listen: tuple[str, ...] | UnsetType = UNSET
    """Multiaddrs on which peers reach this node. If unset, port 4747, or a free one if that is in use."""
    announce: tuple[str, ...] = ()
    """Multiaddrs that invitations name first, for peers who connect through a router."""
    peers: tuple[str, ...] = ()
    """Multiaddrs ending in `/p2p/PEERID`, to connect to from the start."""
    mdns: bool = True
    """True if the node looks for peers on the local network."""
    api_port: int | UnsetType = UNSET
    """The port of the local API and page, on 127.0.0.1 only. 0 uses any free one. If unset, 4748 or a free one."""
    examiners: Annotated[int, msgspec.Meta(ge=0, le=16)] | UnsetType = UNSET
    """Additional processes that verify signatures when many arrive. If unset, one for each further core, at most 4."""
    log_level: Literal["debug", "info", "warning", "error"] = "info"
    """The lowest level of messages that are logged."""
    log_format: Literal["text", "json"] = "text"
    """Lines for people, or one JSON object for each line."""
    log_to: Literal["file", "stderr"] = "file"
    """`node.log` in the data folder, or stderr, for containers and the journal."""
    relay: bool = True
    """True if members whose nodes cannot be reached directly may connect through this one."""
    hall: str = ""
    """The host name under which members' phones reach the pages. If empty, they are only for this computer."""
    hall_authority: str = "https://acme-v02.api.letsencrypt.org/directory"
    """The authority that certifies the name that a gateway lends to the hall.

    A gateway is a public server through which phones reach halls, the web servers of groups.
    """
    gate: str = ""
    """The domain below which this node lends names to halls, such as `moot.example.org`. If empty, it is no gateway.

    A gateway is a public server through which phones reach halls, the web servers of groups.
    """
    gate_listen: tuple[str, ...] = ("/ip4/0.0.0.0/tcp/443", "/ip6/::/tcp/443")
    """Multiaddrs on which phones reach the gateway."""
    rooms: Annotated[int, msgspec.Meta(ge=0, le=10_000)] = 0
    """The maximum number of councils that this server hosts for groups without a computer. If 0, it hosts none."""
    rescue_megabytes: Annotated[int, msgspec.Meta(ge=0, le=256)] = 64
    """How large the log of a council may be that its members bring to this server from their phones, in MB without
    texts. If 0, the server takes no such councils.
    """
    host_name: str = ""
    """The people who run this server, as pages of hosted councils name them, such as `Valley Federation`."""
    host_address: str = ""
    """The postal address of the people who run this server, for the legal notice."""
    host_mail: str = ""
    """The email address of the people who run this server, for reports about hosted councils."""
    host_dns: str = ""
    """The DNS service of the domain, as `lego dnshelp` calls it. The certificate is renewed through it."""
    hall_port: int | UnsetType = UNSET
    """The port of the members' pages. 0 uses any free one.

    If unset, 443 with a certificate, otherwise the port that this computer's own browser uses.
    """
    hall_indoors: int | UnsetType = UNSET
    """The port for phones in the hall's own network that use the name from a gateway.

    If unset, the port of that name. A gateway is a public server through which phones reach halls, the web servers of
    groups.
    """
    hall_zone: str = ""
    """The time zone of the pages, such as `Europe/Berlin`. If empty, this computer's."""
    hall_help: str = ""
    """The person who helps people without a phone, such as `Ana, flat 2`."""
    mail_server: str = ""
    """The server through which the hall sends mail to members who want it, as `smtps://NAME:PASSWORD@HOST`.

    If empty, it sends none. A hall is the web server with a group's pages.
    """
    mail_from: str = ""
    """The sender's address of the hall's mails.

    A hall is the web server with a group's pages.
    """

    chat_servers: tuple[str, ...] = ()
    """Chat servers to which the hall may post although they are not on the internet, such as `https://chat.home.arpa`."""


_HOST_NAME: Final = re.compile(
    r"(?:[a-z0-9](?:[a-z0-9-]*[a-z0-9])?\.)+[a-z][a-z0-9-]*[a-z0-9](?::[1-9][0-9]{0,4})?", re.IGNORECASE | re.ASCII
)
"""The pattern of a host name, with a port if it is not 443."""
_MAIL_SERVER: Final = re.compile(r"smtps?://(?:[^\s@/]+@)?[\w.-]+(?::[1-9][0-9]{0,4})?/?", re.ASCII)
_CHAT_SERVER: Final = re.compile(r"https?://[a-z0-9.-]+(?::[1-9][0-9]{0,4})?", re.ASCII)
_MAIL_ADDRESS: Final = re.compile(r"[^\s@<>,;:\"]+@[\w.-]+", re.ASCII)
_EXAMPLE: Final = 'log_level = "info"'
_VALID_VALUES: Final = {
    "listen": 'addresses in brackets, such as ["/ip4/0.0.0.0/tcp/4747"]',
    "announce": 'addresses in brackets, such as ["/dns4/hall.example.org/tcp/4747"]',
    "peers": 'addresses in brackets, such as ["/ip4/192.0.2.7/tcp/4747/p2p/12D3KooW..."]',
    "mdns": "true or false",
    "relay": "true or false",
    "api_port": "a number from 0 to 65535",
    "examiners": "a number from 0 to 16",
    "log_level": '"debug", "info", "warning" or "error"',
    "log_format": '"text" or "json"',
    "log_to": '"file" or "stderr"',
    "hall": 'a name without https:// and without a path, such as "millstreet.example.org"',
    "hall_port": "a number from 0 to 65535",
    "hall_indoors": "a number from 0 to 65535",
    "hall_authority": "the address of an ACME directory, which begins with https://",
    "gate": 'a name without a port, such as "moot.example.org"',
    "gate_listen": 'addresses in brackets, such as ["/ip4/0.0.0.0/tcp/443"]',
    "rooms": "a number from 0 to 10000",
    "rescue_megabytes": "a number from 0 to 256",
    "host_name": 'the people who run this server, such as "Valley Federation"',
    "host_address": 'a postal address, such as "Mill Street 4, Larchwood"',
    "host_mail": 'a mail address, such as "host@valley.example"',
    "host_dns": 'a DNS service as lego calls it, such as "desec"',
    "hall_zone": 'a place as the list of time zones has it, such as "Europe/Berlin"',
    "hall_help": 'a name and where to find them, such as "Ana, flat 2"',
    "mail_server": 'smtps:// or smtp:// and a host, with a name and a password if it wants them, such as "smtps://hall:secret@mail.example.org"',
    "chat_servers": 'addresses in brackets, without a path, such as ["https://chat.home.arpa"]',
    "mail_from": 'an address of that server, such as "hall@example.org"',
}
"""A description of the valid values of each setting, for error messages."""


@dataclass(frozen=True, slots=True)
class Config:
    """The data folder of a node, its *home*, and the settings in it. The files need not exist yet."""

    home: Path
    settings: Settings = field(default_factory=Settings)
    demo_ip: str = ""
    """The IP address at which phones open the pages in `moot demo --wifi`. Empty for every other node."""

    @property
    def keys_dir(self) -> Path:
        """The folder with the key files of the people who use this node."""
        return self.home / "people"

    @property
    def node_key_path(self) -> Path:
        """The file with the node's own keys: one for its PeerId and one for its signatures as a teller."""
        return self.home / "node.key"

    @property
    def database_path(self) -> Path:
        """The database with the councils' logs, attachments and the teller's state."""
        return self.home / "folkmoot.db"

    @property
    def token_path(self) -> Path:
        """The file with the access token for the local API."""
        return self.home / "api.token"

    @property
    def metrics_token_path(self) -> Path:
        """The file with the token that opens only `/metrics`."""
        return self.home / "metrics.token"

    @property
    def run_secrets_path(self) -> Path:
        """The file with the secrets by which the running node and its clients recognise each other."""
        return self.home / "run-secrets.json"

    @property
    def run_path(self) -> Path:
        """The file with the process id and the API port of the running node."""
        return self.home / "run.json"

    @property
    def lock_path(self) -> Path:
        """The lock file of the running node, with its process id."""
        return self.home / "lock"

    @property
    def progress_path(self) -> Path:
        """The file in which a starting node reports its progress."""
        return self.home / "starting"

    @property
    def moved_clock_path(self) -> Path:
        """The file, only in a test's data folder, with the nanoseconds by which the test has moved its node's clock."""
        return self.home / "test-clock"

    @property
    def seen_path(self) -> Path:
        """The file with the time at which the users of this node last read the news with `moot`."""
        return self.home / "seen.json"

    @property
    def kept_nodes_dir(self) -> Path:
        """The folder with an empty file for each council and new key for which `--keep-node` was given."""
        return self.home / "kept-nodes"

    @property
    def hints_dir(self) -> Path:
        """The folder with an empty file for each hint that commands show only once."""
        return self.home / "hints"

    @property
    def shown_dir(self) -> Path:
        """The folder that records which versions of proposals `moot show` has printed for each person."""
        return self.home / "shown"

    @property
    def log_path(self) -> Path:
        """The log file of the running node."""
        return self.home / "node.log"

    @property
    def pass_secret_path(self) -> Path:
        """The file with the secret by which the pages recognise the browsers on this computer."""
        return self.home / "pass.secret"

    @property
    def hall_path(self) -> Path:
        """The folder with data of the members' pages that is not in the councils' logs, such as the certificate."""
        return self.home / "hall"

    @property
    def receipts_path(self) -> Path:
        """The folder with copies of receipts for payments, in one subfolder per council with a local treasurer."""
        return self.home / "receipts"

    @property
    def settings_path(self) -> Path:
        """The settings file, which may not exist."""
        return self.home / "settings.toml"

    def make_write_refusal(self, error: OSError) -> Refused:
        """Return the error to raise when the data folder cannot be written, with advice for the user.

        A common cause is the worn-out memory card of a small computer.

        error: the exception from the system.
        """
        path = Path(error.filename or self.home)
        if isinstance(error, PermissionError) and path.exists():
            return private_files.build_access_error(path)
        return Refused(
            "home-write",
            f"{self.home} cannot be written ({error.strerror}). Check who owns the folder. If its disk or memory card is failing, save the data to another one: moot backup FILE",
        )

    def prepare(self) -> None:
        """Create the data folder, accessible only to its owner. Raises `Refused` if that is not possible."""
        try:
            private_files.create_folder(self.home)
            check_access_list(self.home)
        except OSError as error:
            raise Refused(
                "home",
                f"The folder {self.home} cannot be created ({error.strerror}). Set MOOT_HOME to a folder that you can write to.",
            ) from error


def load_config(home: Path | None = None) -> Config:
    """Return the configuration in a node's data folder.

    Creates nothing. Raises `Refused` if the path is not a folder or `settings.toml` is invalid.

    home: the folder. If None, `MOOT_HOME` is used or, without it, the user's data folder.
    """
    config = locate_home(home)
    return Config(config.home, _load_settings(config.settings_path))


def locate_home(home: Path | None = None) -> Config:
    """Do what `load_config` does, but return the default settings instead of reading the file."""
    home = expand_path(home or _find_home()).absolute()
    try:
        # From Python 3.14 on, `Path.exists` returns False instead of raising `PermissionError`.
        if not stat.S_ISDIR(home.stat().st_mode):
            raise Refused("home", f"{home} is a file. Set MOOT_HOME to a folder.")
        check_access_list(home)
    except (FileNotFoundError, NotADirectoryError):
        pass  # The folder is created when it is first needed.
    except PermissionError as error:
        raise Refused(
            "home", f"You cannot access {home}. Type this as the user who owns it, or set MOOT_HOME to another folder."
        ) from error
    except OSError as error:
        raise Refused("home", f"{home} cannot be used ({error.strerror}). Set MOOT_HOME to another folder.") from error
    return Config(home)


def _find_home() -> Path:
    configured = os.environ.get("MOOT_HOME")
    if configured:
        return Path(configured)
    from platformdirs import user_data_path

    return user_data_path("folkmoot", appauthor=False)


def _load_settings(path: Path) -> Settings:
    try:
        text = path.read_bytes().decode("utf-8-sig")  # Windows Notepad adds a byte order mark.
    except (FileNotFoundError, NotADirectoryError):
        return Settings()
    except PermissionError as error:
        raise private_files.build_access_error(path) from error
    except OSError as error:
        raise Refused("settings", f"{path} cannot be read ({error.strerror}).") from error
    except UnicodeDecodeError as error:
        raise Refused("settings", f"{path} is not UTF-8 text. Save it again as UTF-8.") from error
    return _parse_settings(path, text)


@lru_cache(maxsize=8)  # A command reads the settings several times.
def _parse_settings(path: Path, text: str) -> Settings:
    """Parse the text of a settings file. Its path is used in error messages."""
    try:
        raw = tomllib.loads(text)
    except tomllib.TOMLDecodeError as error:
        raise Refused("settings", f"{path} is not TOML: {error}. A line looks like: {_EXAMPLE}") from error
    for name in raw:
        if name not in Settings.__struct_fields__:
            known = ", ".join(Settings.__struct_fields__)
            raise Refused("settings", f"{path} contains {name!r}, which is not a setting. The settings are: {known}.")
    try:
        settings = msgspec.convert(raw, Settings)
    except msgspec.ValidationError as error:
        name = next(name for name in raw if f"$.{name}" in str(error))
        raise _build_settings_error(path, f"{name} must be {_VALID_VALUES[name]}") from error
    settings = _encode_hosts(settings)
    for name in ("api_port", "hall_port", "hall_indoors"):
        port = getattr(settings, name)
        if port is not UNSET and not 0 <= port <= 65535:
            raise _build_settings_error(path, f"{name} must be {_VALID_VALUES[name]}")
    if settings.hall and not _HOST_NAME.fullmatch(settings.hall):
        raise _build_settings_error(path, f"hall must be {_VALID_VALUES['hall']}")
    if settings.gate and (not _HOST_NAME.fullmatch(settings.gate) or ":" in settings.gate):
        raise _build_settings_error(path, f"gate must be {_VALID_VALUES['gate']}")
    if settings.rooms and not settings.gate:
        raise _build_settings_error(path, f"with rooms, gate must be {_VALID_VALUES['gate']}")
    if settings.rooms and not settings.host_name:
        raise _build_settings_error(path, f"with rooms, host_name must be {_VALID_VALUES['host_name']}")
    if settings.host_mail and not is_mail_address(settings.host_mail):
        raise _build_settings_error(path, f"host_mail must be {_VALID_VALUES['host_mail']}")
    if not settings.hall_authority.startswith("https://"):
        raise _build_settings_error(path, f"hall_authority must be {_VALID_VALUES['hall_authority']}")
    if not settings.gate_listen:
        raise _build_settings_error(path, f"gate_listen must be {_VALID_VALUES['gate_listen']}")
    if settings.hall_zone and not _is_time_zone(settings.hall_zone):
        raise _build_settings_error(path, f"hall_zone must be {_VALID_VALUES['hall_zone']}")
    if settings.mail_server and not _MAIL_SERVER.fullmatch(settings.mail_server):
        raise _build_settings_error(path, f"mail_server must be {_VALID_VALUES['mail_server']}")
    if (settings.mail_server or settings.mail_from) and not is_mail_address(settings.mail_from):
        raise _build_settings_error(path, f"mail_from must be {_VALID_VALUES['mail_from']}")
    if not all(_CHAT_SERVER.fullmatch(server) for server in settings.chat_servers):
        raise _build_settings_error(path, f"chat_servers must be {_VALID_VALUES['chat_servers']}")
    for name in ("listen", "announce", "peers", "gate_listen"):
        for text in raw.get(name, ()):
            _check_address(path, name, encode_host(text))
    return settings


def _encode_hosts(settings: Settings) -> Settings:
    """Return the settings with their host names in ASCII."""
    single = ("hall", "hall_authority", "gate", "host_mail", "mail_server", "mail_from")
    return msgspec.structs.replace(
        settings,
        **{name: encode_host(getattr(settings, name)) for name in single},
        **{name: tuple(map(encode_host, getattr(settings, name))) for name in ("announce", "peers", "chat_servers")},
    )


def is_mail_address(text: str) -> bool:
    """Return whether a text has the form of an email address."""
    return _MAIL_ADDRESS.fullmatch(text) is not None


def _is_time_zone(name: str) -> bool:
    from zoneinfo import ZoneInfo  # Imported late, because most nodes set no time zone.

    try:
        ZoneInfo(name)
    except (ValueError, OSError, LookupError):
        return False
    return True


def _check_address(path: Path, name: str, text: str) -> None:
    from folkmoot.support.peer_addresses import parse_address  # Imported late, because most nodes set no address.

    try:
        address = parse_address(text)
    except Malformed as error:
        raise _build_settings_error(
            path, f"{name}: {str(error).removesuffix('.')}; {name} must be {_VALID_VALUES[name]}"
        ) from error
    if name == "peers" and address.peer is None:
        raise _build_settings_error(path, f"the peer {text} has to end with its PeerId, /p2p/12D3KooW...")


def _build_settings_error(path: Path, reason: str) -> Refused:
    return Refused("settings", f"{path} is wrong: {reason}. Correct that line, or delete it to use the default.")
