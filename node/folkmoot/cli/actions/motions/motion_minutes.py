"""Build the minutes of a decision that members made by agreeing to a motion or a proposal."""

from typing import Any

from folkmoot.cli.actions.federation.reviews import describe_review
from folkmoot.cli.actions.minutes_parts import (
    MAX_TITLE_LENGTH,
    describe_endorsers,
    format_assignment,
    format_version_text,
    get_endorsement,
)
from folkmoot.cli.terminal.formatting import clean_text, now_ms, one_line, pluralize
from folkmoot.cli.terminal.selection import PROPOSAL_KINDS, pick_operation
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.formats.documents.minutes import format_long_time
from folkmoot.formats.documents.report_sheet import ReportLine, ReportSheet, SheetEntry
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.messages.ballots.strongly_affected import describe_affected
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.messages.federation.delegate_wording import name_those_asked
from folkmoot.views.messages.motions.effect_lines import list_row_lines
from folkmoot.views.messages.motions.movers import list_signed_reasons
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.schemas import CouncilAnswer, EpochAnswer, MotionAnswer, ProposalAnswer
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot_protocol.ids import format_operation_id as operation_text

_HOW_TO_CHECK = (
    "Everyone who agreed has signed this. Any member can check the signatures on their computer: moot verify"
)


def build_motion_report(
    client: Client, council: str, decision: str, *, details: bool
) -> tuple[ReportSheet, dict[str, Any], str]:
    """Return the report on one decision that members made by agreeing, its JSON fields, and its effect's title."""
    path = f"/v1/councils/{council}"
    picked = pick_operation(client, decision, council, ("motion.move", *PROPOSAL_KINDS))
    if picked.kind == "motion.move":
        motion = client.get(f"{path}/motions/{picked.id}", MotionAnswer)
    else:
        proposal = client.get(f"{path}/proposals/{picked.id}", ProposalAnswer)
        if proposal.adopted is None:
            raise Refused("minutes", f"'{one_line(proposal.title or '')}' is not adopted yet, so it has no minutes.")
        adopted = proposal.adopted
        deciding = [
            motion for motion in proposal.motions if motion.state == "effective" and motion.epoch == adopted.epoch
        ]
        if not deciding:
            raise Refused(
                "minutes", "This was adopted in a vote. Name the vote instead; to see them all: moot ballot list --all"
            )
        motion = deciding[0]
    if motion.standing is not None:
        raise Refused(
            "minutes",
            f"That is an answer, and no decision, so it has no minutes. {clean_text(motion.standing.summary)}",
        )
    if (motion.state != "effective" and motion.referred is None) or motion.epoch is None:
        state = (
            f"was not decided ({describe_failure(motion.why)})"
            if motion.state == "lapsed"
            else f"is not decided yet: {motion.yes} of {motion.needed} {name_those_asked(motion.federation)} needed agree"
        )
        raise Refused("minutes", f"The motion '{one_line(motion.words, 200)}' {state}. Only decisions have minutes.")
    number = motion.epoch
    epoch = next(epoch for epoch in client.get(f"{path}/epochs", list[EpochAnswer]) if epoch.number == number)
    applied = next(effect for effect in epoch.effects if effect.reason == motion.motion and effect.kind != "lead")
    answer = client.get(path, CouncilAnswer, digest="false")
    title, text, notes = _load_adopted_text(client, path, motion) if motion.kind == "adopt" else (None, None, ())
    endorsement = get_endorsement(client, path, applied)
    data = {
        "motion": motion.motion,
        "title": one_line(title, MAX_TITLE_LENGTH) if title else f"To {clean_text(motion.words)}",
        "outcome": applied.words if endorsement is None else _describe_adoption(endorsement),
        "epoch": epoch.number,
        "assents": sum(assent.counts for assent in motion.assents),
    }
    wording = text if endorsement is None or motion.kind == "adopt" else endorsement.text
    lines = [ReportLine(line) for line in list_row_lines(motion.effect_rows, TERMINAL_LANGUAGE)]
    lines += [ReportLine(wording, "quote")] if wording else []
    lines += _list_agreement(motion)
    is_in_effect = endorsement is None and motion.ended is None
    lines.append(ReportLine(f"{'In force since' if is_in_effect else 'Decided on'} {format_long_time(epoch.time)}."))
    lines += map(ReportLine, notes)
    if endorsement is not None:
        lines.append(ReportLine(f"It {endorsement.words}."))
        lines += [ReportLine(line, "item") for line in describe_endorsers(endorsement)]
        lines += [ReportLine(line.strip()) for line in describe_review(endorsement.review)]
    lines.append(ReportLine(_HOW_TO_CHECK, "note"))
    if details:
        ids = (f"Epoch {epoch.number}, {epoch.digest}", f"Motion {motion.motion}", f"Council {answer.council}")
        lines += [ReportLine(line, "note") for line in ids]
    if endorsement is not None:
        headline = f"{data['outcome']}."
    elif motion.ended is not None:
        headline = f"{motion.ended}. The decision was: {data['outcome']}."
    else:
        headline = f"Decided: {data['outcome']}."
    entry = SheetEntry("", [ReportLine(headline, "outcome"), *lines])
    return ReportSheet(answer.name, str(data["title"]), [], [entry], answer.purpose), data, motion.effect_title


def _list_agreement(motion: MotionAnswer) -> list[ReportLine]:
    """Say who proposed a motion and why, and who agreed."""
    names = sorted((assent.member.name for assent in motion.assents if assent.counts), key=str.casefold)
    return [
        ReportLine(f"First proposed by {motion.mover.name}, {format_long_time(motion.time)}."),
        *(ReportLine(reason, "quote") for reason in list_signed_reasons([motion])),
        ReportLine(f"{pluralize(len(names), 'member')} agreed. The charter requires {motion.threshold}:"),
        ReportLine(", ".join(names), "item"),
    ]


def _describe_adoption(endorsement: EndorsementAnswer) -> str:
    """Say that the council adopted a text, and whether the text is in force yet."""
    if endorsement.state == "in force":
        force = "is in force"
    elif endorsement.state == "returned":  # They can be asked again, but for now this is the outcome.
        return f"{endorsement.title} was refused: the delegates adopted it, but too few communes agreed"
    elif endorsement.closed:
        force = "did not take effect"
    else:
        force = "is not in force yet"
    return f"{endorsement.title} was adopted, and {force}"


def _load_adopted_text(
    client: Client, path: str, motion: MotionAnswer
) -> tuple[str | None, str | None, tuple[str, ...]]:
    """Return the title and the text of the version that a motion adopted, and notes to print below them.

    The notes say whom the text strongly affects, and who carries it out.
    """
    version = operation_text(bytes.fromhex(motion.effect["version"]))
    proposal = client.get(f"{path}/proposals/{version}", ProposalAnswer)
    adopted = titled = proposal.get_version(version)
    while titled.title is None and titled.replaces is not None:
        titled = proposal.get_version(titled.replaces)
    author = "" if adopted.author == motion.mover else f"The text is by {one_line(adopted.author.name)}."
    notes = [author, describe_affected(proposal.touched, Reader(now_ms())), format_assignment(proposal.deed)]
    return titled.title, adopted.text or format_version_text(adopted), tuple(filter(None, notes))
