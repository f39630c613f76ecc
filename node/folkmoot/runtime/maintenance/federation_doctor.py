"""Report whether a federation can still decide, and what could stop it."""

from collections.abc import Iterator
from typing import Final

from folkmoot.formats.parsing.answer_days import suggest_answer_days
from folkmoot.runtime.maintenance.doctor_findings import build_note_finding, build_ok_finding, build_problem_finding
from folkmoot.support.manual import locate_pages
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.schemas.federation_margin import FederationMarginAnswer
from folkmoot.views.schemas.maintenance import Finding

_HANDOVER: Final = locate_pages(
    "If an old counting computer or its backup survives, first let it hand over to the new one, and then resume the seat: see docs/guides/recover.md."
)
_NONE_NEEDED: Final = "The people who are members themselves are enough to decide, without any council."
_COMMANDS: Final = {
    "locked": "To continue in a new federation: moot council found NAME --from {id}",
    "margin": "The delegates type: moot seat suspend NAME -c {id}",
    "time": "The delegates type: moot motion charter --endorsement-notice {days}d -c {id}",
}


def examine_federation(margin: FederationMarginAnswer) -> Iterator[Finding]:
    """Yield a federation's margin and warnings. Silence is only evidence, so it gives a note, and not a problem."""
    needed = f"A decision takes {margin.needed}." if margin.needed else _NONE_NEEDED
    count = f"Councils that answer: {margin.answering} of {margin.voting}. {needed}"
    if not (margin.warnings or margin.obstacle):
        build = build_ok_finding if margin.spare >= 0 else build_note_finding
        yield build("federation", f"{collapse_spaces(margin.name)}: {count}")
    for warning in margin.warnings:
        message = f"{warning.message} {count}" if warning.kind not in ("host", "time") else warning.message
        command = _COMMANDS.get(warning.kind, "").format(id=margin.council[:15], days=suggest_answer_days(margin.tiers))
        if warning.kind == "locked" and margin.lock == "unheard":
            yield build_problem_finding("federation", message, f"{warning.advice} {_HANDOVER} {command}")
        else:
            yield build_note_finding("federation", message, f"{warning.advice} {command}".strip())
    if (obstacle := margin.obstacle) is not None:
        message = f"{collapse_spaces(margin.name)}: {count} {obstacle.message}"
        yield build_note_finding("federation", message, obstacle.advice)
