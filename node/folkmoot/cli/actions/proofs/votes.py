"""Check the certificate of one vote, or the proof of an assembly with all its votes, and word the findings."""

from collections.abc import Sequence, Set
from dataclasses import replace
from typing import Any, Final

from folkmoot.cli.actions.proofs.report import (
    MAX_TITLE,
    NO_TITLE,
    Brief,
    ProofReport,
    describe_owner,
    describe_unproved,
    list_findings,
    quote_name,
    quote_wording,
    refuse_damaged_file,
    refuse_unknown_rules,
)
from folkmoot.cli.actions.proofs.short_caveats import VOTE_CAVEATS
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.formatting import clean_text, one_line, pluralize
from folkmoot.errors import Refused
from folkmoot.formats.documents.assembly_proof import (
    count_needed_turnout,
    describe_conditions,
    describe_invitation,
    is_withdrawn,
)
from folkmoot.formats.documents.certificate_file import (
    describe_certificate,
    has_text_around,
    list_agenda_titles,
    read_certificate_file,
)
from folkmoot.formats.documents.minutes import format_long_date
from folkmoot.formats.documents.proof_limits import (
    EFFECT_UNPROVED,
    complete_findings,
    is_of_communes,
    list_unseated_winners,
)
from folkmoot.formats.documents.result_explanation import format_approval
from folkmoot.formats.documents.voting_period import describe_late_close, describe_period, find_proved_end
from folkmoot.support.library_check import check_libsodium
from folkmoot_protocol.council.assembly.assembly_file import (
    AssemblyVote,
    is_assembly_file,
    read_assembly_file,
    verify_assembly,
)
from folkmoot_protocol.council.charter import UnknownRules
from folkmoot_protocol.council.voting.certificate import NO_VOTES, Certificate, CertificateFindings, verify_certificate
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.council.voting.seal import compute_seal
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import decode_envelope

_UNFINISHED: Final = "That there was no later vote on this item: the votes in the file do not finish it."
_TEXT_AROUND: Final = "The text before and after the proof in this file: it was not checked."
_NO_FINDINGS: Final = CertificateFindings((), ())


def check_votes(
    data: bytes, seals: Set[str], tellers: frozenset[bytes] | None = None, *, repeats_findings: bool = False
) -> ProofReport:
    """Check a certificate, CBOR or JSON, or the proof of an assembly. The report has a refusal if it is invalid.

    seals, tellers: the seals and the tellers' keys that the reader typed.
    repeats_findings: whether each vote of an assembly also lists the findings that all have in common.
    """
    check_libsodium()
    is_assembly = is_assembly_file(data)
    try:
        if is_assembly:
            return _check_assembly(data, seals, tellers, repeats_findings)
        limits = [_TEXT_AROUND] if has_text_around(data) else []
        return _check_certificate(read_certificate_file(data), seals, tellers, limits)
    except UnknownRules as rules:
        report = _refuse(refuse_unknown_rules(str(rules)))
    except Malformed as fault:
        report = _refuse(refuse_damaged_file(fault))
    return replace(report, kind="assembly") if is_assembly else report


def _refuse(refusal: Refused, findings: CertificateFindings = _NO_FINDINGS) -> ProofReport:
    reason = {"rule": refusal.rule, "message": refusal.message}
    return ProofReport(
        "certificate",
        {"ok": False, "refusal": reason, "reads": None, "late_end": None},
        proved=findings.proved,
        unproved=findings.unproved,
        refusal=Refused(refusal.rule, clean_text(refusal.message)),
    )


def _check_certificate(
    file: Certificate, seals: Set[str], tellers: frozenset[bytes] | None, limits: Sequence[str]
) -> ProofReport:
    """Check one certificate. limits: what else is not proved, because of the file that it came in."""
    findings = complete_findings(verify_certificate(file, tellers), seals)
    if findings.refusal is not None:
        report = _refuse(Refused(findings.refusal.rule, f"This certificate proves nothing: {findings.refusal.message}"))
        return replace(report, fields=_to_json(findings, None))
    findings = replace(findings, unproved=(*findings.unproved, *limits))
    certificate = findings.verified
    assert certificate is not None
    try:
        summary = describe_certificate(certificate)
    except UnknownRules as rules:
        return _refuse(refuse_unknown_rules(str(rules)), findings)
    if certificate.assembly is None:
        conditions = describe_period(certificate)
    else:
        conditions = list(describe_conditions(certificate))
    quoted = _correct_words(certificate, describe_certificate(certificate, format_label=quote_name))
    return ProofReport(
        "certificate",
        _to_json(findings, summary),
        summary=[f"This is the proof of one vote. Its signatures are valid, and {_describe_recount(findings)}."],
        seals=_list_seals([certificate]),
        whose=_describe_council([certificate], summary, seals),
        decided=[*_describe_result(quoted), *(f"  {line}" for line in conditions), *_describe_wording(summary)],
        proved=findings.proved,
        unproved=findings.unproved,
        checked=certificate,
        of_communes=is_of_communes(certificate),
        footer=[f"Record {summary['record']}", *_describe_tellers(summary, is_known=tellers is not None)],
        brief=Brief(certificate.charter["name"], _summarize_vote(certificate, quoted), VOTE_CAVEATS),
    )


def _is_approval(certificate: Certificate) -> bool:
    return decode_envelope(certificate.opening).operation.body.get("endorses") is not None


def _summarize_vote(certificate: Certificate, summary: dict[str, Any]) -> list[str]:
    """Return a vote's result in one line, and then whatever limits its meaning."""
    title = quote_name(summary["title"]) if summary["title"] else NO_TITLE
    lines = [f"{title} ({format_long_date(summary['deadline'])}): {_describe_count(summary)}"]
    if "committee" in certificate.fields():
        committee = quote_name(certificate.fields()["committee"][0])
        lines.append(f"The committee {committee} decided this, not the council.")
    if summary["equal"]:
        lines.append(f"With one vote per person: {summary['equal']}.")
    return [*lines, *(f"  {sentence}" for sentence in (*summary["ties"], *describe_late_close(certificate)))]


def _summarize_assembly(
    votes: Sequence[tuple[AssemblyVote, dict[str, Any] | None]], unvoted: Sequence[int], shared: Sequence[str]
) -> list[str]:
    """Return each vote's result, with the caveats that are not `shared` by all votes.

    votes: each with its summary, which is None if its certificate was refused.
    """
    valid = [vote for vote, summary in votes if summary is not None]
    lines = []
    for vote, summary in votes:
        if summary is None:
            continue
        quoted = describe_certificate(vote.certificate, format_label=quote_name)
        unseated = [quote_name(name) for name in _list_unseated(vote)]
        shown = replace(vote, lapsed=vote.lapsed and quote_name(vote.lapsed))  # A teller can give any reason.
        result, *notes = _summarize_vote(vote.certificate, _apply_effect(shown, quoted, unseated))
        notes += [describe_unproved(claim) for claim in vote.findings.unproved if claim not in shared]
        lines += [f"{_format_heading(vote, summary, valid)}, {result}", *(f"  {note}" for note in notes)]
    return [*lines, *(f"Item {item + 1} has no vote in the file." for item in unvoted)]


def _describe_recount(findings: CertificateFindings) -> str:
    if NO_VOTES in findings.unproved:
        return "it has no votes to count again"
    doubts = findings.doubts
    if doubts.unowned or doubts.unasked or doubts.unopened:
        return "the votes that were counted give this result, but some of the listed votes were left out"
    return "its votes give this result"


def _check_assembly(
    data: bytes, seals: Set[str], tellers: frozenset[bytes] | None, repeats_findings: bool
) -> ProofReport:
    findings = verify_assembly(read_assembly_file(data), tellers)
    votes = []
    problems = list(findings.problems)
    unfinished = {doubt.item for doubt in findings.doubts if doubt.kind == "later"}
    for vote in findings.votes:
        completed = complete_findings(vote.findings, seals, in_assembly_file=True, item=vote.agenda_item)
        if vote.item in unfinished and completed.refusal is None:
            completed = replace(completed, unproved=(_UNFINISHED, *completed.unproved))
        if completed.refusal is not None and vote.findings.refusal is None:
            problems.append(f"Item {vote.item + 1}: {completed.refusal.message}")
        summary = None if completed.verified is None else describe_certificate(completed.verified)
        votes.append((replace(vote, findings=completed), summary))
    valid = [vote for vote, _ in votes if vote.findings.refusal is None]
    summaries = [summary for _, summary in votes if summary is not None]
    titles = list_agenda_titles(valid[0].certificate) if valid else []
    unvoted = sorted(set(range(len(titles))) - {vote.item for vote, _ in votes})
    proved = _list_shared([vote.findings.proved for vote in valid])
    unproved = _list_shared([vote.findings.unproved for vote in valid])
    shared = set() if repeats_findings else {*proved, *unproved}
    decided = [line for vote, summary in votes for line in _describe_vote(vote, summary, valid, shared)]
    for item in unvoted:
        decided += [f"Item {item + 1}", _format_title(titles[item]), "  The file has no vote on this item."]
    rows = [_vote_to_json(vote, summary, valid) for vote, summary in votes]
    certificates = [vote.certificate for vote in valid]
    by_tellers = {str(one["tellers"]): one for one in summaries}
    warning = Refused("assembly-file", f"Read this before you rely on the file: {clean_text(' '.join(problems))}")
    brief = None
    if valid:
        brief = Brief(valid[0].certificate.charter["name"], _summarize_assembly(votes, unvoted, unproved), VOTE_CAVEATS)
    verdict = (
        "It has problems: see the end." if problems else f"It has {pluralize(len(valid), 'vote')}, validly signed."
    )
    return ProofReport(
        "assembly",
        {"ok": not problems, "problems": problems, "votes": rows, "unvoted": unvoted},
        summary=[f"This is the proof of an assembly. {verdict}"],
        seals=_list_seals(certificates),
        whose=_describe_council(certificates, summaries[0], seals) if valid else (),
        decided=decided,
        proved=proved,
        unproved=unproved,
        checked=findings.verified if valid and len(valid) == len(votes) else None,
        footer=[line for one in by_tellers.values() for line in _describe_tellers(one, is_known=tellers is not None)],
        refusal=warning if problems else None,
        brief=brief,
    )


def _list_shared(groups: Sequence[Sequence[str]]) -> list[str]:
    """List the sentences that are in every group."""
    if not groups:
        return []
    return [sentence for sentence in groups[0] if all(sentence in group for group in groups)]


def _list_seals(certificates: Sequence[Certificate]) -> list[str]:
    records = (certificate.fields() for certificate in certificates)
    return list(dict.fromkeys(compute_seal(record["council"], record["tellers"]) for record in records))


def _describe_council(certificates: Sequence[Certificate], summary: dict[str, Any], seals: Set[str]) -> list[str]:
    """Say whose valid certificates these are. summary: that of the first."""
    first = certificates[0]
    voters = "Could vote, counting each commune as one" if is_of_communes(first) else "Members who could vote"
    return [
        *describe_owner(first.charter["name"], summary["council"], _list_seals(certificates), seals),
        f"  {voters}: {summary['people']}",
        *(() if first.assembly is None else describe_invitation(first)),
    ]


def _describe_vote(
    vote: AssemblyVote, summary: dict[str, Any] | None, votes: Sequence[AssemblyVote], shared: Set[str]
) -> list[str]:
    """Describe one vote of an assembly.

    summary: None if its certificate was refused.
    votes: all in its file that have a valid certificate.
    shared: the findings to leave out, because they are stated once for all votes.
    """
    if summary is None:
        return [f"Item {vote.item + 1}", "  The certificate of this vote proves nothing."]
    unseated = [quote_name(name) for name in _list_unseated(vote)]
    labelled = describe_certificate(vote.certificate, format_label=quote_name)
    shown = replace(vote, lapsed=vote.lapsed and quote_name(vote.lapsed))
    result = _describe_result(
        _apply_effect(shown, labelled, unseated), is_settled=vote.is_applied and not vote.is_referred
    )
    lines = [_format_heading(vote, summary, votes), *result]
    if unseated:
        lines.append(f"  The council's log does not give the role to: {one_line(', '.join(unseated), MAX_TITLE)}.")
    lines += [f"  {line}" for line in describe_conditions(vote.certificate, votes)]
    proved = [sentence for sentence in vote.findings.proved if sentence not in shared]
    unproved = [sentence for sentence in vote.findings.unproved if sentence not in shared]
    indent = "  " if shared else ""
    return [*lines, *_describe_wording(summary), *(indent + line for line in list_findings(proved, unproved))]


def _format_heading(vote: AssemblyVote, summary: dict[str, Any], votes: Sequence[AssemblyVote]) -> str:
    """Name a valid vote of an assembly by its item and round. votes: all valid ones."""
    item = vote.agenda_item
    heading = f"Item {vote.item + 1}"
    has_others = sum(other.item == vote.item for other in votes) > 1
    if has_others and (summary["outcome"] != "decided" or (vote.lapsed and vote.step is None)):
        return f"{heading}, a vote that did not count"
    has_rounds = item is not None and bool(item.seats or item.changeable)
    if vote.step is not None and (vote.step or has_others) and has_rounds:
        return f"{heading}, round {vote.step + 1}"
    return heading


def _list_unseated(vote: AssemblyVote) -> list[str]:
    is_seating = not vote.lapsed and (vote.step is not None or bool(vote.winners))
    return list_unseated_winners(vote.certificate, vote.winners) if is_seating else []


def _apply_effect(vote: AssemblyVote, summary: dict[str, Any], unseated: Sequence[str]) -> dict[str, Any]:
    """Return the summary of a vote in an assembly, with what became of its result in place of the mere count."""
    if vote.lapsed:
        # The count is still shown, but nothing that reads like a decision.
        counts = [line for line in summary["explanation"] if not line.startswith("Needed:")]
        words = f"This has no effect: {vote.lapsed}."
        return {**summary, "words": words, "figures": "", "explanation": counts, "ties": []}
    if unseated and not vote.winners:
        return {**summary, "words": "No one is elected.", "figures": ""}
    if unseated:
        seated = [name for name in summary["elected"] if name not in unseated]
        return {**summary, "words": f"Elected: {', '.join(seated)}.", "figures": ""}
    return _correct_words(vote.certificate, summary)


def _correct_words(certificate: Certificate, summary: dict[str, Any]) -> dict[str, Any]:
    """Return the summary of a vote, which says so if an assembly withdrew it.

    At a terminal, that of an endorsement gets its count in words, as `approval`.
    """
    if certificate.assembly is not None and is_withdrawn(certificate):
        return {**summary, "words": "This vote was withdrawn."}
    if summary["outcome"] != "decided":
        return summary
    record = read_decision(certificate.record)
    if _is_approval(certificate) and is_read_at_terminal() and (approval := format_approval(record)):
        return {**summary, "approval": approval, "equal": None}
    return summary


def _describe_count(summary: dict[str, Any]) -> str:
    if "approval" in summary:
        return f"{summary['words']} {summary['approval']}."
    is_redundant = summary["outcome"] != "decided" or summary["figures"].casefold() in summary["words"].casefold()
    figures = "" if is_redundant else f" {summary['figures']};"
    is_uncounted = summary["drawn"] or summary["outcome"] == "lapsed"
    voted = "" if is_uncounted else f" {summary['voted']} of {summary['people']} voted."
    return f"{summary['words']}{figures}{voted}"


def _describe_result(summary: dict[str, Any], *, is_settled: bool = False) -> list[str]:
    sentences = [_describe_count(summary)]
    if summary["outcome"] == "decided" and not is_settled:
        sentences.append(f"This is only the count. {EFFECT_UNPROVED}")
    sentences += summary["explanation"]
    sentences += [f"{group}." for group in (*summary["classes"], *summary["weights"])]
    if summary["equal"]:
        sentences.append(f"With one vote per person: {summary['equal']}.")
    return [_format_title(summary["title"]), *(f"  {sentence}" for sentence in (*sentences, *summary["ties"]))]


def _format_title(title: str | None) -> str:
    return quote_name(title) if title else NO_TITLE


def _describe_wording(summary: dict[str, Any]) -> list[str]:
    return ["  The text of the question:", *quote_wording(summary["text"])] if summary["text"] else []


def _describe_tellers(summary: dict[str, Any], *, is_known: bool) -> list[str]:
    """List the tellers' keys, and mark those that signed. is_known: whether the reader typed these keys."""
    keys = "the keys that you entered" if is_known else "their keys"
    lines = [f"The counting computers, by {keys}:"]
    for teller in summary["tellers"]:
        mark = ", signed" if teller["signed"] else ""
        lines.append(f"  {teller['key']}{mark}")
    return lines


def _vote_to_json(vote: AssemblyVote, summary: dict[str, Any] | None, votes: Sequence[AssemblyVote]) -> dict[str, Any]:
    needed = None if vote.findings.refusal else count_needed_turnout(vote.certificate, votes)._asdict()
    return {"item": vote.item, "lapsed": vote.lapsed, "needed": needed, **_to_json(vote.findings, summary)}


def _to_json(findings: CertificateFindings, summary: dict[str, Any] | None) -> dict[str, Any]:
    refusal = findings.refusal
    return {
        "ok": refusal is None,
        "refusal": None if refusal is None else {"rule": refusal.rule, "message": refusal.message},
        "proved": list(findings.proved),
        "unproved": list(findings.unproved),
        "reads": summary,
        "late_end": None if summary is None or findings.verified is None else find_proved_end(findings.verified),
    }
