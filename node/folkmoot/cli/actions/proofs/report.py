"""The answer about any checked file: whose it is, what was decided, what is proved, and what is not."""

from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import dataclass, replace
from typing import Any, Final, Literal, NamedTuple

from folkmoot.cli.actions.own_copy import CheckedFile, compare_with_own_copy
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, one_line, print_json, print_lines, print_notes
from folkmoot.errors import Refused
from folkmoot.formats.documents.proof_limits import NO_SEAL, add_next_steps
from folkmoot.views.schemas.comparisons import CouncilComparison
from folkmoot_protocol.errors import Malformed

FileKind = Literal["log", "certificate", "assembly", "trace"]

MAX_TITLE: Final = 200
NO_TITLE: Final = "(the title is not in the file)"
_MAX_WORDING_LINES: Final = 40
_OTHER_KIND_RULES: Final = ("canonical", "certificate", "certificate-json", "size", "trace")
AGREEING_VERDICTS: Final = ("yours", "followed")
WARNING_VERDICTS: Final = ("contradicts", "other", "unconfirmed", "changed")
"""The comparisons that take the place of the verdict, the gravest first."""
FILE_ALONE: Final = "This list is about the file alone. For what this computer's copy adds, see above."
_PLAIN_QUOTES: Final = str.maketrans(dict.fromkeys('“”„‟"＂〝〞❝❞″ʺ˝', "'"))
_CLAIMED_NAME: Final = "A council that calls itself "


class ShortCaveat(NamedTuple):
    """A common caveat in few words. Empty if every file of its kind has it, which leaves it to the full text.

    when_confirmed: what is left of it if a copy on this computer agrees with the file.
    councils: the ids of those whose copies have to agree for that. Empty for all in the file.
    place: a council's quoted name, if `when_confirmed` continues "Within …,". Such councils share one sentence.
    """

    alone: str = ""
    when_confirmed: str = ""
    councils: frozenset[str] = frozenset()
    place: str = ""

    def is_confirmed(self, councils: Sequence[CouncilComparison]) -> bool:
        """Return whether each council that this is about has a copy here that agrees with the file."""
        concerned = [one for one in councils if not self.councils or one.council in self.councils]
        return bool(concerned) and all(one.verdict in AGREEING_VERDICTS for one in concerned)


@dataclass(frozen=True, slots=True)
class Brief:
    """What the short answer about a valid file needs, beside its report.

    council: the name of the file's first council.
    routine: a sentence of the report's `unproved` -> its short form.
    warnings: further ones about this file, which `unproved` lacks or which replace a sentence of it.
    """

    council: str
    results: Sequence[str]
    routine: Mapping[str, ShortCaveat]
    warnings: Sequence[str] = ()


@dataclass(frozen=True, slots=True)
class ProofReport:
    """What a check found. Its lines may contain any text from the file, and are cleaned when they are printed.

    summary: what kind of file this is, and what is proved, in short. Empty if nothing is.
    seals: those in the file.
    fields: the keys of `--json` that belong to this kind of file.
    checked: the contents to compare with this computer's copy. None unless their signatures are valid.
    footer: details that few readers need.
    faults, refusal: why the command fails after it has printed the rest, in detail and in short.
    brief: None if the file is refused, or if the whole report is short.
    of_communes: whether it is the certificate of a vote among communes.
    """

    kind: FileKind
    fields: dict[str, Any]
    summary: Sequence[str] = ()
    seals: Sequence[str] = ()
    whose: Sequence[str] = ()
    decided: Sequence[str] = ()
    proved: Sequence[str] = ()
    unproved: Sequence[str] = ()
    checked: "CheckedFile | None" = None
    footer: Sequence[str] = ()
    faults: Sequence[str] = ()
    refusal: Refused | None = None
    brief: Brief | None = None
    of_communes: bool = False


def refuse_unknown_rules(rules: str) -> Refused:
    """Return the refusal for a file that could only be checked in part."""
    return Refused(
        "verify-rules",
        f"The council uses rules that this version of Folkmoot does not know ({clean_text(rules)}). Install the latest version to check everything.",
    )


def refuse_damaged_file(fault: Malformed) -> Refused:
    """Return the refusal for a file that cannot be read."""
    if fault.rule == "cbor":
        return Refused(fault.rule, "This file is incomplete or damaged, so it proves nothing. Copy it again.")
    if fault.rule == "content-hash":
        return Refused(fault.rule, "A text in this file was changed after it was signed, so the file proves nothing.")
    cause = "is of another kind, or damaged" if fault.rule in _OTHER_KIND_RULES else "was changed or damaged"
    return Refused(fault.rule, f"This file {cause}, so it proves nothing: {clean_text(fault.message)}")


def describe_owner(name: str, council: str, seals: Iterable[str], typed: Set[str]) -> list[str]:
    """Say whose file this is. Its name is only a claim, unless it has a seal that the reader typed."""
    name = quote_name(name)
    lines = [name if typed else _CLAIMED_NAME + name, f"  Its id: {council}"]
    for seal in seals:
        if seal in typed:
            note = "as you typed it"
        elif typed:
            note = "not the one that you typed"
        else:
            note = "not compared"
        lines.append(f"  Seal in this file: {seal} ({note})")
    return lines


def quote_name(name: str, limit: int = MAX_TITLE) -> str:
    """Return a council's name or a title in quotation marks that its own text cannot close."""
    plain = one_line(name, limit).translate(_PLAIN_QUOTES)
    return f"“{plain}”"


def quote_wording(text: str) -> list[str]:
    """Return a member's text with a mark before each line, so that none can pass for a finding."""
    lines = [f"  > {line}" for line in text.splitlines() if line.strip()]
    if len(lines) <= _MAX_WORDING_LINES:
        return lines
    return [*lines[:_MAX_WORDING_LINES], f"  Only the first {_MAX_WORDING_LINES} lines are shown."]


def describe_unproved(claim: str) -> str:
    """Return a sentence of `ProofReport.unproved` so that it needs no heading."""
    return f"Not proved: {claim[:1].lower()}{claim[1:]}"


def list_findings(proved: Sequence[str], unproved: Sequence[str], *, of_communes: bool = False) -> list[str]:
    """Return the lines of what is proved and what is not, each under its heading."""
    return [
        *_list_section("Proved:", proved),
        *_list_section("Not proved:", add_next_steps(unproved, of_communes=of_communes)),
    ]


def _list_section(heading: str, lines: Sequence[str], indent: str = "  ") -> list[str]:
    return [heading, *(f"{indent}{line}" for line in lines)] if lines else []


def is_confirmed_own(council: CouncilComparison) -> bool:
    """Return whether the copy agrees with the file, and is of the reader's own council or of a federation above it."""
    return council.verdict == "yours" or (council.verdict == "followed" and council.joined)


def add_comparison(caller: CommandContext, report: ProofReport) -> ProofReport:
    """Return the report with what this computer's own copy says about the file, if anything."""
    if report.checked is None:
        return report
    councils, sentences, _ = compare_with_own_copy(caller, report.checked)
    if not councils:
        return replace(report, whose=[*sentences, *report.whose])
    warnings = [f"Warning: {one.sentences[0]}" for one in councils if one.verdict in WARNING_VERDICTS]
    summary = [*report.summary, *warnings]
    if is_read_at_terminal():  # Programs keep every line, and the first in its place.
        summary = [*warnings, *report.summary]
        report = replace(report, unproved=list(_list_remaining_doubts(report, councils)))
        # A seal would add nothing about whose file it is.
        if all(is_confirmed_own(one) or one.verdict == "other" for one in councils):
            report = replace(report, unproved=[line for line in report.unproved if line != NO_SEAL])
        if all(map(is_confirmed_own, councils)):
            report = replace(report, whose=[line.removeprefix(_CLAIMED_NAME) for line in report.whose])
    return replace(
        report,
        summary=summary,
        fields={**report.fields, "own_copy": councils},
        whose=["Compared with this computer's copy:", *(f"  {one}" for one in sentences), *report.whose],
    )


def _list_remaining_doubts(report: ProofReport, councils: Sequence[CouncilComparison]) -> Iterator[str]:
    """Yield what is not proved, less the doubts about single councils of a trace that their copies have settled."""
    for claim in report.unproved:
        caveat = None if report.brief is None else report.brief.routine.get(claim)
        if caveat is None or not caveat.councils or not caveat.is_confirmed(councils):
            yield claim
        elif caveat.place:
            yield f"That every vote was counted. Within {caveat.place}, {caveat.when_confirmed}"
        elif caveat.when_confirmed:
            yield claim


def report_to_json(report: ProofReport) -> dict[str, Any]:
    """Return the report as `--json` prints it."""
    findings = {"proved": list(report.proved), "unproved": list(report.unproved)}
    return {**findings, **report.fields, "kind": report.kind, "seals": list(report.seals)}


def print_report(caller: CommandContext, report: ProofReport, *, indent: str = "  ") -> None:
    """Compare a checked file with this computer's copy, and print the report. Then raise its refusal if it has one.

    indent: for the lines on whose file it is and what was decided.
    """
    report = add_comparison(caller, report)
    if caller.as_json:
        print_json(report_to_json(report))
    else:
        print_lines(map(clean_text, _list_lines(report, indent)))
    print_notes(map(clean_text, report.faults))
    if report.refusal is not None:
        raise report.refusal


def _list_lines(report: ProofReport, indent: str) -> list[str]:
    note = [FILE_ALONE] if "own_copy" in report.fields else []
    sections = [
        list(report.summary),
        _list_section("Whose it is:", report.whose, indent),
        _list_section("What was decided:", report.decided, indent),
        list_findings(report.proved, ()),
        list_findings((), [*note, *report.unproved], of_communes=report.of_communes),
    ]
    lines = [line for section in sections if section for line in ("", *section)][1:]
    return [*lines, *([""] if report.footer and report.whose else []), *report.footer]
