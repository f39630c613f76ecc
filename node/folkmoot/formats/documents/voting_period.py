"""Say in English what a valid certificate shows about the end of its voting, as the page `/check` does."""

from typing import Final

from folkmoot.formats.documents.minutes import describe_late_end, format_long_time
from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.council.voting.certificate import Certificate
from folkmoot_protocol.council.voting.overtime import compute_late_end, compute_overtime
from folkmoot_protocol.log.operation import decode_envelope

END_NOT_SHOWN: Final = (
    "That voting ended at its deadline: it can stay open longer, and a file without the votes cannot show that."
)


def allows_overtime(certificate: Certificate) -> bool:
    """Return whether a certificate's ballot could take votes after its deadline."""
    return _compute_overtime(certificate) > 0


def _compute_overtime(certificate: Certificate) -> int:
    is_lot = decode_envelope(certificate.opening).operation.body["question"]["rule"] == "sortition/1"
    return compute_overtime(
        parse_charter(certificate.charter), at_assembly=certificate.assembly is not None, is_lot=is_lot
    )


def _get_deadline(certificate: Certificate) -> int:
    return int(decode_envelope(certificate.opening).operation.body["deadline"])


def find_proved_end(certificate: Certificate) -> int | None:
    """Return until when voting may have stayed open after the first deadline, in ms. None if no close shows overtime.

    A certificate lacks the deadline of an extension, from which its latest end would follow. So for an extended ballot,
    this is the time of the close.
    """
    if not certificate.closes:
        return None
    closed_at: int = max(decode_envelope(close).operation.body["at"] for close in certificate.closes)
    late_end = compute_late_end(_get_deadline(certificate), closed_at, _compute_overtime(certificate))
    return closed_at if late_end is not None and certificate.fields()["instance"] else late_end


def describe_late_close(certificate: Certificate) -> list[str]:
    """Return the sentence about `find_proved_end`, or none if there is no such time."""
    end = find_proved_end(certificate)
    if end is None:
        return []
    if not certificate.fields()["instance"]:
        return [describe_late_end(end)]
    closed = format_long_time(end)
    return [f"The counting computer closed the extended vote on {closed}. Voting ended then, or earlier."]


def describe_period(certificate: Certificate) -> list[str]:
    """Return sentences on when voting was to end, and on whether it went on for longer."""
    deadline = format_long_time(_get_deadline(certificate))
    extended = " It was extended." if certificate.fields()["instance"] else ""
    return [f"Voting was to end on {deadline}.{extended}", *describe_late_close(certificate)]
