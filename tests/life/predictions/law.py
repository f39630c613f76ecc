"""The clauses of the law. Each compares claims with the diary, or with what the tellers then did. Times are in ms."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from difflib import SequenceMatcher
from typing import Final, NamedTuple

from tests.life.predictions.claims import OUTCOMES, PHRASES, Claim
from tests.life.predictions.diary import Diary

TEN_MINUTES: Final = 600_000
SOON: Final = 300_000
"""The longest wait that still counts as "in a minute", and the time that tellers get to agree on a result."""
_PROMISE: Final = re.compile(r"will (come into force|be in force|take effect)")
_CONDITION: Final = re.compile(r"\b(if|once|unless|when)\b", re.I)
_TURNOUT: Final = re.compile(r"at least (\d+) ha(?:ve|s|d) to")
_SUPPORT: Final = re.compile(r"at least (\d+) of today.s \d+ members vote for it")


class Fault(NamedTuple):
    """A broken clause of the law, the kind of page that broke it, and its words."""

    clause: str
    page: str
    words: str

    def __str__(self) -> str:
        return f"{self.clause} | {self.page} | {self.words[:600]}"


def _blame(clause: str, claims: Sequence[Claim]) -> Iterator[Fault]:
    return (Fault(clause, one.page, one.words) for one in claims)


def judge_offers(claims: list[Claim], *, counts: bool) -> Iterator[Fault]:
    """If anything offers a vote, a vote that is cast now counts, and the result does not lapse."""
    return _blame("offer", [one for one in claims if one.offers and not counts])


def judge_void(claims: list[Claim], *, takes_effect: bool) -> Iterator[Fault]:
    """If anything says, without a condition, that a vote has no effect, it changes nothing."""
    sentences = [claim._replace(words=one) for claim in claims for one in claim.words.split(". ")]
    void = [one for one in sentences if one.says("void") and not _CONDITION.search(one.words)]
    return _blame("void", void if takes_effect else [])


def judge_turnout(claims: list[Claim], voted: int, *, was_enough: bool) -> Iterator[Fault]:
    """A stated number of voters is enough, and fewer are not. A vote that misses it is not called rejected."""
    for claim in claims:
        is_wrong = any((voted >= int(needed)) != was_enough for needed in _TURNOUT.findall(claim.words))
        if is_wrong or (not was_enough and re.search("Not approved|vote did not approve|vote rejected", claim.words)):
            yield Fault("turnout", claim.page, claim.words)


def judge_support(claims: list[Claim], in_favour: int, *, takes_effect: bool) -> Iterator[Fault]:
    """A stated number of yes votes is enough, and fewer are not."""
    for claim in claims:
        if any((in_favour >= int(needed)) != takes_effect for needed in _SUPPORT.findall(claim.words)):
            yield Fault("support", claim.page, claim.words)


def judge_mentions(claims: list[Claim], *pages: str) -> Iterator[Fault]:
    """While a vote on any version of a proposal runs, each of these views of the proposal says so."""
    for page in pages:
        found = [one for one in claims if one.page == page]
        if not any(one.says("running") for one in found):
            yield Fault("mention", page, f"no vote is in {[one.words for one in found]}")


def judge_lateness(claims: list[Claim], *pages: str, is_late: bool) -> Iterator[Fault]:
    """Each of these views of a commune's vote calls it too late exactly if it ends after the vote that it answers."""
    for page in pages:
        words = " ".join(one.words for one in claims if one.page == page)
        if not words or ("too late" in words) != is_late:
            yield Fault("too late", page, words)


def judge_over(claims: list[Claim], *, can_still_vote: bool) -> Iterator[Fault]:
    """If anything says that voting is over, no node takes a vote, now or later."""
    return _blame("over", [one for one in claims if one.says("over") and can_still_vote])


def judge_ends(claims: list[Claim], counted_at: int) -> Iterator[Fault]:
    """If no one does anything more, the question is not counted before a stated end."""
    return _blame("end too late", [one for one in claims if max(one.ends, default=0) > counted_at])


def judge_passed_end(before: list[Claim], after: list[Claim], now: int) -> Iterator[Fault]:
    """Once a stated end has passed without an extension, nothing offers a vote, or states a new end.

    before, after: the claims when the end was stated, and `now`.
    """
    known = {end for one in before for end in one.ends}
    still_open = [one for one in after if one.offers or max({*one.ends} - known, default=0) > now]
    if still_open:
        yield from _blame("end too early", [one for one in before if min(one.ends, default=now) < now])
        yield from _blame("end too early", still_open)


def judge_early_end(claims: list[Claim], earliest: int, latest: int, counted_at: int) -> Iterator[Fault]:
    """An end "ten minutes after the last vote" is neither sooner nor later.

    earliest: the time of the last vote. latest: a time by which the tellers were on, and had it.
    """
    is_right = earliest + TEN_MINUTES <= counted_at <= latest + TEN_MINUTES + SOON
    return _blame("ten minutes", [one for one in claims if one.says("early") and not is_right])


def judge_soon(claims: list[Claim], wait: int) -> Iterator[Fault]:
    """A result that "will be ready in a minute" comes, although no one switches anything on."""
    return _blame("a minute", [one for one in claims if one.says("soon") and wait > SOON])


def judge_secrecy(claims: list[Claim], twins: list[Claim]) -> Iterator[Fault]:
    """While someone can still vote, nothing that a member reads depends on the hidden choices of the others.

    twins: the claims in the same story with other choices.
    """
    for page in dict.fromkeys(one.page for one in (*claims, *twins)):
        ours = _list_words(claims, page)
        theirs = _list_words(twins, page)
        if ours != theirs:
            _, start, end, *_ = next(
                one for one in SequenceMatcher(None, ours, theirs).get_opcodes() if one[0] != "equal"
            )
            yield Fault("hidden", page, " ".join(ours[max(0, start - 10) : end + 10]))


def _list_words(claims: list[Claim], page: str) -> list[str]:
    """Return a page's words, without ids and digests."""
    return re.findall(r"\w+", re.sub(r"baf\w+|\w{32,}", "", " ".join(one.words for one in claims if one.page == page)))


def judge_outcome(claims: list[Claim], outcome: str, body: str = "") -> Iterator[Fault]:
    """Once it is decided, she finds the outcome within two presses, and nothing calls it undecided.

    outcome: a pattern for the true outcome; empty if nothing was decided.
    body: who decided, unless it was her own council.
    """
    told = [one for one in claims if outcome and re.search(outcome, one.words)]
    if outcome and not any(one.page.startswith("/") and one.presses <= 2 for one in told):
        yield Fault("outcome", "no page", f"{outcome} is on {[one.page for one in told]}")
    yield from _blame("body", [one for one in told if body not in one.words])
    yield from _blame("still open", [one for one in claims if one.offers or one.ends or one.says("undecided", "early")])


def judge_overview(claims: list[Claim], outcome: str) -> Iterator[Fault]:
    """`moot` reports an outcome that came after her last look."""
    rows = [one.words for one in claims if one.page == "moot"]
    if not any(re.search(outcome, row) for row in rows):
        yield Fault("outcome", "moot", f"{outcome} is not in {rows}")


def judge_news(claims: list[Claim], page: str, diary: Diary) -> Iterator[Fault]:
    """An outcome is news at her first look after it, although she has read everything before."""
    rows = [one.words for one in claims]
    if not any(re.search(OUTCOMES[diary.outcome], row) for row in rows):
        yield Fault("news", page, f"{diary.outcome} is not in {rows}")


def judge_stage(claims: list[Claim], diary: Diary) -> Iterator[Fault]:
    """A text is only called agreed while that holds, and her news give a text no outcome that it does not have."""
    yield from _blame("stage", [one for one in claims if one.says("agreed") and not diary.is_agreed])
    news = [one for one in claims if one.page in ("/now", "/decided", "moot")]
    for outcome in ("in force", "refused"):
        if outcome != diary.outcome:
            yield from _blame("stage", [one for one in news if re.search(OUTCOMES[outcome], one.words)])


def judge_promises(claims: list[Claim], diary: Diary) -> Iterator[Fault]:
    """If anything has said, without a condition, that a text will come into force, it is in force in the end."""
    for claim in claims if diary.outcome != "in force" else ():
        sentences = claim.words.split(". ")
        if any(_PROMISE.search(one) and not _CONDITION.search(one) for one in sentences):
            yield Fault("promise", claim.page, claim.words)


def judge_quotes(claims: list[Claim], diary: Diary, reader: str) -> Iterator[Fault]:
    """Each yes or no that is attributed to the members, to their delegate or to the reader is one that they pressed."""
    pressed = {
        "|".join(PHRASES["advice"]): diary.advice,
        f"{diary.delegate} voted:": {diary.answers.get(diary.delegate)},
        "Your|Your answer:": {diary.answers.get(reader)},
    }
    for claim in claims:
        for words, answers in pressed.items():
            for quote in re.finditer(rf"(?:{words}):? “?(Yes|No)\b", claim.words):
                if quote[1].lower() not in answers:
                    yield Fault("quote", claim.page, f"{quote[0]} | {claim.words}")
    yield from _blame("quote", [one for one in claims if one.says("voted first") and diary.is_delegate_last])


def judge_rows(claims: list[Claim], *pages: str) -> Iterator[Fault]:
    """No list on these pages has a vote twice, however many ballots a district needs for its answer."""
    rows = Counter(one.container for one in claims if one.page in pages)
    return _blame("one row", [one for one in claims if rows[one.container] > 1])


def judge_coverage(claims: list[Claim], pages: Sequence[str], *kinds: str) -> Iterator[Fault]:
    """Each of these pages says one of these kinds of thing, where `end` is a time. Otherwise the law cannot read it."""
    for page in pages:
        found = [one for one in claims if one.page == page]
        if not any(one.ends if kind == "end" else one.says(kind) for one in found for kind in kinds):
            yield Fault("unread", page, f"none of {kinds} is in {[one.words for one in found]}")
