"""Create the self-signed TLS certificates of the demonstrations."""

from datetime import UTC, datetime, timedelta
from ipaddress import IPv4Address
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from folkmoot.support import private_files


def write_domain_certificate(folder: Path, domain: str) -> None:
    """Create a certificate for a domain and all names below it."""
    _write_certificate(folder, domain, [x509.DNSName(domain), x509.DNSName(f"*.{domain}")])


def write_ip_certificate(folder: Path, ip: str) -> None:
    """Create a certificate for an IPv4 address."""
    _write_certificate(folder, ip, [x509.IPAddress(IPv4Address(ip))])


def _write_certificate(folder: Path, subject: str, names: list[x509.GeneralName]) -> None:
    key = ec.generate_private_key(ec.SECP256R1())
    now = datetime.now(UTC)
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, subject)])
    certificate = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - timedelta(days=1))
        .not_valid_after(now + timedelta(days=60))
        .add_extension(x509.SubjectAlternativeName(names), critical=False)
        .add_extension(x509.ExtendedKeyUsage([ExtendedKeyUsageOID.SERVER_AUTH]), critical=False)  # iPhones require it.
        .sign(key, hashes.SHA256())
    )
    private = key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    private_files.write(folder / "certificate.key", private)
    private_files.write(folder / "certificate.pem", certificate.public_bytes(serialization.Encoding.PEM))
