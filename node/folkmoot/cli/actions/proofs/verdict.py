"""The short answer of `moot verify` and `moot trace` at a terminal: the verdict, the result, and this file's warnings.

Only the caveats that `Brief.routine` names are shortened. Any other one is printed in full, so a new one is never lost.
"""

from collections.abc import Sequence, Set
from typing import Final

from folkmoot.cli.actions.own_copy import Comparison, compare_with_own_copy
from folkmoot.cli.actions.proofs.report import (
    AGREEING_VERDICTS,
    WARNING_VERDICTS,
    Brief,
    ProofReport,
    describe_unproved,
    is_confirmed_own,
    print_report,
    quote_name,
)
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, print_lines
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.schemas.comparisons import OLDER_THAN_COPY, CouncilComparison
from folkmoot_protocol.light_client.trace import VerifiedTrace

_MORE: Final = "For more, add --details."
_LIMITS: Final = "For what this does not prove, add --details."
_DISPUTING: Final = ("contradicts", "other")
_AGREEMENT_LENGTH: Final = 2
"""The number of sentences in which a comparison says that file and copy agree. Cautions follow them."""


def print_verdict(
    caller: CommandContext,
    report: ProofReport,
    seals: Set[str],
    *,
    seal_step: str | None = "add --seal SEAL.",
    was_searched: bool = False,
) -> None:
    """Compare a checked file with this computer's copy, and print the short answer. Raise the refusal if there is one.

    seals: those that the reader typed.
    seal_step: how she can compare a seal, as the end of a sentence. None if no one has sent her a file.
    was_searched: whether this node has built a trace towards her vote.
    """
    if report.refusal is not None:
        if report.checked is not None:
            # A forger must not be able to hide the comparison behind a lesser problem.
            print_lines(map(clean_text, _list_warnings(compare_with_own_copy(caller, report.checked).councils)))
        raise _mention_details(report, report.refusal)
    if report.brief is None:
        print_report(caller, report)
        return
    results = report.brief.results
    if report.checked is None:
        verdict = list(report.summary[:1])
        councils = None
    else:
        comparison = compare_with_own_copy(caller, report.checked)
        councils = comparison.councils
        is_trace = report.kind == "trace"
        verdict = _describe_verdict(report.brief, comparison, seal_step, has_seal=bool(seals), is_trace=is_trace)
        # What this computer knows must not lend credit to a file that it disputes.
        is_undisputed = bool(councils) and all(one.verdict not in _DISPUTING for one in councils)
        if isinstance(report.checked, VerifiedTrace) and is_undisputed:
            from folkmoot.cli.actions.proofs.own_trace import describe_briefly

            results = describe_briefly(caller, report.checked, was_searched=was_searched)
    caveats = _list_caveats(report.brief, report.unproved, councils)
    print_lines(map(clean_text, [*verdict, *results, *caveats, _LIMITS]))


def _mention_details(report: ProofReport, refusal: Refused) -> Refused:
    has_details = bool(report.faults or report.decided or report.proved or report.footer)
    if not has_details:
        return refusal
    return Refused(refusal.rule, f"{refusal.message} {_MORE}")


def _describe_verdict(
    brief: Brief, comparison: Comparison, seal_step: str | None, *, has_seal: bool, is_trace: bool
) -> list[str]:
    """Return the verdict's line, and then what else the comparison found."""
    councils = comparison.councils
    agreeing = [one for one in councils if one.verdict in AGREEING_VERDICTS]
    if warnings := _list_warnings(councils):
        return [*warnings, *_list_cautions(councils)]
    if agreeing and len(agreeing) == len(councils) and is_confirmed_own(councils[0]):
        return _describe_genuine(agreeing)
    if councils and councils[0].verdict in AGREEING_VERDICTS:
        lines = [f"Validly signed, and it agrees with your copy of {quote_name(brief.council)}."]
        unknown = [one.sentences[0] for one in councils if one.verdict == "unknown"]
        return [*lines, *unknown, *_list_cautions(councils)]
    # A trace's signatures lead back to the founding, which gives the id. A certificate only states one.
    is_joined = is_trace and bool(councils) and councils[0].joined
    lines = _describe_unconfirmed(brief, seal_step, has_seal=has_seal, is_joined=is_joined)
    if comparison.has_failed:
        return [*lines, *comparison.sentences]
    confirmed = [f"Your copy confirms only a part. {one.sentences[0]}" for one in agreeing]
    return [*lines, *confirmed, *_list_cautions(councils)]


def _list_warnings(councils: Sequence[CouncilComparison]) -> list[str]:
    gravest_first = [one for verdict in WARNING_VERDICTS for one in councils if one.verdict == verdict]
    return [line for one in gravest_first for line in _describe_warning(one)]


def _describe_warning(council: CouncilComparison) -> list[str]:
    first, *reasons = council.sentences
    return [f"Warning: {first}", *reasons]


def _describe_genuine(councils: Sequence[CouncilComparison]) -> list[str]:
    """Word the verdict on a file whose every council has a copy here that agrees, the first being the reader's own."""
    own = councils[0]
    cautions = _list_cautions(councils)
    if OLDER_THAN_COPY in cautions:
        cautions.remove(OLDER_THAN_COPY)
        return [f"Genuine, but out of date: your copy is newer. {own.sentences[0]}", *cautions]
    return [f"Genuine: your copy agrees, and shows no later change. {own.sentences[0]}", *cautions]


def _describe_unconfirmed(brief: Brief, seal_step: str | None, *, has_seal: bool, is_joined: bool) -> list[str]:
    """Word the verdict on a file whose first council has no copy here."""
    name = quote_name(brief.council)
    if has_seal:
        return [f"Validly signed, with the seal that you typed for {name}."]
    if is_joined:
        return [f"Validly signed, and {name} has your federation's id. You have no copy of it to compare with."]
    advice = [] if seal_step is None else [f"Get its seal from the council, not from the sender, and {seal_step}"]
    return [f"Validly signed, but anyone can call a council {name}.", *advice]


def _list_cautions(councils: Sequence[CouncilComparison]) -> list[str]:
    """Return the cautions about those of a file's councils that agree with their copies."""
    lines: list[str] = []
    for council in councils:
        cautions = council.sentences[_AGREEMENT_LENGTH:] if council.verdict in AGREEING_VERDICTS else []
        if cautions and len(councils) > 1:
            # A caution says "it", and only the first sentence names the council.
            cautions = [" ".join([council.sentences[0], *cautions])]
        lines += cautions
    return lines


def _list_caveats(brief: Brief, unproved: Sequence[str], councils: Sequence[CouncilComparison] | None) -> list[str]:
    """Return the warnings about this file, and then the routine caveats in one line.

    councils: how the file compares with this computer's copies. None if it is such a copy.
    """
    warnings = list(brief.warnings)
    routine = []
    places: dict[str, list[str]] = {}
    for claim in unproved:
        caveat = brief.routine.get(claim)
        if caveat is None:
            warnings.append(describe_unproved(claim))
        elif councils is not None and not caveat.is_confirmed(councils):
            routine.append(caveat.alone)
        elif caveat.place:
            places.setdefault(caveat.when_confirmed, []).append(caveat.place)
        else:
            routine.append(caveat.when_confirmed)
    routine += [f"Within {TERMINAL_LANGUAGE.format_list(names)}, {rest}" for rest, names in places.items()]
    line = " ".join(dict.fromkeys(filter(None, routine)))
    return [*warnings, line] if line else warnings
