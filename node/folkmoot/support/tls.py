"""TLS settings for connections to other servers."""

import os
import ssl

from folkmoot.support.system import has_all_root_certificates


def create_verifying_context() -> ssl.SSLContext:
    """Return client settings that trust the system's authorities, and also Mozilla's where Python may miss some.

    Nothing is added if the user has chosen authorities with `SSL_CERT_FILE` or `SSL_CERT_DIR`.
    """
    context = ssl.create_default_context()
    if not (has_all_root_certificates() or os.environ.get("SSL_CERT_FILE") or os.environ.get("SSL_CERT_DIR")):
        import certifi

        context.load_verify_locations(certifi.where())
    return context


def create_unverified_context() -> ssl.SSLContext:
    """Return client settings that accept any certificate.

    Use them only if the caller compares the server's key itself, or runs the server itself.
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return context
