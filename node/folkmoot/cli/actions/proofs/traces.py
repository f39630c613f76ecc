"""Check a trace, which follows a result down through the councils to one vote, and word the findings."""

from collections.abc import Set
from typing import Final, NamedTuple

import msgspec

from folkmoot.cli.actions.proofs.report import (
    Brief,
    ProofReport,
    ShortCaveat,
    describe_owner,
    describe_unproved,
    quote_name,
    refuse_damaged_file,
)
from folkmoot.cli.actions.proofs.short_caveats import TRACE_CAVEATS
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.formatting import clean_text
from folkmoot.errors import Refused
from folkmoot.formats.documents.minutes import format_long_time
from folkmoot.formats.documents.proof_limits import EFFECT_LIMIT, NO_SEAL, WRONG_SEAL
from folkmoot.formats.documents.trace_text import (
    COMMON_TRACE_LIMITS,
    TraceLimit,
    TraceSummary,
    TraceSummaryStep,
    describe_trace,
    list_trace_limits,
    summarize_trace,
)
from folkmoot.support.library_check import check_libsodium
from folkmoot_protocol.council.voting.seal import compute_seal
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.light_client.trace import VerifiedTrace, read_trace, verify_trace

SIGNATURES_CHECKED: Final = "This computer has checked every signature since each council was founded."


class CheckedTrace(NamedTuple):
    """A valid trace. size: that of its file, in bytes."""

    verified: VerifiedTrace
    summary: TraceSummary
    limits: list[TraceLimit]
    size: int


def check_trace(data: bytes) -> CheckedTrace:
    """Verify a trace. Raise `Refused` with the reason if it is invalid."""
    check_libsodium()
    try:
        return _check_trace(data)
    except Malformed as fault:
        raise refuse_damaged_file(fault) from fault


def _check_trace(data: bytes) -> CheckedTrace:
    verified = verify_trace(read_trace(data))
    if isinstance(verified, Refusal):
        raise Refused(
            verified.rule,
            f"This trace was changed or is not valid, so it proves nothing: {clean_text(verified.message)}",
        )
    return CheckedTrace(verified, summarize_trace(verified), list_trace_limits(verified, quote_name), len(data))


def keep_piped_figures(summary: TraceSummary) -> TraceSummary:
    """Return the summary to describe. In a pipe, an approval has the same figures as any vote, which scripts read."""
    if is_read_at_terminal():
        return summary
    steps = [msgspec.structs.replace(step, approval=None) for step in summary.steps]
    return msgspec.structs.replace(summary, steps=steps)


def report_trace(trace: CheckedTrace, seals: Set[str] = frozenset(), *, is_mine: bool = False) -> ProofReport:
    """Return the report on a valid trace. Raise `Refused` if its first council has none of the `seals` that were typed.

    is_mine: whether it ends with the reader's vote.
    """
    step = trace.verified.steps[0]
    top = trace.summary.steps[0]
    assert step.decided is not None, "a trace begins with a ballot"
    assert step.opening is not None
    seal = compute_seal(step.decided.council, step.decided.tellers)
    if seals and seal not in seals:
        raise Refused("trace-seal", f"This trace proves nothing about your council: {WRONG_SEAL.message}")
    shown = keep_piped_figures(summarize_with_quotes(trace.verified))
    sentences = describe_trace(shown, is_mine)
    if trace.summary.choice is None:
        sentences[-1] = "The trace does not go down to a person's vote."
    signers = "Its counting computer" if top.tellers == 1 else f"{top.signed} of its {top.tellers} counting computers"
    proved = [f"{signers} signed the result of {quote_name(top.name)}."]
    if any(step.is_tally for step in trace.summary.steps):
        proved.append("The vote of each council shown was counted by the council above it.")
    elif len(trace.summary.steps) > 1:
        proved.append("Each answer shown was counted in the result above it.")
    if trace.summary.choice is not None and trace.summary.steps[-1].is_tally:
        proved.append("The answer at the end was signed, and is in its council's tally.")
    elif trace.summary.choice is not None:
        proved.append("The vote at the end was signed, and counted.")
    if top.title is not None:
        proved.append("The titles shown are those that were put to the vote.")
    proved.append(SIGNATURES_CHECKED)
    if seals:
        proved.append(f"It has the seal that you typed. That seal only covers this result of {quote_name(top.name)}.")
    claims = [limit.claim for limit in list_trace_limits(trace.verified)]
    return ProofReport(
        "trace",
        {**msgspec.to_builtins(trace.summary), "ok": True, "mine": is_mine, "claims": claims, "bytes": trace.size},
        summary=["This is the trace of one vote: which answers led to its result. Its signatures are valid."],
        seals=[seal],
        whose=describe_owner(top.name, top.council, [seal], seals),
        decided=[
            *(f"{'  ' * depth}{sentence}" for depth, sentence in enumerate(sentences)),
            f"Voting was to end on {format_long_time(step.opening.operation.body['deadline'])}.",
        ],
        proved=proved,
        unproved=[
            *([] if seals else [NO_SEAL]),
            *(limit.explanation for limit in trace.limits),
            *COMMON_TRACE_LIMITS,
            EFFECT_LIMIT,
        ],
        checked=trace.verified,
        brief=_build_brief(trace, has_seal=bool(seals)),
    )


def summarize_with_quotes(trace: VerifiedTrace) -> TraceSummary:
    """Return a summary whose names, titles and options cannot pass for a sentence of the check."""
    summary = summarize_trace(trace, quote_name)
    return msgspec.structs.replace(summary, steps=[_quote_names(step) for step in summary.steps])


def _build_brief(trace: CheckedTrace, *, has_seal: bool) -> Brief:
    steps = trace.summary.steps
    results = describe_trace(summarize_with_quotes(trace.verified), mine=False)
    if trace.summary.choice is None:
        results.pop()
    routine = dict(TRACE_CAVEATS)
    for limit in trace.limits:
        # Councils with the same name share a warning, so one cannot vouch for the other.
        councils = frozenset(step.council for step in steps if step.name == limit.council)
        routine[limit.explanation] = _shorten_limit(limit)._replace(councils=councils)
    warnings = ["The seal only covers the first of these councils."] if has_seal and steps[1:] else []
    return Brief(trace.summary.steps[0].name, results, routine, warnings)


def _quote_names(step: TraceSummaryStep) -> TraceSummaryStep:
    title = None if step.title is None else quote_name(step.title).strip("“”")
    return msgspec.structs.replace(step, name=quote_name(step.name), title=title)


def _shorten_limit(limit: TraceLimit) -> ShortCaveat:
    """Return a warning about one council of a trace. It does not send the reader to a member, which she may be."""
    name = quote_name(limit.council)
    if limit.kind == "sole":
        return ShortCaveat(
            f"One computer of {name} could have made this up alone.",
            "one computer alone could have left votes out.",
            place=name,
        )
    if limit.kind == "former sole":
        return ShortCaveat(f"Earlier, one computer of {name} alone could have handed over to false successors.")
    if limit.kind == "replaced":
        warning = f"Members of {name} replaced its counting computers, which did not sign that."
        return ShortCaveat(warning, warning)
    if limit.kind == "unbound":
        warning = f"Not proved: that the delegate's vote was counted for {name}. The delegate may have cast it for someone else."
        return ShortCaveat(warning, warning)
    if limit.kind == "committee":
        warning = f"A committee of {name} decided this, not the council."
        return ShortCaveat(warning, warning)
    warning = describe_unproved(limit.explanation)
    return ShortCaveat(warning, warning)
