"""The short answer of `moot verify` at a terminal: the verdict, the result, and the warnings about this file.

Only the caveats that `Brief.routine` names are shortened. Any other one is printed in full, so a new one is never lost.
"""

from collections.abc import Sequence, Set
from typing import Final

from node.cli.actions.own_copy import Comparison, compare_with_own_copy
from node.cli.actions.proofs.report import (
    WARNING_VERDICTS,
    Brief,
    ProofReport,
    describe_unproved,
    print_report,
    quote_name,
)
from node.cli.terminal.context import CommandContext
from node.cli.terminal.formatting import clean_text, print_lines
from node.errors import Refused
from node.views.schemas.comparisons import OLDER_THAN_COPY, CouncilComparison

_MORE: Final = "For more, add --details."
_AGREEING: Final = ("yours", "followed")
_AGREEMENT_LENGTH: Final = 2
"""The number of sentences in which a comparison says that file and copy agree. Cautions follow them."""


def print_verdict(caller: CommandContext, report: ProofReport, seals: Set[str]) -> None:
    """Compare a checked file with this computer's copy, and print the short answer. Raise the refusal if there is one.

    seals: those that the reader typed.
    """
    if report.refusal is not None:
        if report.checked is not None:
            # A forger must not be able to hide the comparison behind a lesser problem.
            print_lines(map(clean_text, _list_warnings(compare_with_own_copy(caller, report.checked).councils)))
        raise _mention_details(report, report.refusal)
    if report.brief is None:
        print_report(caller, report)
        return
    if report.checked is None:
        verdict = list(report.summary[:1])
        is_confirmed = True
    else:
        comparison = compare_with_own_copy(caller, report.checked)
        verdict = _describe_verdict(report.brief, comparison, has_seal=bool(seals))
        is_confirmed = bool(comparison.councils) and all(one.verdict in _AGREEING for one in comparison.councils)
    caveats = _list_caveats(report.brief, report.unproved, is_confirmed=is_confirmed)
    print_lines(map(clean_text, [*verdict, *report.brief.results, *caveats, _MORE]))


def _mention_details(report: ProofReport, refusal: Refused) -> Refused:
    has_details = bool(report.faults or report.decided or report.proved or report.footer)
    if not has_details:
        return refusal
    return Refused(refusal.rule, f"{refusal.message} {_MORE}")


def _describe_verdict(brief: Brief, comparison: Comparison, *, has_seal: bool) -> list[str]:
    """Return the verdict's line, and then what else the comparison found."""
    councils = comparison.councils
    agreeing = [one for one in councils if one.verdict in _AGREEING]
    if warnings := _list_warnings(councils):
        return [*warnings, *_list_cautions(councils)]
    if agreeing and len(agreeing) == len(councils) and any(one.verdict == "yours" for one in agreeing):
        return _describe_genuine(agreeing)
    if councils and councils[0].verdict in _AGREEING:
        lines = [f"Validly signed, and it agrees with your copy of {quote_name(brief.council)}."]
        unknown = [one.sentences[0] for one in councils if one.verdict == "unknown"]
        return [*lines, *unknown, *_list_cautions(councils)]
    lines = _describe_unconfirmed(brief, has_seal=has_seal)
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
    """Word the verdict on a file whose every council has a copy here that agrees, one of them the reader's own."""
    own = next(one for one in councils if one.verdict == "yours")
    cautions = _list_cautions(councils)
    if OLDER_THAN_COPY in cautions:
        cautions.remove(OLDER_THAN_COPY)
        return [f"Genuine, but out of date: your copy is newer. {own.sentences[0]}", *cautions]
    return [f"Genuine: your copy agrees, and shows no later change. {own.sentences[0]}", *cautions]


def _describe_unconfirmed(brief: Brief, *, has_seal: bool) -> list[str]:
    """Word the verdict on a file whose first council has no copy here."""
    name = quote_name(brief.council)
    if has_seal:
        return [f"Validly signed, with the seal that you typed for {name}."]
    return [
        f"Validly signed, but anyone can call a council {name}.",
        "Get its seal from the council, not from the sender, and add --seal SEAL.",
    ]


def _list_cautions(councils: Sequence[CouncilComparison]) -> list[str]:
    """Return the cautions about those of a file's councils that agree with their copies."""
    lines: list[str] = []
    for council in councils:
        cautions = council.sentences[_AGREEMENT_LENGTH:] if council.verdict in _AGREEING else []
        if cautions and len(councils) > 1:
            # A caution says "it", and only the first sentence names the council.
            cautions = [" ".join([council.sentences[0], *cautions])]
        lines += cautions
    return lines


def _list_caveats(brief: Brief, unproved: Sequence[str], *, is_confirmed: bool) -> list[str]:
    """Return the warnings about this file, and then the routine caveats in one line.

    is_confirmed: whether a copy on this computer agrees with every council in the file.
    """
    warnings = list(brief.warnings)
    routine = []
    for claim in unproved:
        if claim not in brief.routine:
            warnings.append(describe_unproved(claim))
        elif is_confirmed:
            routine.append(brief.routine[claim].when_confirmed)
        else:
            routine.append(brief.routine[claim].alone)
    line = " ".join(dict.fromkeys(filter(None, routine)))
    return [*warnings, line] if line else warnings
