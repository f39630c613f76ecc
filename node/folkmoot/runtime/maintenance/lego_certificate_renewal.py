"""Renew a TLS certificate with systemd: a timer runs the program `lego`, and the node may listen on port 443.

`lego` proves the name through DNS (ACME's DNS-01), so no port has to be open. Only root can read the file with the
access token for the DNS service.
"""

import re
import shlex
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Final

import msgspec

from folkmoot.engine.home.config import Config, Settings
from folkmoot.errors import Refused
from folkmoot.runtime.maintenance.save_settings import save_settings
from folkmoot.runtime.maintenance.systemd import UNIT_NAME as NODE

_SYSTEM: Final = Path("/etc/systemd/system")
TOKEN_FILE: Final = Path("/etc/folkmoot/dns")
"""The file with the access token for the DNS service, in the form that `lego` reads."""
_KEPT: Final = "/var/lib/folkmoot-certificate"
_DESEC_WAIT: Final = "Environment=DESEC_PROPAGATION_TIMEOUT=300\n"
"""deSEC often needs more than the minute for which Debian's `lego` waits. A line in `TOKEN_FILE` overrides this."""


@dataclass(frozen=True, slots=True)
class LegoCertificate:
    """The TLS certificate of a hall, or of a server that hosts councils, and how to get it.

    name: the hall's host name, or the server's domain.
    home, user: the data folder of its node, and the user who runs it.
    service: the DNS service, as `lego dnshelp` calls it.
    mail: the address to which the authority may write.
    wildcard: whether it is for all names below the domain too, which hosted councils need.
    authority: the address of its ACME directory, empty for Let's Encrypt.
    """

    name: str
    home: Path
    user: str
    service: str
    mail: str
    wildcard: bool = False
    authority: str = ""

    @property
    def folder(self) -> Path:
        """The folder in which the node looks for the certificate."""
        return self.home / "gate" / "wildcard" if self.wildcard else self.home / "hall"

    @property
    def unit(self) -> str:
        """The name of the systemd units for the renewal, without `.service` or `.timer`."""
        return "folkmoot-host" if self.wildcard else "folkmoot-hall"

    def build_script(self) -> str:
        """Return the shell script that the timer runs.

        It gets the first certificate or renews it, then copies the certificate and its key to where the node looks for
        them.
        """
        options = shlex.join(
            [
                *("--accept-tos", "--email", self.mail, "--dns", self.service, "--domains", self.name),
                *(("--domains", f"*.{self.name}") if self.wildcard else ()),
                *(("--server", self.authority) if self.authority else ()),
                *("--path", _KEPT),
            ]
        )
        source = f"{_KEPT}/certificates/{self.name}"
        target = shlex.quote(str(self.folder))
        folders = shlex.join([*([str(self.folder.parent)] if self.wildcard else []), str(self.folder)])
        # Not every user has a group of the same name.
        owner = f'-o {shlex.quote(self.user)} -g "$(id -g {shlex.quote(self.user)})"'
        # lego 4 has an account for each mail address, and creates one only with `run`. The computer may have a new
        # administrator by now.
        account = f"{_KEPT}/accounts/*/{shlex.quote(self.mail)}/account.json"
        # Debian's lego does not ask whether the authority wants an early renewal, as it does after a revocation. The
        # node's user asks instead, because root must not run code that this user may be able to change. That user
        # must not see the token in the environment either.
        directory = self.authority or Settings().hall_authority
        module = [sys.executable, "-P", "-m", "folkmoot._renewal_info", str(self.folder), directory]
        ask = 'env -i PATH="$PATH" ' + shlex.join(["runuser", "-u", self.user, "--", *module])
        renew = f"days=30; if {ask}; then days=9999; fi; lego {options} renew --days $days"
        run_v4 = f'set -- {account}; if [ -e {source}.crt ] && [ -e "$1" ]; then {renew}; else lego {options} run; fi'
        # lego 5 does both with `run`, once the files of lego 4 have been migrated. The migration asks for
        # confirmation, and leaves a note in the working directory.
        migrate = f'set -- {_KEPT}/accounts/*/*/keys; if [ -e "$1" ]; then (cd {_KEPT}; echo | lego migrate --path {_KEPT}); fi'
        return (
            # Debian's lego calls its version "dev", so its commands show which version it is.
            f"set -e; if lego --help | grep -q '^ *renew '; then {run_v4}; else {migrate}; lego run {options}; fi; "
            f"install -d -m 700 {owner} {folders}; "
            # On a full disk only half of the files would arrive, and the node does not start with half a certificate.
            f"install -m 600 {owner} {source}.key {target}/key.new; install -m 600 {owner} {source}.crt {target}/chain.new; sync {target}/*.new; "
            f"mv {target}/key.new {target}/certificate.key; mv {target}/chain.new {target}/certificate.pem"
        )

    def list_systemd_files(self) -> dict[Path, str]:
        """Return path -> contents for the systemd service and daily timer that renew the TLS certificate.

        Unless it is a wildcard certificate, a third file allows the node to listen on port 443.
        """
        quoted = self.build_script().replace("\\", "\\\\").replace('"', '\\"').replace("%", "%%").replace("$", "$$")
        subject = "hosted councils" if self.wildcard else "the hall's pages"
        wait = _DESEC_WAIT if self.service == "desec" else ""
        files = {
            _SYSTEM / f"{self.unit}.service": f"[Unit]\nDescription=Certificate of {subject}\n"
            "Wants=network-online.target\nAfter=network-online.target\n\n"
            f'[Service]\nType=oneshot\n{wait}EnvironmentFile={TOKEN_FILE}\nExecStart=/bin/sh -c "{quoted}"\n',
            _SYSTEM / f"{self.unit}.timer": f"[Unit]\nDescription=Renew the certificate of {subject}\n\n"
            "[Timer]\nOnCalendar=daily\nRandomizedDelaySec=6h\nPersistent=true\n\n[Install]\nWantedBy=timers.target\n",
        }
        if not self.wildcard:
            files[_SYSTEM / f"{NODE}.d" / "hall.conf"] = (
                "# Browsers look for pages on port 443, which is closed to ordinary users.\n"
                "[Service]\nCapabilityBoundingSet=CAP_NET_BIND_SERVICE\nAmbientCapabilities=CAP_NET_BIND_SERVICE\n"
            )
        return files

    @property
    def chain(self) -> Path:
        """The path of the certificate file, which does not exist before the first renewal."""
        return self.folder / "certificate.pem"

    def list_fetch_commands(self) -> list[tuple[str, ...]]:
        """Return the `systemctl` commands that fetch the TLS certificate now, by running the renewal service once."""
        return [("systemctl", "daemon-reload"), ("systemctl", "start", f"{self.unit}.service")]

    def list_start_commands(self) -> list[tuple[str, ...]]:
        """Return the commands that start the timer for renewals and restart the node, in order.

        The node looks for a certificate when it starts, and then opens the pages to phones.
        """
        return [
            ("systemctl", "daemon-reload"),
            ("systemctl", "enable", "--now", f"{self.unit}.timer"),
            ("systemctl", "restart", NODE),
        ]


def check_hall_name(config: Config, name: str) -> None:
    """Raise `Refused` if a hall cannot have this name, or already has another one.

    Phones store their keys by the hall's name, so everyone would have to sign in again.
    """
    if config.settings.hall not in ("", name):
        raise Refused(
            "hall-name",
            f"This hall is called {config.settings.hall}, and phones store their keys under that name. With another name, everyone has to sign in again. If you want that, change 'hall' in {config.settings_path} yourself, and type this again.",
        )
    if (leased_name := _read_leased_name(config)) not in ("", name):
        raise Refused(
            "hall-name",
            f"Phones reach this hall at {leased_name}, through a gate, and store their keys under that name. With another name, everyone would have to sign in again.",
        )
    if not re.fullmatch(r"(?:[a-z0-9](?:[a-z0-9-]*[a-z0-9])?\.)+(?:[a-z]{2,}|xn--[a-z0-9-]+)", name):
        raise Refused(
            "hall-name", f"{name!r} cannot be the name of a hall. Write it like millstreet.example.org, in lower case."
        )


def _read_leased_name(config: Config) -> str:
    """Return the host name that this web server has leased from a public gateway, without a port. Empty if none."""
    try:
        record = msgspec.json.decode((config.hall_path / "gate.json").read_bytes())
        return str(record["holds"]["loans"][-1]["name"]).partition(":")[0]
    except (OSError, msgspec.MsgspecError, LookupError, TypeError):
        return ""


def set_hall_name(config: Config, name: str) -> None:
    """Write the hall's host name to the settings. Raise `Refused` if it cannot have this name.

    A hall is the web server with a group's pages.
    """
    check_hall_name(config, name)
    if config.settings.hall != name:
        save_settings(config, hall=name)
