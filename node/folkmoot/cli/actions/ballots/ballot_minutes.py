"""Build the minutes of a ballot from its signed result, which is checked first."""

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from folkmoot.cli.actions.ballots.ballot_phrases import (
    describe_classes,
    describe_no_effect,
    format_options,
    quoted_title,
)
from folkmoot.cli.actions.minutes_parts import (
    MAX_TITLE_LENGTH,
    describe_endorsers,
    format_assignment,
    format_version_text,
    get_endorsement,
    shorten_text,
)
from folkmoot.cli.terminal.formatting import clean_text, now_ms, one_line
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.formats.documents.result_explanation import list_bars
from folkmoot.formats.i18n.english import PRINTED_LANGUAGE
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.messages.ballots.ballot_outcomes import describe_result
from folkmoot.views.messages.ballots.strongly_affected import describe_affected_votes
from folkmoot.views.messages.federation.delegate_wording import adapt_language
from folkmoot.views.messages.federation.post_holders import describe_post_result
from folkmoot.views.messages.federation.shared_votes import PARTS_NOTE
from folkmoot.views.messages.motions.effect_lines import format_row
from folkmoot.views.messages.reader_context import Reader, capitalize
from folkmoot.views.schemas import CouncilAnswer, EpochAnswer
from folkmoot.views.schemas.ballots import BallotAnswer, ResultAnswer
from folkmoot.views.schemas.effects import EffectRow
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot_protocol.ids import format_did_key, parse_operation_id

if TYPE_CHECKING:
    from folkmoot.formats.documents.minutes import Minutes
    from folkmoot_protocol.council.voting.certificate import Certificate

_MAX_ROUND_LINES = 20
"""The largest number of sentences about counting rounds that fits on one sheet."""


def _list_changes(rows: Sequence[EffectRow]) -> tuple[list[str], ...]:
    return tuple(format_row(row, TERMINAL_LANGUAGE) for row in rows)


def _describe_quorum(answer: BallotAnswer) -> str:
    from folkmoot_protocol.secret_ballots.threshold_encryption import MIN_VOTES

    if answer.needed_turnout:
        return f"The charter requires at least {answer.needed_turnout}."
    if answer.secret and answer.quorum_needed == MIN_VOTES:  # Its share alone may be fewer.
        return f"This secret vote requires at least {MIN_VOTES} of them."
    source = "This vote" if "quorum" in answer.question.settings else "The charter"
    return f"{source} requires {answer.quorum} of them, which is {answer.quorum_needed}."


def build_ballot_minutes(client: Client, path: str, id_text: str) -> "tuple[Minutes, str]":
    """Fetch a ballot's signed result and check it. Return the printable minutes, and the outcome in words.

    Raise `Refused` if the ballot has no result yet.

    path: the council's path in the API.
    id_text: the ballot's id.
    """
    from folkmoot.support.library_check import check_libsodium
    from folkmoot_protocol.council.voting.certificate import read_certificate, verify_certificate

    check_libsodium()
    answer = client.get(f"{path}/ballots/{id_text}", BallotAnswer)
    if answer.result is None:
        raise Refused(
            "minutes", f"The vote {quoted_title(answer.title)} has no result yet: {clean_text(answer.words)}."
        )
    certificate = read_certificate(b"".join(client.read(f"{path}/ballots/{id_text}/certificate", casts="true")))
    findings = verify_certificate(certificate)
    checked = findings.proved
    if findings.refusal is not None:
        # A vote may come from a device that was enrolled after the ballot was opened. The log proves that.
        checked = (
            "by the node, in the council's log. The votes cannot be counted again from the certificate alone: "
            f"{findings.refusal.message}",
        )
    sheet = _build_minutes(client.get(path, CouncilAnswer, digest="false"), answer, answer.result, certificate, checked)
    endorsement = _get_ballot_endorsement(client, path, answer, answer.result)
    if endorsement is not None:
        verdict = "Refused" if endorsement.state == "returned" else "Adopted"
        sheet = replace(sheet, effect=f"{verdict}: {endorsement.title}. It {endorsement.words}.")
    return sheet, answer.result.words


def _get_ballot_endorsement(
    client: Client, path: str, answer: BallotAnswer, result: ResultAnswer
) -> EndorsementAnswer | None:
    """Return whether the member councils have approved (endorsed) the text that a ballot adopted.

    None if the text needs no such approval, or if a newer version has replaced it.

    path: the council's path in the API.
    """
    if answer.effect is None or result.effect is None:
        return None
    ballot = parse_operation_id(answer.ballot).hex()
    epoch = next(epoch for epoch in client.get(f"{path}/epochs", list[EpochAnswer]) if epoch.number == result.epoch)
    entry = next((effect for effect in epoch.effects if effect.details.get("ballot") == ballot), None)
    return None if entry is None else get_endorsement(client, path, entry)


def _build_minutes(
    council: CouncilAnswer,
    answer: BallotAnswer,
    result: ResultAnswer,
    certificate: "Certificate",
    checked: tuple[str, ...],
) -> "Minutes":
    from folkmoot.formats.documents.minutes import Minutes, Signature
    from folkmoot.formats.parsing.pledges import restore_question

    question = restore_question(answer.question)
    bars = [] if result.result is None else list_bars(question, result.result)
    signed = dict(certificate.signatures)
    notes = [*answer.notes, describe_affected_votes(answer, Reader(now_ms())), format_assignment(answer.deed)]
    if result.heads and result.heads.total.shared and bars:  # Without bars, the rounds say this.
        notes.append(PARTS_NOTE)
    if certificate.assembly is not None:
        notes.append("This was one vote at a general assembly. The minutes of that assembly have all of its votes.")
    return Minutes(
        council=council.name,
        council_id=council.council,
        purpose=council.purpose,
        title=one_line(answer.title or "(title missing)", MAX_TITLE_LENGTH),
        text=shorten_text(answer.text, "moot ballot show"),
        opener=answer.opener.name,
        opened=answer.time,
        closed=answer.deadline,
        late_end=None if answer.brief is None else answer.brief.late_end,
        pinned=tuple(
            (f"“{one_line(text.title)}”, by {one_line(text.author.name)}", text.version, format_version_text(text))
            for text in answer.texts
            if text.role != "current"
        ),
        options=tuple(format_options(answer)),
        terms=(*answer.question.terms, *describe_classes(answer)),
        hidden=answer.hidden,
        secret=answer.secret,
        committee=answer.committee,
        remit=answer.remit,
        epoch=answer.epoch,
        people=result.people,
        councils=describe_endorsers(answer.endorsement),
        voted=None
        if result.outcome == "lapsed" or (answer.brief and answer.brief.lacks_councils and not result.voted)
        else result.voted,
        quorum=_describe_quorum(answer),
        outcome=result.words
        if answer.brief is None
        else describe_result(answer.brief, adapt_language(PRINTED_LANGUAGE, answer.federation)).words,
        figures=result.figures,
        adopted=answer.brief is not None and answer.brief.is_decision,
        bars=tuple(bars),
        # The bars already show how the options rank, so the rounds would add nothing.
        rounds=()
        if answer.question.options and (bars or not result.beyond_recall)
        else _format_rounds(result, bool(bars)),
        ties=tuple(result.ties),
        equal=result.equal_words,
        classes=tuple(group.words for group in result.classes if result.beyond_recall),
        drawn=answer.drawn,
        effect=_describe_effect(answer, result),
        finality=_describe_finality(answer, result),
        round=certificate.round,
        needed=answer.needed,
        signatures=tuple(
            Signature(format_did_key(key), signed[key].hex() if key in signed else None) for key in certificate.tellers
        ),
        ballot=answer.ballot,
        record=result.record,
        seal=answer.seal,
        checked=checked,
        warnings=(*(f"Warning: {proof.words}." for proof in answer.equivocations), *filter(None, [answer.doubt])),
        unsigned_notes=tuple(filter(None, notes)),
        changes=([answer.effect_title], *_list_changes(answer.effect_rows)) if answer.effect_title else (),
    )


def _format_rounds(result: ResultAnswer, has_bars: bool) -> tuple[str, ...]:
    """Return the sentences that explain the rounds of a count, omitting the middle ones if they do not fit on a sheet.

    has_bars: whether to skip the first sentence, because a bar chart already shows its figures.
    """
    lines = [line.replace(".00000", "") for line in result.explanation[1 if has_bars else 0 :]]
    if len(lines) <= _MAX_ROUND_LINES:
        return tuple(lines)
    half = _MAX_ROUND_LINES // 2
    return (*lines[:half], f"... {len(lines) - 2 * half} more, shown by 'moot ballot show' ...", *lines[-half:])


def _describe_effect(answer: BallotAnswer, result: ResultAnswer) -> str | None:

    if answer.post_result is not None:
        return describe_post_result(answer.post_result, PRINTED_LANGUAGE)
    if result.effect is not None:
        return f"{capitalize(result.effect)}."
    if result.lapsed is not None:
        return f"Without effect: {result.lapsed}."
    if result.vain is not None:
        return (
            f"{describe_no_effect(result)} The effect would have been: {answer.effect_words}."
            if answer.question.answers
            else describe_no_effect(result)
        )
    if answer.effect_words is None or not result.adopted or result.beyond_recall:
        return None
    return f"If the counting computer confirms it: {answer.effect_words}."


def _describe_finality(answer: BallotAnswer, result: ResultAnswer) -> str:
    final = "This is final." if result.beyond_recall else "Not proved: that this took effect. Print this again later."
    extensions = len(answer.instances) - 1
    if not extensions:
        return final
    how_often = "once" if extensions == 1 else f"{extensions} times"
    return f"{final} Voting was extended {how_often}."
