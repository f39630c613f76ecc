"""The cards below the text of a proposal: one for each alternative, and one for each suggestion."""

from collections import Counter
from collections.abc import Sequence
from typing import Final, NamedTuple

from node.api.messages.attachments import attachment_text, load_title, proposal_title
from node.api.messages.comment_texts import comment_text
from node.api.queries.alternatives import Wording
from node.api.queries.hidden_comments import is_hidden
from node.api.queries.proposal_status import ProposalStatuses, list_comment_ids
from node.api.queries.suggestions import is_base_erased, list_suggestions
from node.api.schemas import PersonAnswer
from node.web.components.text_comparisons import (
    Compared,
    Comparison,
    Differences,
    build_differences,
    compare_for_cards,
    compare_titles,
)
from node.web.visits import MEMBER_SUFFIX_LENGTH, Visit
from protocol.council.discussion.annotations import Annotation
from protocol.council.discussion.proposals import Proposal, Version
from protocol.council.operations.annotations import Suggest
from protocol.ids import Membership, format_operation_id

MAX_CARDS: Final = 60
"""The number of alternatives, and of suggestions, that a page has at first. Each press adds as many."""
_UNFOLDED: Final = 3


class AlternativeCard(NamedTuple):
    """An alternative, with its differences from the text.

    is_open: whether members can agree to it.
    is_adopted: whether it is decided, and waits for endorsement or was returned.
    """

    id: str
    address: str
    author: PersonAnswer
    note: str | None
    differences: Differences
    agree: int
    needed: int
    agrees: bool
    is_open: bool
    is_adopted: bool


class SuggestionCard(NamedTuple):
    """A suggestion, with its differences from the version on which it is based.

    state: `open`; `contained` if the text has the change; `old` if it was written before the last decision; `hidden`
        for everyone or by the reader; `erased` if the text that it copies was erased.
    answer: the proposer's last reply.
    """

    id: str
    address: str
    author: PersonAnswer
    note: str | None
    differences: Differences
    state: str
    likes: int
    liked: bool
    answer: str | None
    comments: int


class Cards(NamedTuple):
    """Cards of one kind, in their order.

    first, folded: those that are shown at once, and after a press.
    closed: suggestions that need no attention any more.
    left_out: how many more there are.
    """

    first: Sequence[AlternativeCard | SuggestionCard] = ()
    folded: Sequence[AlternativeCard | SuggestionCard] = ()
    closed: Sequence[SuggestionCard] = ()
    left_out: int = 0

    @property
    def open(self) -> list[AlternativeCard | SuggestionCard]:
        """The cards that are not closed."""
        return [*self.first, *self.folded]


async def build_alternative_cards(visit: Visit, statuses: ProposalStatuses, proposal: Proposal, most: int) -> Cards:
    """Return the cards of a proposal's alternatives. The best three of different authors are not folded."""
    versions, adopted = statuses.arrange(proposal), visit.council.head.adopted.get(proposal.id)
    text, open_ids = versions.current.version, {one.version.id for one in statuses.list_open_alternatives(proposal)}
    turns = Counter[Membership]()

    def get_rank(wording: Wording) -> tuple[bool, int]:
        turns[wording.version.author] += 1
        return adopted is None or adopted.version not in wording.ids, turns[wording.version.author]

    ranked = sorted(versions.alternatives, key=get_rank)[:most]
    wanted = [Compared(text.id, text.id, wording.version.id) for wording in ranked]
    comparisons = await compare_for_cards(visit, wanted if _is_readable(visit, text) else ())
    cards = [
        AlternativeCard(
            format_operation_id(version.id),
            visit.get_version_path(version.id),
            visit.names.person(version.author),
            attachment_text(visit.service, visit.council, version.id, getattr(version.body, "note", None)),
            build_differences(visit, proposal, text, version, comparisons.get(ids, Comparison(is_known=False))),
            wording.agree,
            statuses.get_needed(wording),
            visit.me in wording.yes,
            version.id in open_ids,
            adopted is not None and adopted.version in wording.ids,
        )
        for wording, ids in zip(ranked, wanted, strict=True)
        for version in [wording.version]
    ]
    shown = min(_UNFOLDED, len(turns))
    return Cards(cards[:shown], cards[shown:], left_out=len(versions.alternatives) - len(cards))


def _is_readable(visit: Visit, version: Version) -> bool:
    return version.body.text not in visit.council.erased(version.id)


async def build_suggestion_cards(
    visit: Visit, proposal: Proposal, text: Version, most: int, *, unfold: bool = False
) -> Cards:
    """Return the cards of a proposal's suggestions, the best liked first, and otherwise taking turns by author.

    text: the version to which they would be applied.
    unfold: whether to show all that the proposer has not answered, and not only three.
    """
    council, turns = visit.council, Counter[Membership]()

    def get_rank(suggestion: tuple[Annotation, Suggest]) -> tuple[bool, int, int]:
        annotation = suggestion[0]
        turns[annotation.author] += 1
        likes = council.beside.likers(annotation.id, council.head.members)
        return _is_old(visit, proposal, annotation), -len(set(likes) - {annotation.author}), turns[annotation.author]

    suggestions = sorted(list_suggestions(council, proposal), key=get_rank)
    wanted = {
        annotation.id: Compared(body.on, text.id if _is_readable(visit, text) else body.on, annotation.id)
        for annotation, body in suggestions[:most]
        if not is_base_erased(council, body)
    }
    comparisons = await compare_for_cards(visit, wanted.values())
    cards = [
        build_suggestion_card(
            visit,
            proposal,
            text,
            annotation,
            body,
            comparisons[wanted[annotation.id]] if annotation.id in wanted else None,
        )
        for annotation, body in suggestions[:most]
    ]
    open_cards = [card for card in cards if card.state == "open"]
    first = [card for card in open_cards if card.answer is None] if unfold else open_cards[:_UNFOLDED]
    first_ids = {card.id for card in first}
    return Cards(
        first,
        [card for card in open_cards if card.id not in first_ids],
        [card for card in cards if card.state != "open"],
        len(suggestions) - len(cards),
    )


def build_suggestion_card(
    visit: Visit,
    proposal: Proposal,
    text: Version,
    annotation: Annotation,
    body: Suggest,
    comparison: Comparison | None,
) -> SuggestionCard:
    """Return the card of one suggestion. comparison: None if the suggestion or its base was erased."""
    service, council, talk = visit.service, visit.council, visit.council.talk
    title = None if comparison is None else load_title(service, council, annotation.id, body.title)
    title_parts = [] if title is None else compare_titles(proposal_title(service, council, proposal, text) or "", title)
    author = visit.names.person(annotation.author)
    is_muted = (author.membership or "")[-MEMBER_SUFFIX_LENGTH:] in visit.hall.list_muted_suffixes(visit.browser)
    if comparison is None:
        state = "erased"
    elif is_muted or is_hidden(council, annotation.id):
        state = "hidden"
    elif comparison.is_contained and not title_parts:
        state = "contained"
    else:
        state = "old" if _is_old(visit, proposal, annotation) else "open"
    replies = [id for id in talk.thread.get(annotation.id, ()) if talk.remarks[id].author == proposal.author]
    last = max(replies, key=lambda id: (talk.remarks[id].depth, id), default=None)
    likers = council.beside.likers(annotation.id, council.head.members)
    return SuggestionCard(
        format_operation_id(annotation.id),
        visit.get_page_path(annotation.id),
        author,
        attachment_text(service, council, annotation.id, body.note),
        Differences(comparison or Comparison(is_known=False), title_parts),
        state,
        len(likers),
        visit.me in likers,
        None if last is None or is_hidden(council, last) else comment_text(service, council, last),
        len(list_comment_ids(council, [annotation.id])),
    )


def _is_old(visit: Visit, proposal: Proposal, suggestion: Annotation) -> bool:
    """Return whether a suggestion was written before the last decision about its proposal."""
    adopted, dag = visit.council.head.adopted.get(proposal.id), visit.council.dag
    return adopted is not None and dag.epoch[dag.rows[suggestion.id]] < adopted.epoch
