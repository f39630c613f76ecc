"""Word when a ballot ends. Once everyone has answered, no sentence states a time, since the log does not have one."""

from typing import Protocol

from folkmoot.formats.i18n.languages import Language


class Ending(Protocol):
    """A ballot's standing, or an answer of the API that has its end."""

    @property
    def end(self) -> int | None:
        """The deadline for answers, ms. None if they no longer count."""

    @property
    def all_answered(self) -> bool:
        """Whether it ends early, because everyone has answered."""


def describe_until(it: Ending, language: Language, now: int) -> str:
    """Say how long answers count: `until 2 pm on Thursday`, or `until ten minutes after the last answer`.

    Empty if `it` has no end.
    """
    if it.all_answered:
        return language.gettext("until ten minutes after the last answer")
    return "" if it.end is None else describe_deadline(it.end, language, now)


def describe_deadline(deadline: int, language: Language, now: int) -> str:
    """Say how long an open ballot takes answers: `until 2 pm on Thursday`, or `until the count` in overtime."""
    return language.until(deadline, now) if now < deadline else language.gettext("until the count")


def describe_early_end(language: Language, *, endorsing: bool = False) -> str:
    """Say that no more answers are awaited, and what the end now depends on."""
    if endorsing:
        return language.gettext(
            "The communes’ answers have settled this. It ends ten minutes after the last answer, once the counting computers are on."
        )
    return language.gettext(
        "Everyone has voted. It ends ten minutes after the last vote, once the counting computers are on."
    )
