"""Checks for `moot doctor`: whether phones find the hall by its name, and how long its certificate is valid.

A hall is the web server with a group's pages.
"""

from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from ipaddress import ip_address

from folkmoot.engine.home.config import Config
from folkmoot.engine.home.phone_access import CERTIFICATE_FILE, find_phone_access
from folkmoot.runtime.hosting.health import RENEWAL_DIVISOR
from folkmoot.runtime.maintenance.doctor_findings import build_note_finding, build_ok_finding, build_problem_finding
from folkmoot.support.peer_addresses import is_own_ip, resolve_name
from folkmoot.views.schemas.maintenance import Finding


def examine_hall_address(
    config: Config,
    now: datetime | None = None,
    resolve: Callable[[str], list[str]] | None = None,
    here: Callable[[str], bool] | None = None,
) -> Iterator[Finding]:
    """Yield findings about the host name and TLS certificate of the members' pages.

    On a server that hosts councils, also check that their names resolve to this computer.

    now: None for the current time.
    resolve: returns the IP addresses of a name, or raises `OSError` if there are none.
    here: returns whether an address is one of this computer's. If these are None, the real network is asked.
    """
    if config.settings.rooms:
        for name in (config.settings.gate, f"council.{config.settings.gate}"):  # Each council has such a subdomain.
            yield _examine_name(name, resolve or resolve_name, here or is_own_ip)
    if not config.settings.hall:
        return
    name = config.settings.hall.partition(":")[0].lower()
    yield _examine_certificate(config, name, now or datetime.now(UTC))
    yield _examine_name(name, resolve or resolve_name, here or is_own_ip)


def _examine_certificate(config: Config, name: str, now: datetime) -> Finding:
    from cryptography import x509

    path = config.hall_path / CERTIFICATE_FILE
    try:
        if find_phone_access(config) == "proxy":
            return build_note_finding(
                "hall",
                f"Folkmoot has no certificate and key for {name}, so phones need a reverse proxy that has them.",
                f"If you run one, try https://{config.settings.hall} on a phone. Only if you do not, type as root: moot service hall {name} --mail ADDRESS",
            )
        certificate = x509.load_pem_x509_certificate(path.read_bytes())
        names = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
        dns_names = names.get_values_for_type(x509.DNSName)
    except (OSError, ValueError, x509.ExtensionNotFound) as error:
        return build_problem_finding(
            "hall", f"{path} cannot be read as a certificate ({error}).", "Save the certificate there again."
        )
    if not {name, f"*.{name.partition('.')[2]}"} & {other.lower() for other in dns_names}:
        return build_problem_finding(
            "hall",
            f"The certificate is for {', '.join(dns_names)}, not for {name}, so phones cannot open the pages.",
            "Replace it with one for that name.",
        )
    expiry = certificate.not_valid_after_utc
    if expiry - now >= (expiry - certificate.not_valid_before_utc) / RENEWAL_DIVISOR:
        return build_ok_finding("hall", f"The certificate of {name} is valid until {expiry:%d %B %Y}.")
    advice = f"To see why it was not renewed: journalctl -u folkmoot-hall. If lego has been updated since then, type as root: moot service hall {name} --mail ADDRESS"
    if expiry <= now:
        return build_problem_finding(
            "hall", f"The certificate of {name} expired on {expiry:%d %B %Y}, so phones cannot open the pages.", advice
        )
    days = (expiry - now).days
    return build_problem_finding(
        "hall",
        f"The certificate of {name} expires in {days} {'day' if days == 1 else 'days'}. After that, phones cannot open the pages.",
        advice,
    )


def _examine_name(name: str, resolve: Callable[[str], list[str]], is_local: Callable[[str], bool]) -> Finding:
    try:
        ips = resolve(name)
    except OSError:
        return build_problem_finding(
            "hall",
            f"This computer cannot find the name {name}.",
            "Check whether its DNS record still exists. The router may also be hiding names that lead to the local network: then add this one to its exceptions.",
        )
    ip_list = ", ".join(ips)
    if all(ip_address(ip.partition("%")[0]).is_loopback for ip in ips):
        return build_note_finding(
            "hall",
            f"On this computer, {name} leads to {ip_list}, which other devices cannot use to reach it.",
            "Check on a phone whether it can open the pages.",
        )
    if not any(is_local(ip) for ip in ips):
        return build_note_finding(
            "hall",
            f"{name} leads to {ip_list}, which is not this computer.",
            "That is fine if a router or proxy there forwards port 443 to this computer. Otherwise, correct the name's DNS record.",
        )
    return build_ok_finding("hall", f"{name} leads to this computer ({ip_list}).")
