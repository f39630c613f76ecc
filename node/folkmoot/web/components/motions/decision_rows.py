"""The row of a decision, with what it changed, for "Decided" and the home page."""

from typing import Final, NamedTuple

from folkmoot.formats.texts.changes import Differences
from folkmoot.views.messages.ballots.ballot_outcomes import describe_lot
from folkmoot.views.messages.ballots.elections import describe_candidates
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.federation.head_counts import WEIGHTS_NOTE, add_reported_heads
from folkmoot.views.messages.motions.assignments import describe_assignment
from folkmoot.views.messages.motions.effect_sentences import format_question, summarize_effect
from folkmoot.views.messages.overview import describe_decision, format_decision_title
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.queries.discussion.text_changes import compare_versions
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.ids import parse_operation_id

_MAX_EXCERPT: Final = 160


class DecisionRow(NamedTuple):
    """A row in the chronological list of decisions.

    words: the text shown with the title, such as the outcome.
    address: the path of the decision's page.
    deed: a sentence about who carries out the decision, or None.
    text: the text that was adopted, if the page shows it.
    """

    time: int
    title: str
    words: str
    address: str
    deed: str | None = None
    text: str | None = None
    decision: DecidedAnswer | None = None
    differences: Differences | None = None

    @property
    def shown_length(self) -> int:
        """How many characters of the text to show. A long one is cut between words, so that no figure is cut short."""
        text = self.text or ""
        if len(text) <= _MAX_EXCERPT:
            return len(text)
        return max(text.rfind(" ", 0, _MAX_EXCERPT), text.rfind("\n", 0, _MAX_EXCERPT), 0)


def find_adopted(visit: Visit, decision: DecidedAnswer) -> tuple[Proposal, Version] | None:
    """Return the version that a decision of this council adopted, with its proposal. None if it adopted no text."""
    if decision.on is None or (decision.brief and not decision.brief.is_decision):
        return None
    discussion = visit.council.discussion
    on = parse_operation_id(decision.on)
    ballot = visit.council.ballot_box.ballots.get(on)
    version = on if ballot is None else ballot.adopts
    if version is None or version not in discussion.proposal_of:
        return None
    proposal = discussion.proposals[discussion.proposal_of[version]]
    return proposal, proposal.versions[version]


def _word_effect(visit: Visit, decision: DecidedAnswer) -> str | None:
    """Return the line for what a decision changed. None for a text, or if it changed nothing."""
    if decision.effect_title is None or decision.kind == "adopt":
        return None
    language = visit.names.language
    line = summarize_effect(decision.effect_title, decision.effect_rows, language)
    return format_question(line, language) if decision.waits or decision.kind == "referred" else line


def build_decision_row(visit: Visit, decision: DecidedAnswer) -> DecisionRow:
    """Build the row of a decision. An adopted text has its own title, whatever the vote on it was called."""
    reader = get_reader(visit)
    title = decision.title
    if (adopted := find_adopted(visit, decision)) is not None:
        proposal, version = adopted
        title = proposal_title(visit.service, visit.council, proposal, version) or title
    words = describe_decision(decision, reader).words
    if decision.brief and decision.brief.is_decision and decision.ended is None:
        words = " ".join([words, *describe_lot(decision.brief, reader.language)])
    if decision.brief and decision.brief.candidates:
        words = f"{words} {describe_candidates(decision.brief.candidates, reader.language)}."
        if decision.brief.by_weight:
            words = " ".join([words, reader.language.gettext(WEIGHTS_NOTE)])
    if decision.brief and decision.brief.heads:
        words = add_reported_heads(words, decision.brief.heads, reader.language)
    is_told = decision.kind in ("instruct", "referred") or (
        decision.brief and (decision.brief.elected or decision.brief.candidates)
    )
    if not title:
        title = _word_effect(visit, decision)
    elif not is_told and (line := _word_effect(visit, decision)) and line != title.removesuffix("?"):
        words = f"{words} {line}."  # A member wrote the vote's title, which need not say what it changes.
    return DecisionRow(
        decision.time,
        title or f"{format_decision_title(decision)}.",
        words,
        f"{visit.path}/{decision.page}",
        None if decision.deed is None else describe_assignment(decision.deed, reader),
        decision=decision,
    )


def add_changes(visit: Visit, row: DecisionRow) -> DecisionRow:
    """Return a row with what its amendment changed, and whose change it was. Other rows stay as they are."""
    council = visit.council
    decision = row.decision
    if decision is None or decision.epoch is None or (adopted := find_adopted(visit, decision)) is None:
        return row
    proposal, version = adopted
    for effect in council.branch.links[decision.epoch].effects:
        replaced = effect.get("replaces")
        if effect.get("version") == version.id and replaced in council.discussion.proposal_of:
            origin = ProposalStatuses(visit.service, council, visit.names).find_origin(proposal, version)
            whose = visit.names.language.gettext("A change by %(name)s.", name=visit.names.person(origin.author).name)
            differences = compare_versions(visit.service, council, replaced, version.id, quick=True)
            return row._replace(words=f"{whose} {row.words}", differences=differences)
    return row
