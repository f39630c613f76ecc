"""Find out which kind of file a reader has, and check it."""

import io
from collections.abc import Iterator, Set
from dataclasses import replace
from functools import partial
from itertools import chain
from typing import IO, Final

from folkmoot.cli.actions.proofs.log_validity import add_details
from folkmoot.cli.actions.proofs.report import FileKind, ProofReport
from folkmoot.engine.serialization.log_archive import read_archived_log
from folkmoot.engine.serialization.log_export import LOG_NAME, ZIP_MAGIC, ChunkReader, check_log
from folkmoot.errors import Refused
from folkmoot.formats.documents.certificate_file import FIRST_CERTIFICATE_FIELDS, is_readable_certificate
from folkmoot.support.bundle_detection import is_bundle
from folkmoot.views.messages.period_report import Period
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.assembly.assembly_file import is_assembly_file

_CHUNK_BYTES: Final = 1 << 16
_KINDS: Final = "a council's log, the proof of a vote or an assembly, or a trace"


def check_file(stream: IO[bytes], seals: Set[str], wanted: str | Period | None, *, details: bool) -> ProofReport:
    """Check a log, also in a ZIP file, a certificate, the proof of an assembly or a trace.

    Raise `Refused` or `Malformed`, or return a report with a refusal, unless the file is valid.

    seals: those that the reader typed.
    wanted: the title of a decision in a log, or the period, that the reader asks about.
    """
    beginning = stream.read(_CHUNK_BYTES)
    if beginning.startswith(ZIP_MAGIC):
        return _check_archive(beginning + stream.read(), seals, wanted, details=details)
    kind = _guess_kind(beginning)
    if kind == "log":
        chunks = chain([beginning], iter(partial(stream.read, _CHUNK_BYTES), b""))
        return check_log_chunks(chunks, seals, wanted, details=details)
    if wanted is not None:
        option = "--decision" if isinstance(wanted, str) else "--since and --until"
        raise Refused("verify-decision", f"Only a council's log has decisions to choose from. Leave out {option}.")
    if kind == "trace":
        from folkmoot.cli.actions.proofs.traces import check_trace, report_trace

        return report_trace(check_trace(beginning + stream.read()), seals)
    from folkmoot.cli.actions.proofs.votes import check_votes

    return check_votes(beginning + stream.read(), seals)


def check_log_chunks(
    chunks: Iterator[bytes], seals: Set[str], wanted: str | Period | None, *, details: bool
) -> ProofReport:
    """Check a log that arrives in pieces. The other arguments are those of `check_file`."""
    from folkmoot.cli.actions.proofs.logs import report_log

    checked = check_log(ChunkReader(chunks), keeps_operations=True)
    report = report_log(checked, seals, wanted)
    return add_details(report, checked) if details else report


def _guess_kind(beginning: bytes) -> FileKind:
    """Tell a file's kind by its first bytes, so that a damaged one is refused as what it was.
    Raise `Refused` if none.
    """
    if not beginning:
        raise Refused("archive", "The file is empty.")
    if is_bundle(beginning):
        raise Refused("archive", f"This is a bundle, which carries news between computers. Name {_KINDS}.")
    if beginning[:1] == b"\x58" and beginning[2:3] == b"\xa5":  # A byte string that contains a map with five keys.
        return "log"
    if is_assembly_file(beginning):
        return "assembly"
    if beginning[1:].startswith(encode("own")):
        return "trace"
    if beginning[1:].startswith(FIRST_CERTIFICATE_FIELDS) or is_readable_certificate(beginning):
        return "certificate"
    raise Refused("archive", f"This is not a file that Folkmoot can check. Name {_KINDS}.")


def _check_archive(data: bytes, seals: Set[str], wanted: str | Period | None, *, details: bool) -> ProofReport:
    """Check the log in the ZIP file of "Download everything"."""
    chunks = read_archived_log(io.BytesIO(data), "archive", "This ZIP file")
    report = check_log_chunks(chunks, seals, wanted, details=details)
    limit = f"Any other file in this ZIP file: only its {LOG_NAME} was checked."
    return report if report.refusal else replace(report, unproved=[*report.unproved, limit])
