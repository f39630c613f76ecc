"""Count a question from above again when a teller asks for it, and record its tally (7.14).

`tallies.py` has the arithmetic.
"""

from collections.abc import Mapping, Set

from ...codec import decode
from ...ids import Membership
from ...light_client.tally import Tally, is_list
from ..charter import TELLER_PROFILES
from ..operations.seats import Instruct, Recount
from .draft import EpochDraft
from .leading_answers import LeadingAnswers, count_fewest_answers
from .record import EpochState, GoverningOperation
from .standing_answers import Question, StandingAnswers, encode_choice, is_whole
from .tallies import GivenAnswer, Part, add_up_parts, collect_parts, is_up_to_date, record_tally

__all__ = ["Recounts", "count_fewest_parts"]


def count_fewest_parts(state: EpochState) -> int:
    """Return how many members must have a part before there is a tally."""
    return len(state.list_voters()) // 2 + 1 if state.seats else count_fewest_answers(state)


class Recounts:
    """Applies the tellers' recounts to `draft`, and tells what one would find.

    refused: as in `LeadingAnswers`.
    """

    def __init__(
        self,
        draft: EpochDraft,
        answers: StandingAnswers,
        leads: LeadingAnswers,
        refused: Mapping[tuple[Membership, bytes], bytes],
    ) -> None:
        self._draft = draft
        self._answers = answers
        self._leads = leads
        self._refused = refused
        self.askers = dict(draft.previous.history.askers)
        """As in `DecisionHistory`."""

    def apply(self, fact: GoverningOperation, body: Recount) -> None:
        """Count a question again, unless the teller that asks for it has been replaced."""
        draft = self._draft
        if not draft.rules.tellers_recount or all(teller.key != fact.author for teller in draft.state.tellers):
            return
        question = (body.parent, body.ballot)
        if not draft.state.seats:
            self._answers.renew_motions(question)
        self._leads.record(question, fact.id)
        if body.tally and not self._is_final(question):
            self._ask_for_tally(question, fact)

    def _is_final(self, question: Question) -> bool:
        """Return whether a council without seats has recorded a question's tally.

        Tellers that have not seen it yet could otherwise cause a second one, and the difference show a single answer.
        """
        state = self._draft.state
        return not state.seats and question in state.tallies

    def _ask_for_tally(self, question: Question, fact: GoverningOperation) -> None:
        """Note a teller's request, and count the tally once an honest teller must be among those who have asked.

        A dishonest one could otherwise count only its friends' answers, or fill the table with invented questions.
        """
        askers = self.askers.pop(question, frozenset()) | {fact.author}
        if self._includes_honest(askers):
            record_tally(self._draft, question, self._count_tally(question), fact.id)
        else:
            self.askers[question] = askers

    def _includes_honest(self, keys: Set[bytes]) -> bool:
        state = self._draft.state
        return sum(teller.key in keys for teller in state.tellers) > TELLER_PROFILES[state.profile].f

    def is_request_waiting(self, question: Question, teller: bytes) -> bool:
        """Return whether a teller has asked for a question's tally, and only further tellers can have it counted."""
        askers = self.askers.get(question, frozenset())
        return teller in askers and not self._includes_honest(askers)

    def is_needed(self, question: Question) -> bool:
        """Return whether a count would change the question's lead, or renew answers that are half as old as allowed."""
        state = self._draft.state
        is_aging = not state.seats and 2 * self._answers.measure_age(question) >= state.charter.durations.motion_epochs
        return is_aging or self._leads.is_outdated(question)

    def has_new_tally(self, question: Question) -> bool:
        """Return whether counting a question's tally now would record other shares, or other parts behind them."""
        if self._is_final(question):
            return False
        return not is_up_to_date(self._draft.state.tallies.get(question), self._count_tally(question))

    def list_opponents(self, effect: Instruct) -> set[Membership]:
        """Return the members with a part in a tally of people, unless `effect` instructs just their list."""
        if self._draft.state.seats:
            return set()
        own = encode_choice(effect) if is_whole(effect) else None
        parts = self._select_parts((effect.parent, effect.ballot))
        return {member for member, part in parts.items() if own not in part.shares}

    def map_parts(self, question: Question) -> dict[Membership, Part]:
        """Map each member who has a part in a question to it, whether or not the question has a tally."""
        return collect_parts(self._draft.state, question, self._map_given(question))

    def _count_tally(self, question: Question) -> Tally | None:
        parts = self._select_parts(question)
        return add_up_parts(self._draft.state, parts, self._list_refusing(question)) if parts else None

    def _select_parts(self, question: Question) -> dict[Membership, Part]:
        """Do as `map_parts`, but return none unless the question has a tally."""
        state = self._draft.state
        is_by_heads = state.charter.ballots.classes is None and not state.forming
        # Where councils have the last word, their delegates must not be able to end it by deciding first.
        is_open = question[0] in state.parents and (state.refers or not self._leads.is_decided(question))
        if not (self._draft.rules.answers_tallied and is_by_heads and is_open):
            return {}
        parts = self.map_parts(question)
        return parts if len(parts) >= count_fewest_parts(state) else {}

    def _map_given(self, question: Question) -> dict[Membership, GivenAnswer]:
        """Map each voter who gives a choice to it. A delegate gives none in a motion from after her mandate."""
        given: dict[Membership, GivenAnswer] = {}
        for supporters in self._answers.group(question).values():
            for member, (assent, id) in supporters.items():
                motion = self._answers.get_motion(id)
                seat = self._draft.state.members[member].seat
                if seat is None or seat.speaks(motion.time):
                    given[member] = GivenAnswer(assent, motion.get_effect(Instruct).split[0][2])
        return given

    def _list_refusing(self, question: Question) -> set[Membership]:
        """Return the voters who voted, in a ballot of this council, against any list on a question."""
        # Searching for the ballot's id spares decoding all that the council has ever voted on.
        votes = [(member, effect) for member, effect in self._refused if question[1] in effect]
        lists = {effect for effect in {effect for _, effect in votes} if _is_list_on(question, effect)}
        return {member for member, effect in votes if effect in lists} & self._draft.state.list_voters().keys()


def _is_list_on(question: Question, effect: bytes) -> bool:
    """Return whether an encoded, normalized effect gives the whole vote on a question to one list."""
    match decode(effect, len(effect)):
        case {"kind": "instruct", "parent": parent, "ballot": ballot, "split": [[1, 1, choice]]}:
            return (parent, ballot) == question and is_list(choice)
    return False
