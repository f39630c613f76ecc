"""Turn the node of a server into a gate: the setting, and the permissions that it needs from systemd.

A gate is a public server through which phones reach halls, the web servers of groups.
"""

import re
from pathlib import Path
from typing import Final

from folkmoot.engine.home.config import Config
from folkmoot.errors import Refused
from folkmoot.runtime.maintenance.save_settings import save_settings
from folkmoot.runtime.maintenance.systemd import UNIT_NAME
from folkmoot.support.host_names import encode_host

_DROP_IN_PATH: Final = Path(f"/etc/systemd/system/{UNIT_NAME}.d/gate.conf")
_DOMAIN: Final = re.compile(r"(?:[a-z0-9](?:[a-z0-9-]*[a-z0-9])?\.)+(?:[a-z]{2,}|xn--[a-z0-9-]+)")


def list_systemd_files() -> dict[Path, str]:
    """Return the files that give a gate's node its permissions: path -> contents.

    A gate is a public server through which phones reach halls, the web servers of groups.
    """
    return {
        _DROP_IN_PATH: "# Phones come on port 443, which is closed to ordinary users, and each needs two open files.\n"
        "[Service]\nCapabilityBoundingSet=CAP_NET_BIND_SERVICE\nAmbientCapabilities=CAP_NET_BIND_SERVICE\nLimitNOFILE=16384\n"
    }


def list_start_commands() -> list[tuple[str, ...]]:
    """Return the commands that restart the node as a gate, in order.

    A gate is a public server through which phones reach halls, the web servers of groups.
    """
    return [("systemctl", "daemon-reload"), ("systemctl", "restart", UNIT_NAME)]


def parse_gate_domain(config: Config, text: str) -> str:
    """Parse the domain below which this node, as a public gateway, lends host names to groups.

    Return it in the form of the settings. Raise `Refused` if `text` is not a domain, or if this node cannot lend names
    below it.
    """
    domain = encode_host(text.strip().removeprefix("*.")).lower().rstrip(".")
    if not _DOMAIN.fullmatch(domain):
        raise Refused("gate-domain", f"{text!r} is not a domain. Write it like moot.example.org.")
    if config.settings.gate not in ("", domain):
        raise Refused(
            "gate-domain",
            f"This gate uses names below {config.settings.gate}, and phones store their keys under them. With another domain, everyone would have to sign in again. If that is what you want, change 'gate' in {config.settings_path} yourself.",
        )
    if config.settings.hall:
        raise Refused(
            "gate-hall",
            f"This computer's own hall, {config.settings.hall}, uses port 443, which a gate needs too. Use another computer for the gate.",
        )
    return domain


def set_gate_domain(config: Config, domain: str) -> None:
    """Write the domain below which this node lends host names to `settings.toml`."""
    if config.settings.gate != domain:
        save_settings(config, gate=domain)
