"""Set up a server to host councils: its settings, its certificate, and the permissions that it needs from systemd."""

import shutil
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from folkmoot.client import Client
from folkmoot.engine.home.config import Config, Settings, is_mail_address
from folkmoot.errors import Refused
from folkmoot.runtime.maintenance import gate_setup
from folkmoot.runtime.maintenance.lego_certificate_renewal import TOKEN_FILE, LegoCertificate
from folkmoot.runtime.maintenance.lego_providers import check_provider
from folkmoot.runtime.maintenance.save_settings import save_settings
from folkmoot.runtime.maintenance.systemd import UNIT_NAME, find_shared_unit
from folkmoot.support.host_names import encode_host
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.schemas.gate import GateAnswer

_DROP_IN_PATH: Final = Path(f"/etc/systemd/system/{UNIT_NAME}.d/host.conf")
_CAPABILITIES: Final = "CAP_SETUID CAP_SETGID CAP_CHOWN CAP_FOWNER CAP_DAC_OVERRIDE CAP_KILL"


@dataclass(frozen=True, slots=True)
class HostSetup:
    """The choices of the administrator for a server that hosts councils.

    rooms: how many councils it hosts at most.
    name, address, mail: the name of the people who run it, and their postal and email addresses.
    """

    config: Config
    certificate: LegoCertificate
    rooms: int
    name: str
    address: str
    mail: str

    def check(self) -> None:
        """Raise `Refused` if the DNS token, the program `lego`, or the operators' name or email address is missing.

        A DNS service that `lego` cannot use is refused first. Its token is next, since getting one takes longest.
        """
        domain = self.certificate.name
        service = self.certificate.service
        check_provider(service)
        if not TOKEN_FILE.exists():
            line = "DESEC_TOKEN=..." if service == "desec" else f"that 'lego dnshelp -c {service}' describes"
            raise Refused(
                "host-token",
                f"First create a token for the DNS of {domain} at {service}. The server needs it to get a certificate for all names below "
                f"{domain}. Write it to {TOKEN_FILE}, readable only by root, as a line {line}. Then run this command again.",
            )
        if shutil.which("lego") is None:
            raise Refused(
                "host-lego", "The program lego, which gets the certificate, is not installed: apt install lego"
            )
        if not self.name or not self.name.isprintable():
            raise Refused("host-name", "Name the people who run this server: --name 'Valley Federation'")
        if not is_mail_address(self.mail):
            raise Refused("host-mail", "Give an address to which people can report problems: --mail ana@valley.example")

    def list_systemd_files(self) -> dict[Path, str]:
        """Return the files that give the server its permissions and renew its certificate: path -> contents."""
        return {
            **gate_setup.list_systemd_files(),
            _DROP_IN_PATH: "# Each hosted council runs as a user of its own. If one uses up the memory, the others go on.\n"
            f"[Service]\nCapabilityBoundingSet={_CAPABILITIES}\nAmbientCapabilities={_CAPABILITIES}\nOOMPolicy=continue\n",
            **self.certificate.list_systemd_files(),
        }

    def find_start_link(self) -> str:
        """Return the URL at which people can found a council on this server. Empty if the node does not provide one."""
        try:
            host = Client(self.config).get("/v1/gate", GateAnswer).host
        except Refused:
            return ""
        return "" if host is None else host.link

    def save_settings(self) -> None:
        """Write the choices for this server, such as its name, to `settings.toml`."""
        save_settings(
            self.config,
            gate=self.certificate.name,
            rooms=self.rooms,
            host_name=self.name,
            host_address=self.address,
            host_mail=self.mail,
            host_dns=self.certificate.service,
        )


def build_host_setup(
    config: Config,
    domain: str,
    rooms: int,
    name: str | None,
    address: str | None,
    mail: str | None,
    service: str | None,
) -> HostSetup:
    """Build the setup of a server that hosts councils from its administrator's choices. None keeps the current setting.

    Raise `Refused` if this node cannot host councils.

    rooms: how many councils the server hosts at most.
    name, address, mail: the name, postal address and email address of the people who run it.
    service: the DNS provider, as `lego dnshelp` calls it.
    """
    settings = config.settings
    unit = find_shared_unit()
    domain = gate_setup.parse_gate_domain(config, domain)
    mail = settings.host_mail if mail is None else encode_host(mail.strip())
    user = "folkmoot" if unit is None or unit.user is None else unit.user
    dns_provider = service or settings.host_dns or "desec"
    authority = "" if settings.hall_authority == Settings().hall_authority else settings.hall_authority
    certificate = LegoCertificate(domain, config.home, user, dns_provider, mail, wildcard=True, authority=authority)
    return HostSetup(
        config,
        certificate,
        rooms,
        collapse_spaces(settings.host_name if name is None else name),
        collapse_spaces(settings.host_address if address is None else address),
        mail,
    )
