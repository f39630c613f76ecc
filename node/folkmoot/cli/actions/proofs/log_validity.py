"""Say whether a checked log is valid. This alone is the answer about a council on this computer."""

from dataclasses import replace
from typing import Final

from folkmoot.cli.actions.proofs.report import ProofReport, refuse_unknown_rules
from folkmoot.cli.terminal.formatting import pluralize
from folkmoot.engine.serialization.log_export import LogCheck
from folkmoot.errors import Refused
from folkmoot_protocol.ids import format_operation_id

_SHOWN_FAULTS: Final = 10


def report_validity(checked: LogCheck) -> ProofReport:
    """Return a report that has a refusal, unless everything was checked and is correct."""
    report = ProofReport(
        "log",
        {
            "council": format_operation_id(checked.council),
            "operations": checked.operations,
            "epochs": checked.epochs,
            "contents": checked.contents,
            "absent": checked.absent,
            "state_digest": checked.state_digest.hex(),
            "ok": not checked.faults and not checked.unverified,
            "faults": checked.faults,
            "unverified": checked.unverified,
        },
    )
    if checked.faults:
        message = f"{pluralize(len(checked.faults), 'fault')} found: do not rely on this log. It was changed or damaged, or breaks the council's rules."
        return replace(report, faults=checked.faults[:_SHOWN_FAULTS], refusal=Refused("verify", message))
    if checked.unverified:
        return replace(
            report,
            summary=[
                f"Every signature is valid, and the counting computers signed all epochs, up to number {checked.epochs}. This could not be checked:"
            ],
            footer=[f"- {sentence}" for sentence in checked.unverified],
            refusal=refuse_unknown_rules(checked.unknown_rules),
        )
    missing = pluralize(checked.absent, "text or file is", "texts or files are")
    return replace(
        report,
        summary=["Every signature and every rule holds, from the founding of the council on."],
        footer=[f"{missing} erased, or not here."] if checked.absent else [],
    )


def add_details(report: ProofReport, checked: LogCheck) -> ProofReport:
    """Return the report on a valid log with the figures that `--details` asks for."""
    figures = f"{pluralize(checked.operations, 'operation')} up to epoch {checked.epochs}, {pluralize(checked.contents, 'attachment')}"
    lines = [] if report.refusal else [figures, f"State: {checked.state_digest.hex()}"]
    return replace(report, footer=[*report.footer, *lines])
