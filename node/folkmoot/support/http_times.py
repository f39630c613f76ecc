"""Read the times in HTTP headers (RFC 9110, 5.6.7 and 10.2.3)."""

from datetime import UTC
from email.utils import parsedate_to_datetime


def parse_http_date(header: str) -> float | None:
    """Return the time in a header such as `Date` (s since 1970), or None if it is no date."""
    try:
        date = parsedate_to_datetime(header)
        return date.replace(tzinfo=date.tzinfo or UTC).timestamp()
    except (ValueError, OverflowError):
        return None


def parse_retry_after(header: str, now: float) -> float:
    """Return the seconds that a `Retry-After` header asks for, as a number or a date. 0 if it is neither.

    The result has no upper limit, and may be infinite.

    now: s since 1970.
    """
    if header.isascii() and header.strip().isdigit():
        return float(header)
    return max((parse_http_date(header) or now) - now, 0.0)
