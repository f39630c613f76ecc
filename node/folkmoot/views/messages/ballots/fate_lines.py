"""Tell a voter what has become of her last answer, and what counts instead."""

from collections.abc import Iterator
from typing import Any, Final, NamedTuple

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages.ballots.ballot_ends import describe_deadline, describe_early_end
from folkmoot.views.messages.ballots.vote_counts import format_choice
from folkmoot.views.messages.federation.seat_status import LEAD_NOTE, describe_shared_seat, translate_choice
from folkmoot.views.messages.reader_context import Reader, StatusText
from folkmoot.views.schemas.ballots import BallotAnswer, QuestionAnswer
from folkmoot.views.schemas.fates import LastAnswer
from folkmoot_protocol.tellers.question_fields import BallotQuestion

_SENTENCES: Final = {
    "sent": (gettext_noop("Your “%(answer)s” is on its way."), gettext_noop("Your answer is on its way.")),
    "confirmed": (gettext_noop("Your “%(answer)s” was received."), gettext_noop("Your answer was received.")),
    "counted": (gettext_noop("Your “%(answer)s” was counted."), gettext_noop("Your answer was counted.")),
    "late": (gettext_noop("Your “%(answer)s” was not counted."), gettext_noop("Your answer was not counted.")),
    "omitted": (gettext_noop("Your “%(answer)s” was received, but not counted."), gettext_noop("Your answer was received, but not counted.")),
    "void": (gettext_noop("Your “%(answer)s” does not count: %(why)s."), gettext_noop("Your answer does not count: %(why)s.")),
    "stands": (gettext_noop("Your “%(answer)s” stands."), gettext_noop("Your answer with the latest date stands.")),
    "outranked": (gettext_noop("Your “%(answer)s” does not count."), gettext_noop("Your other answer does not count.")),
    "meanwhile": (gettext_noop("For now, “%(answer)s” counts."), gettext_noop("The answer that counts may not be your last.")),
    "instead": (gettext_noop("“%(answer)s” counts instead."), gettext_noop("Another answer of yours counts instead.")),
    "proxy": (gettext_noop("%(name)s voted “%(answer)s” for you."), gettext_noop("%(name)s voted for you.")),
}  # fmt: skip
"""Each sentence for an open vote, and for a sealed one."""
_VOID_REASONS: Final = {
    "device": gettext_noop("its device was removed"),
    "term": gettext_noop("you are not recorded as your commune’s delegate for this vote"),
    "left": gettext_noop("you left"),
    "owner": gettext_noop("that member voted in person"),
    "proxy": gettext_noop("you do not hold that proxy, or you hold too many"),
    "roll": gettext_noop("you are not on the list of voters"),
    "owner-roll": gettext_noop("that member is not on the list of voters"),
}


class FateSetting(NamedTuple):
    """What the sentences need to know about a ballot. deadline: in ms. tellers: their number."""

    question: QuestionAnswer | BallotQuestion
    deadline: int
    tellers: int
    is_extended: bool
    is_over: bool = False
    is_counted: bool = False
    all_answered: bool = False

    @classmethod
    def of(cls, ballot: BallotAnswer) -> "FateSetting":
        """Return the setting of a ballot as the API describes it."""
        return cls(
            ballot.question,
            ballot.end,
            len(ballot.tellers),
            is_extended=ballot.missed is not None,
            is_over=not ballot.takes_votes,
            all_answered=ballot.all_answered,
            is_counted=ballot.state == "certified",
        )

    def format_answer(self, choice: Any, language: Language) -> str:
        """Return a choice as the form labels it."""
        return format_choice(self.question, choice, language)


def describe_fate(last: LastAnswer, ballot: BallotAnswer | FateSetting, reader: Reader) -> StatusText:
    """Return a voter's line. Its name is the fate, and its action `vote-again`, `change-vote`, `see-count` or none."""
    setting = FateSetting.of(ballot) if isinstance(ballot, BallotAnswer) else ballot
    actions: tuple[str, ...] = ()
    if last.fate == "omitted":
        actions = ("see-count",)
    elif last.asked:
        actions = ("vote-again",)
    elif last.can_change:
        actions = ("change-vote",)
    words = " ".join(list_fate_sentences(last, setting, reader))
    return StatusText(last.fate, words, actions)


def describe_answer_fate(key: str, answer: str | None, language: Language, **values: str) -> str:
    """Return the sentence for a key of `_SENTENCES`. answer: in words; None if it is sealed or unknown."""
    if answer is None:
        return language.gettext(_SENTENCES[key][1], **values)
    return language.gettext(_SENTENCES[key][0], answer=answer, **values)


def list_fate_sentences(last: LastAnswer, setting: FateSetting, reader: Reader) -> Iterator[str]:
    """Yield the sentences of a voter's line, the most important one first."""
    language = reader.language
    fate = last.fate

    def word(key: str, choice: Any, **values: str) -> str:
        answer = None if choice is None else setting.format_answer(choice, language)
        return describe_answer_fate(key, answer, language, **values)

    if fate == "lapsed":
        yield language.gettext("This vote ended without a count.")
    elif last.standing == last.operation:
        yield word("proxy", last.choice, name=last.proxy) if last.proxy else word(fate, last.choice)
    elif fate == "crossed" and last.can_change and not last.asked:
        yield word("stands", last.standing_choice)
        yield word("outranked", last.choice)
    elif fate == "crossed":
        yield language.gettext("You also answered on another device.")
        if last.asked or last.choice is None:
            yield word("meanwhile", last.standing_choice)
        else:
            yield word("counted" if setting.is_counted else "stands", last.standing_choice)
            yield word("outranked", last.choice)
    elif last.shared is not None:
        yield describe_shared_seat(last.council or "", last.shared, language)
    elif last.instruction is not None:
        decided = translate_choice(last.instruction, language)
        template = gettext_noop("%(council)s decided “%(answer)s”. That counts instead.")
        if last.is_lead and setting.is_over:
            template = gettext_noop(
                "%(council)s voted “%(answer)s”, by the answer that led among its members. That counts instead."
            )
        elif last.is_lead:
            template = LEAD_NOTE
        yield language.gettext(template, council=last.council, answer=decided)
    else:
        if fate == "instructed":
            yield word("void", last.choice, why=language.gettext("%(council)s has ruled it out", council=last.council))
        else:
            yield word(fate, last.choice, **({"why": language.gettext(_VOID_REASONS[last.why])} if last.why else {}))
        if fate == "late":
            yield language.ngettext(
                "The counting computer did not confirm it in time.",
                "The counting computers did not confirm it in time.",
                setting.tellers,
            )
        is_hers = last.why not in ("owner", "proxy", "roll", "owner-roll")
        if last.proxy and is_hers:
            yield word("proxy", last.standing_choice, name=last.proxy)
            yield language.gettext("That counts instead.")
        elif last.standing and (is_hers or last.standing_choice is not None):
            yield word("instead", last.standing_choice)
    yield from _list_next_steps(last, setting, reader)


def _list_next_steps(last: LastAnswer, setting: FateSetting, reader: Reader) -> Iterator[str]:
    """Say what her answer still waits for, and whether she can change it."""
    language = reader.language
    deadline = setting.deadline
    if last.fate == "sent" or (last.standing and not (last.received or last.asked or setting.is_counted)):
        yield language.ngettext(
            "Waiting for the counting computer.", "Waiting for the counting computers.", setting.tellers
        )
        if setting.is_extended and not setting.is_over and reader.now < deadline:
            yield language.ngettext(
                "It may not count unless that computer is on before %(hour)s %(day)s.",
                "It may not count unless they are on before %(hour)s %(day)s.",
                setting.tellers,
                day=language.day(deadline, reader.now),
                hour=language.hour(deadline),
            )
    if setting.all_answered:
        yield describe_early_end(language)
    elif last.fate == "confirmed" and last.can_change:
        yield language.gettext("You can change it %(until)s.", until=describe_deadline(deadline, language, reader.now))
    elif (last.fate == "crossed" or last.why == "device") and not (last.can_change or setting.is_over):
        yield language.gettext("You cannot vote again: your answer was changed too often.")
