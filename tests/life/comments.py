"""Discussion in simulated communes: comments, hidden comments, and the people whom a vote strongly affects."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from folkmoot.views.queries.discussion.hidden_comments import list_appeals
from tests.life.commune import Commune, ImpossibleAction, prefix_with_markup
from tests.life.feature import Deed, ExpectedItem, Feature, OfferedAction

__all__ = ["CommentsFeature"]


def remark(c: Commune, who: str, on: bytes, how: int) -> bytes:
    """comments on a proposal, a talk, a vote or another comment"""
    return c.say(who, "comment.write", {"on": on, "text": 0}, on, texts=(prefix_with_markup(f"Word {how}.", how),))


def open_talk(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """begins a talk"""
    texts = (f"Talk {how}", prefix_with_markup("What do you think?", how))
    return c.say(who, "talk.open", {"title": 0, "text": 1}, texts=texts)


def like(c: Commune, who: str, on: bytes, _: int) -> None:
    """likes a comment or a suggestion"""
    if c.member(who) in (c.council.membership_of(on), *c.council.annotations.likers(on, c.council.head.members)):
        raise ImpossibleAction("it is her own, or she likes it already")
    c.say(who, "talk.like", {"on": on, "likes": True}, on)


def unlike(c: Commune, who: str, on: bytes, _: int) -> None:
    """no longer likes it"""
    c.say(who, "talk.like", {"on": on, "likes": False}, on)


def edit_words(c: Commune, who: str, on: bytes, how: int) -> None:
    """edits their comment"""
    c.say(who, "talk.edit", {"on": on, "text": 0}, on, texts=(prefix_with_markup(f"Better word {how}.", how),))


def erase_words(c: Commune, who: str, on: bytes, _: int) -> None:
    """deletes their comment"""
    texts = next(one.contents for one in c.world.said if one.operation.id == on)
    c.say(who, "talk.erase", {"operation": on, "attachments": list(range(len(texts)))}, on)


def fold(c: Commune, who: str, on: bytes, _: int) -> None:
    """asks to hide this comment"""
    c.say(who, "talk.hide", {"on": on, "hidden": True, "reason": 0}, on, texts=("We do not speak so.",))


def unfold(c: Commune, who: str, on: bytes, _: int) -> None:
    """asks to show this comment again"""
    c.say(who, "talk.hide", {"on": on, "hidden": False}, on)


def touch(c: Commune, who: str, on: bytes, _: int) -> None:
    """says that a vote affects them strongly"""
    c.say(who, "talk.touch", {"on": on, "touched": True}, on)


def untouch(c: Commune, who: str, on: bytes, _: int) -> None:
    """says that a vote does not affect them strongly after all"""
    c.say(who, "talk.touch", {"on": on, "touched": False}, on)


class CommentsFeature(Feature):
    """The simulated discussions: members write, delete and hide comments, and say that a vote affects them strongly."""

    of = ("folkmoot.views.pending.assignments", "folkmoot.views.pending.ballots")
    usual = (
        "Ada propose; Ben remark 1; Cyd fold 2; Ben unfold 2; Dov unfold 2",
        "Ada ask; Ben vote 1; Cyd touch 1; Ben vote 1 1",
        "Ada propose; Ben agree 1; Ben remark 1; Ben erase_words 3; Ada erase_words 1",
        "Ada propose; Ben remark 1; Cyd remark 2; Ben edit_words 2; Ben erase_words 2",
        "Ada open_talk; Ben remark 1; Cyd like 2; Cyd unlike 2; Dov fold 1; Ada erase_words 1",
    )
    back: ClassVar[Mapping[Deed, Deed]] = {fold: unfold, touch: untouch, like: unlike}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        for proposal in c.council.discussion.proposals.values():
            yield OfferedAction(remark, proposal.id)
            if proposal.author == c.member(who):
                yield OfferedAction(erase_words, proposal.id)
        yield OfferedAction(open_talk)
        for operation in (one.operation for one in c.world.said):
            if operation.kind == "talk.open":
                yield OfferedAction(remark, operation.id)
            elif operation.kind in ("comment.write", "proposal.suggest"):
                yield OfferedAction(like, operation.id)
        for comment_id, comment in c.council.discussion.remarks.items():
            if comment.author == c.member(who):
                yield OfferedAction(erase_words, comment_id)
                yield OfferedAction(edit_words, comment_id)
            yield OfferedAction(fold, comment_id)
            yield OfferedAction(unfold, comment_id)
        for ballot in c.council.ballot_box.running.values():
            yield OfferedAction(touch, ballot.id)

    def open(self, c: Commune) -> Iterator[ExpectedItem]:
        for appeal, answered in list_appeals(c.council):
            if c.council.head.members.keys() <= answered:
                continue  # everyone has answered, and the majority decides
            yield ExpectedItem(
                frozenset({appeal.body.on}), "words that are folded, and whoever said them would rather have them shown"
            )
