"""Collect what members have signed about one motion, or about their council's answer to one ballot above."""

from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from folkmoot.views.messages.json_data import build_effect_key, effect_data
from folkmoot.views.queries.cache import cache_value, cached_by_motions
from folkmoot.views.queries.last_answers import list_last_answers
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.queries.news_times import LONGEST_DELAY_MS
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Admit, Effect, Move
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.time_units import DAY_MS

LONGEST_NOTICE_MS: Final = 90 * DAY_MS
"""For how long after a decision a member's inbox can say that it did not use her last answer."""


class SignedAnswer(NamedTuple):
    """An assent to a motion, the motion itself, or a withdrawal.

    choice: a text that is equal for equal instructions; empty for other motions.
    """

    id: bytes
    motion: bytes
    choice: str
    agrees: bool

    @property
    def value(self) -> str | None:
        """What the member supports afterwards; None after a withdrawal."""
        return self.choice if self.agrees else None


def get_effect(council: Council, motion: bytes) -> Effect:
    """Return the change that a motion proposes."""
    body = council.motions[motion].body
    assert isinstance(body, Move)
    return body.effect


def build_choice_key(effect: Effect) -> str:
    """Return the `SignedAnswer.choice` of the answers to a motion with this effect."""
    return build_effect_key(effect_data(effect.data())) if isinstance(effect, Instruct) else ""


def _group_instructions(council: Council) -> dict[tuple[bytes, bytes], list[bytes]]:
    motions: dict[tuple[bytes, bytes], list[bytes]] = {}
    for id in council.motions:
        if isinstance(effect := get_effect(council, id), Instruct):
            motions.setdefault((effect.parent, effect.ballot), []).append(id)
    return motions


group_instructions = cache_value(
    _group_instructions, lambda council: (len(council.motions), next(reversed(council.fold.motions.values()), None))
)
"""Map `(parent, ballot)` to all motions on how a council votes there."""


def list_question_motions(council: Council, motion: bytes) -> Sequence[bytes]:
    """List the motions that a member answers as one question with this one."""
    if isinstance(effect := get_effect(council, motion), Instruct):
        return group_instructions(council)[effect.parent, effect.ballot]
    groups = group_twins(council)
    found = [twin for lead in groups.list_alike(motion) for twin in groups.list_group(lead)]
    if council.charter.behaviour.twins_count_together and not isinstance(effect, Admit):
        return found
    # Equal admissions, and under older rules all equal motions, can lack a link once one of them is decided.
    equal = (id for id in council.motions if get_effect(council, id) == effect)
    return sorted({*found, *(id for id in equal if _were_open_together(council, id, motion))})


def _were_open_together(council: Council, *motions: bytes) -> bool:
    start = max(council.motions[id].epoch for id in motions)
    return all(start < council.settled[id][0] for id in motions if id in council.settled)


def list_answers(council: Council, motions: Sequence[bytes], member: bytes) -> list[SignedAnswer]:
    """List a member's assents to these motions and her withdrawals, whether or not they count."""
    answers = []
    for motion in motions:
        own = [id for id in council.fold.list_assents(motion) if council.membership_of(id) == member]
        choice = build_choice_key(get_effect(council, motion)) if own else ""
        for assent in own:
            answers.append(SignedAnswer(assent, motion, choice, agrees=True))
            answers += [
                SignedAnswer(id, motion, choice, agrees=False)
                for id in council.fold.withdrawals.get(assent, ())
                if council.membership_of(id) == member
            ]
    return answers


def select_last(council: Council, answers: Sequence[SignedAnswer]) -> list[SignedAnswer]:
    """Return the answers on which none of the others builds, the one with the latest date first.

    A withdrawal from one instruction is left out beside an assent to another, which implies it.
    """
    ids = set(list_last_answers(council, {one.id for one in answers}))
    chosen = {one.choice for one in answers if one.id in ids and one.agrees}
    last = (one for one in answers if one.id in ids and (one.choice in chosen or not chosen))
    return sorted(last, key=lambda one: (-council.time_of(one.id), one.id))


def select_standing(council: Council, answers: Sequence[SignedAnswer]) -> list[SignedAnswer]:
    """Return a member's assents that count towards a motion which is still open."""
    pending = council.pending().motions
    standing = []
    for one in answers:
        motion = pending.get(one.motion)
        if motion and one.id in motion.assents and one.id not in motion.withdrawn and not council.passed(motion.id):
            member, device = motion.assents[one.id]
            if member in council.count(motion).yes and device in council.head.members[member].devices:
                standing.append(one)
    return standing


def _list_recent_decisions(council: Council) -> Iterator[tuple[bytes, Sequence[bytes]]]:
    """Yield the motions that were decided in the months before the latest epoch or since,
    each with its counted assents.
    """
    links = council.branch.links
    since = council.time_of(links[-1].operation) - LONGEST_NOTICE_MS - LONGEST_DELAY_MS
    pending = council.pending().motions
    yield from ((id, council.count(motion).assents) for id, motion in pending.items() if council.passed(id))
    for id, (epoch, entry) in reversed(council.settled.items()):
        if council.time_of(links[epoch].operation) < since:
            return
        if id in council.motions:
            yield id, entry.get("assents", ())


@cached_by_motions
def list_changed_answers(council: Council) -> list[tuple[bytes, bytes]]:
    """List `(motion, member)` for open and recent questions in which another answer than her last may count.

    Only members who withdrew, or signed for two instructions, are examined, so that the others cost next to nothing.
    """
    decided = dict(_list_recent_decisions(council))
    withdrawn = council.fold.withdrawals
    groups = group_twins(council)
    changed = dict[tuple[bytes, bytes | None], bytes]()
    first = dict[tuple[bytes, bytes | None], bytes]()
    for motion in (*(twin for id in reversed(decided) for twin in groups.list_group(id)), *council.pending().motions):
        assents = council.fold.list_assents(motion)
        members = [council.membership_of(id) for id in assents if id in withdrawn]
        if isinstance(effect := get_effect(council, motion), Instruct):
            signers = map(council.membership_of, assents)
            members += [who for who in signers if first.setdefault((effect.ballot, who), motion) != motion]
        if members:
            question = min(list_question_motions(council, motion))
            changed.update({(question, who): motion for who in members})
    found = []
    counted = {id for assents in decided.values() for id in assents}
    for (_, member), motion in changed.items():
        assert member is not None
        answers = list_answers(council, list_question_motions(council, motion), member)
        used = [*select_standing(council, answers), *(one for one in answers if one.id in counted)]
        if len(answers) == 2 and not (used or answers[1].agrees):
            continue  # The usual case: one assent, which she withdrew in time.
        if len({one.value for one in (*select_last(council, answers), *used)}) > 1:
            found.append((motion, member))
    return sorted(found)
