"""The DNS records for a group that uses its own domain name with a gateway.

They point phones to the gateway, and allow only the group's web server to get certificates. Traffic for the name passes
through the gateway, which could otherwise prove to a certificate authority that the name is its own.
"""

from collections.abc import Callable
from ipaddress import ip_address

from folkmoot.runtime.gateway.acme_account import AcmeAccount
from folkmoot.runtime.gateway.lease import NameLease
from folkmoot.support.peer_addresses import is_own_ip, resolve_name


def describe_wrong_records(
    lease: NameLease, account: AcmeAccount, resolve: Callable[[str], list[str]] = resolve_name
) -> str:
    """Return why phones cannot connect by the group's own domain name, with the DNS records that are missing.

    Empty if the name resolves to the gateway. This blocks, since it looks up names. Raises `Refused` if the certificate
    authority cannot be reached.

    lease: the lease of that name.
    resolve: returns the IP addresses of a name, or raises `OSError` if it has none.
    """
    try:
        gateway_ips = resolve(lease.gateway_address.host)
    except OSError:
        return ""  # This computer is offline, which the next request will report.
    try:
        name_ips = resolve(lease.host)
    except OSError:
        name_ips = []
    # In the hall's own network, a router may answer with this computer's address.
    wrong_ips = [ip for ip in name_ips if ip not in gateway_ips and (_is_loopback(ip) or not is_own_ip(ip))]
    if name_ips and not wrong_ips:
        return ""
    from folkmoot.runtime.gateway.acme_client import AcmeClient

    caa_record = AcmeClient(account.directory, account.derive_key()).caa_record
    lines = [
        f"{lease.host} does not lead to the gate yet. Set these DNS records where you registered the name, and no others of type A, AAAA or CNAME for it:"
    ]
    if caa_record:
        lines.append(f"{lease.host}. CAA {caa_record}")
    lines += [_format_record(lease.host, ip) for ip in gateway_ips]
    if wrong_ips:  # Authorities and phones choose any of the records, and most prefer AAAA.
        lines.append("Delete these, which lead elsewhere:")
        lines += [_format_record(lease.host, ip) for ip in wrong_ips]
    lines += [
        "If the DNS service offers to proxy connections (Proxied), switch that off (DNS only).",
        "Then type the line from the gate's administrator again: moot gate use INVITATION",
    ]
    return "\n".join(lines)


def is_pointing_here(lease: NameLease, resolve: Callable[[str], list[str]] = resolve_name) -> bool:
    """Return whether, in the local network, a leased host name resolves to this computer and not to the gateway.

    A router can be set up that way. Most routers then answer for only one IP version. For the other they ask a public
    DNS server, which returns the gateway's address. This blocks, since it looks up names.

    lease: the lease of that name.
    resolve: returns the IP addresses of a name, or raises `OSError` if it has none.
    """
    try:
        name_ips = resolve(lease.host)
    except OSError:
        return False
    try:
        gateway_ips = resolve(lease.gateway_address.host)
    except OSError:
        gateway_ips = []  # This computer is offline.
    return any(is_own_ip(ip) for ip in name_ips if ip not in gateway_ips)


def _format_record(name: str, ip: str) -> str:
    return f"{name}. {'AAAA' if ':' in ip else 'A'} {ip}"


def _is_loopback(ip: str) -> bool:
    return ip_address(ip.partition("%")[0]).is_loopback
