"""Check a council's exported log, and say which decisions it proves."""

from collections.abc import Sequence, Set
from dataclasses import replace
from typing import Any, Final

import msgspec

from folkmoot.cli.actions.proofs.log_validity import report_validity
from folkmoot.cli.actions.proofs.report import (
    MAX_TITLE,
    NO_TITLE,
    Brief,
    ProofReport,
    ShortCaveat,
    describe_owner,
    quote_name,
)
from folkmoot.cli.terminal.formatting import now_ms, one_line, pluralize
from folkmoot.engine.councils.exported_council import open_exported_council
from folkmoot.engine.serialization.log_export import LogCheck
from folkmoot.errors import Refused
from folkmoot.formats.documents.minutes import format_long_date, format_long_time
from folkmoot.formats.documents.proof_limits import NO_SEAL, SEAL_MATCHES, WRONG_SEAL
from folkmoot.formats.documents.report_sheet import list_entry_lines
from folkmoot.formats.i18n.english import PRINTED_LANGUAGE
from folkmoot.support.name_matching import find_by_title
from folkmoot.views.messages.period_report import Period, describe_final_outcome, word_entry, word_posts, word_report
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.queries.period_report import build_period_report
from folkmoot.views.queries.tellers.seals import compute_council_seal, list_earlier_seals
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.views.schemas.period_report import PeriodReport, ReportEntry
from folkmoot.views.schemas.posts import PostHolder, PostResult
from folkmoot_protocol.council.charter import TELLER_PROFILES
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id

_LATEST: Final = 5
"""How many decisions are shown, unless the reader asks for one."""
_NOTHING_LATER: Final = (
    "That nothing was decided later. An old copy is just as valid. Ask a member for a new one: moot export FILE"
)
_ONLY_HISTORY: Final = "That this is the council's only history. Present or former counting computers could have signed another, with the same id and seal. A check on a member's computer compares the two."
_DATES: Final = "That the dates are true: each comes from the clock of the device that wrote the record. A member can add a later date to an old copy."
_EVERY_VOTE: Final = "That every vote was counted. One counting computer could sign alone, for all or part of this time, and could have left votes out. Each voter can check their own: moot trace TITLE"
_REPLACED: Final = (
    "That the council accepts its new counting computers: members replaced the old ones, which did not sign that."
)
_SEAL_UNUSED: Final = "That the counting computers with this seal accept this history: the file ends when they take over. Ask for a later copy."
_ABOVE_MISSING: Final = (
    "This file has the council's answers to its federation. For the outcomes, check the federation's log."
)
_LEFT_OUT: Final = "One computer counted alone, at least for a time, and could have left votes out."
_ROUTINE_CAVEATS: Final = {
    NO_SEAL: ShortCaveat(),
    _NOTHING_LATER: ShortCaveat(),
    _ONLY_HISTORY: ShortCaveat(),
    _DATES: ShortCaveat(),
    _EVERY_VOTE: ShortCaveat(_LEFT_OUT, f"{_LEFT_OUT} To check yours: moot trace TITLE"),
}


def report_log(checked: LogCheck, seals: Set[str], wanted: str | Period | None) -> ProofReport:
    """Return the report on a checked log, whose operations were kept.

    seals: those that the reader typed.
    wanted: the title or id of the decision that the reader asks about, a period, or None for the latest ones.
    """
    report = report_validity(checked)
    council = checked.state
    if report.refusal is not None or council is None:
        return report
    own_seals = [compute_council_seal(council), *list_earlier_seals(council)]
    if seals and seals.isdisjoint(own_seals):
        refusal = Refused("verify-seal", f"This log proves nothing about your council: {WRONG_SEAL.message}")
        return ProofReport("log", {**report.fields, "ok": False}, seals=own_seals, refusal=refusal)
    period = wanted if isinstance(wanted, Period) else Period()
    with open_exported_council(council, checked.envelopes, now_ms()) as source:
        found = build_period_report(source, council, *period.compute_times(PRINTED_LANGUAGE))
    entries = found.entries[::-1]
    decisions = [entry.decision for entry in entries]
    fields: dict[str, Any] = {}
    untitled = []
    if isinstance(wanted, Period):
        shown = found.entries
        fields["report"] = found
        decided = results = _describe_period(found, wanted)
    elif wanted is not None:
        shown = _find_entries(entries, wanted)
        missing = f"No decision in this file has the title “{one_line(wanted, MAX_TITLE)}”."
        decided = results = _describe_entries(shown) or [missing]
        untitled = _describe_untitled(decisions, [entry.decision for entry in shown])
    else:
        shown = [msgspec.structs.replace(entry, wording=[]) for entry in entries[:_LATEST]]
        extent = f"Shown: {len(shown)} of {len(entries)}, the newest first, without admissions. For any one, with its wording, add --decision TITLE."
        decided = [*_describe_entries(shown), extent] if shown else []
        results = _describe_latest(decisions, checked.last_time)
    warnings = [f"{pluralize(found.unreadable, 'decision')} could not be described."] if found.unreadable else []
    name = council.charter.name
    is_of_communes = bool(council.head.seats) and all(one.seat is not None for one in council.head.members.values())
    members = "Communes" if is_of_communes else "Members"
    shown_seals = [seal for seal in own_seals if seal == own_seals[0] or seal in seals]
    rows = [_to_json(entry) for entry in shown]
    return replace(
        report,
        fields={**report.fields, "name": name, "decisions": rows, **fields},
        summary=[*report.summary, f"This is a council's history up to {format_long_time(checked.last_time)}."],
        seals=own_seals,
        whose=[
            *describe_owner(name, format_operation_id(council.id), shown_seals, seals),
            f"  {members} at the end of the file: {len(council.head.members)}",
        ],
        decided=[*decided, *warnings] or ["Nothing yet, apart from admitting members."],
        proved=[
            "Everything in the file was signed by those who had the right to, and followed the council's rules.",
            *(
                ["The titles and wordings shown are those that the members signed or voted on."]
                if shown or fields
                else []
            ),
            *([SEAL_MATCHES] if seals else []),
        ],
        unproved=[*untitled, *_list_limits(council, seals, own_seals[0])],
        checked=council,
        brief=Brief(name, results, _ROUTINE_CAVEATS, [*warnings, *report.footer]),
    )


def _describe_period(report: PeriodReport, period: Period) -> list[str]:
    sheet = word_report(msgspec.structs.replace(report, max_reported=None), period, PRINTED_LANGUAGE)
    notes = [] if report.max_reported is None else [_ABOVE_MISSING]
    posts = [
        msgspec.structs.replace(
            post, post=quote_name(post.post), council_name=quote_name(post.council_name), holders=_quote(post.holders)
        )
        for post in report.posts
    ]
    holders = [line for entry in word_posts(posts, PRINTED_LANGUAGE) for line in list_entry_lines(entry)]
    return [f"{sheet.title}.", *sheet.notes, *notes, *_describe_entries(report.entries), *holders]


def _quote(holders: Sequence[PostHolder]) -> list[PostHolder]:
    return [
        msgspec.structs.replace(one, name=quote_name(one.name), commune_name=quote_name(one.commune_name))
        for one in holders
    ]


def _quote_post_result(result: PostResult) -> PostResult:
    post = quote_name(result.post)[1:-1]  # The report adds the quotation marks.
    return msgspec.structs.replace(result, post=post, winners=_quote(result.winners))


def _describe_entries(entries: Sequence[ReportEntry]) -> list[str]:
    """Word entries as the report does, and say which still stand. No title can pass for a sentence of the check."""
    lines = []
    for entry in entries:
        decision = _quote_options(entry.decision)
        title = _quote_title(decision)
        options = [quote_name(option)[1:-1] for option in entry.options]  # The report adds the quotation marks.
        quoted = msgspec.structs.replace(
            entry,
            decision=msgspec.structs.replace(decision, title=title),
            options=options,
            post_result=None if entry.post_result is None else _quote_post_result(entry.post_result),
        )
        lines += list_entry_lines(word_entry(quoted, PRINTED_LANGUAGE))
        is_last_word = entry.post_result is None or entry.post_result.state == "current"
        lines += ["  It still stands at the end of this file."] if is_last_word and _is_standing(decision) else []
    return lines


def _describe_untitled(decisions: Sequence[DecidedAnswer], shown: Sequence[DecidedAnswer]) -> list[str]:
    """Say which decisions a search by title could not examine. Anyone can take a title out of a log."""
    untitled = [one for one in decisions if not one.title and one.sort != "motion" and one not in shown]
    if not untitled:
        return []
    dates = list(dict.fromkeys(format_long_date(one.time) for one in untitled))
    when = ", ".join(dates[:_LATEST]) + (", and earlier" if len(dates) > _LATEST else "")
    count = pluralize(len(untitled), "decision")
    return [
        f"That no other decision is about the same matter: the file lacks the title of {count} ({when}). Ask a member what was decided then."
    ]


def _describe_latest(decisions: Sequence[DecidedAnswer], last_time: int) -> list[str]:
    """Say how far a log goes, and what its latest decision was."""
    extent = f"It has {pluralize(len(decisions), 'decision')}, reportedly until {format_long_date(last_time)}."
    if not decisions:
        return [extent]
    latest = decisions[0]
    title = _quote_title(latest)
    return [f"{extent} The latest:", f"{title}: {describe_final_outcome(_quote_options(latest), PRINTED_LANGUAGE)}"]


def _quote_options(decision: DecidedAnswer) -> DecidedAnswer:
    """Return a decision whose options and needs cannot pass for a sentence of the check."""
    result = decision.brief
    if result is None:
        return decision
    elected = [quote_name(name) for name in result.elected]
    marks = result.marks and {quote_name(name): mark for name, mark in result.marks.items()}
    given = [msgspec.structs.replace(need, name=need.name and quote_name(need.name)) for need in result.given]
    quoted = msgspec.structs.replace(result, elected=elected, marks=marks, given=given)
    return msgspec.structs.replace(decision, brief=quoted, assessment=None)


def _find_entries(entries: Sequence[ReportEntry], title: str) -> list[ReportEntry]:
    return find_by_title(
        entries,
        title,
        lambda one: [one.decision.title, _format_title(one.decision)],
        lambda one: [one.decision.id, one.ballot or one.decision.id],
    )


def _quote_title(decision: DecidedAnswer) -> str:
    """Return a decision's title in quotation marks, or else its description, which can contain people's names."""
    if decision.title:
        return quote_name(decision.title)
    description = _format_title(decision)
    return description if description == NO_TITLE else quote_name(description, len(description))


def _format_title(decision: DecidedAnswer) -> str:
    if decision.title:
        return f"“{one_line(decision.title, MAX_TITLE)}”"
    return NO_TITLE if decision.sort == "ballot" and decision.kind is None else capitalize(decision.words)


def _is_standing(decision: DecidedAnswer) -> bool:
    """Return whether a decision has taken effect, and nothing in the log has ended it."""
    result = decision.brief
    if result is not None and (not result.is_decision or result.waits or result.returned or result.ended):
        return False
    return decision.ended is None and not decision.waits and decision.kind not in ("referred", "returned", "carried")


def _to_json(entry: ReportEntry) -> dict[str, Any]:
    wording = "\n\n".join(filter(None, entry.wording))
    return {"decision": entry.decision, "stands": _is_standing(entry.decision), "wording": wording or None}


def _list_limits(council: Council, seals: Set[str], latest_seal: str) -> list[str]:
    is_ever_alone = any(TELLER_PROFILES[link.profile].f == 0 for link in council.branch.links)
    changes = [effect for link in council.branch.links for effect in link.effects if effect["kind"] == "tellers"]
    # Tellers do not sign the epoch that appoints them, so any history can end with the true seal.
    ends_with_change = any(effect["kind"] == "tellers" for effect in council.branch.links[-1].effects)
    limits = {
        NO_SEAL: not seals,
        _REPLACED: any(change.get("by") == "members" for change in changes),
        _SEAL_UNUSED: ends_with_change and latest_seal in seals,
        "That the later counting computers are the council's: you typed an earlier seal. Ask for the present one.": (
            bool(seals) and latest_seal not in seals
        ),
        _NOTHING_LATER: True,
        _ONLY_HISTORY: True,
        _DATES: True,
        _EVERY_VOTE: is_ever_alone and bool(council.ballot_box.ballots),
    }
    return [limit for limit, applies in limits.items() if applies]
