"""Annotations that members add to texts and decisions: whom a text strongly affects, what is hidden, what is a rule,
who carries out a decision.

Each is checked from its own causal past, like discussions. Nothing on which nodes have to agree depends on them: nodes
that do not know these kinds have the same state.
"""

from bisect import bisect_left, insort
from collections import Counter
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass
from typing import Any, Final, TypeVar

from ...errors import Refusal
from ...ids import Membership
from ..operations.annotations import (
    ANNOTATION_BODIES,
    Classify,
    EditComment,
    Hide,
    Like,
    MarkDraft,
    NameFiles,
    SayInApp,
    Suggest,
    Summarise,
    Touch,
    Undertake,
    is_portable_json,
    is_valid_date,
)
from ..voting.all_ballots import BallotBox
from ..voting.ballot import Ballot
from .passes import Passes
from .proposals import Discussion
from .subject_base import Subject
from .talks import Talks
from .threads import Threads

__all__ = ["Annotation", "AnnotationBody", "Annotations", "Assignment", "is_about_people", "tally_hides"]

H = TypeVar("H", bound=Any)

AnnotationBody = (
    Touch | Hide | Summarise | Undertake | Classify | NameFiles | EditComment | SayInApp | Suggest | Like | MarkDraft
)

_EFFECTS_ABOUT_PEOPLE: Final = frozenset(
    {"admit", "remove", "rekey", "office", "elect", "elect-delegates", "mandate", "recall", "seat", "suspend"}
)


def is_about_people(ballot: Ballot) -> bool:
    """Return whether a ballot elects, admits or removes someone.

    Members are not asked whether such a ballot strongly affects them.
    """
    effect = ballot.body.effect
    return ballot.drawn or (effect is not None and effect.get("kind") in _EFFECTS_ABOUT_PEOPLE)


@dataclass(frozen=True, slots=True)
class Annotation:
    """A signed remark that decides nothing, such as that a text strongly affects its author or that a comment should be
    hidden. `time` is when it was signed, by its author's clock, ms.
    """

    id: bytes
    depth: int
    time: int
    author: Membership
    body: AnnotationBody


@dataclass(frozen=True, slots=True)
class Assignment:
    """The people who carry out a decision, and its progress.

    people: in the order in which they took it on.
    word: the last annotation about its progress, if there is any.
    """

    people: tuple[Membership, ...]
    word: Annotation | None


class Annotations(Subject[AnnotationBody]):
    """Validates and stores a council's annotations, indexed by the text or ballot that each is about.

    An annotation is a signed remark, such as the edit of a comment, or that a proposal strongly affects its author.
    """

    sorts = ANNOTATION_BODIES
    record = Annotation

    def __init__(
        self,
        discussion: Discussion,
        ballot_box: BallotBox,
        meetings: Threads[Any, Any, Any] | None = None,
        talks: Talks | None = None,
    ) -> None:
        self._discussion = discussion
        self._ballot_box = ballot_box
        self.hideable: list[Threads[Any, Any, Any] | Talks | Passes] = [
            one for one in (meetings, talks) if one is not None
        ]
        """The subjects whose texts members can hide, like comments. Others can be appended before the log is read."""
        self.operations: dict[bytes, Annotation] = {}
        # Maps an operation to the annotations about it, as `(time, id)`.
        self._by_target: dict[bytes, list[tuple[int, bytes]]] = {}
        self.hides: dict[bytes, Annotation] = {}
        """Annotations about hiding a text, by id."""
        self.undertaken: Counter[bytes] = Counter()
        """Operation -> the number of annotations about who carries it out, or about its progress."""
        self.classified: Counter[bytes] = Counter()
        """Proposal or ballot -> the number of annotations about whether it is a rule or something to do."""
        self.suggested: Counter[bytes] = Counter()
        """Version -> the number of suggestions that are based on it."""
        self.drafted: Counter[bytes] = Counter()
        """Proposal -> the number of annotations about whether it is a draft."""
        self.edited: Counter[bytes] = Counter()
        """Comment -> the number of its edits."""
        self._counters: dict[type, Counter[bytes]] = {
            EditComment: self.edited,
            MarkDraft: self.drafted,
            Undertake: self.undertaken,
            Classify: self.classified,
            Suggest: self.suggested,
        }

    def judge(
        self, body: AnnotationBody, deps: tuple[bytes, ...], author: Membership, owner: Membership | None
    ) -> Refusal | None:
        """Return why an annotation (a signed remark about a text or ballot) is invalid, or None if it is valid.

        For example, members can only edit their own comments, and have to give a reason for hiding one.

        deps: the ids of the operations on which it directly builds.
        owner: the author of the operation that it is about.
        """
        if body.on not in deps:
            return Refusal("beside-on", "the operation that it refers to is not among its deps.")
        is_version = body.on in self._discussion.proposal_of
        ballot = self._ballot_box.ballots.get(body.on)
        match body:
            case Touch() if not is_version and (ballot is None or is_about_people(ballot)):
                return Refusal(
                    "touch",
                    "you can only say that a text or a vote strongly affects you, and not if it is about people.",
                )
            case Hide() if not self._can_hide(body.on):
                return Refusal("hide", "only comments and similar texts can be hidden.")
            case Hide(hidden=True, reason=None):
                return Refusal("hide-reason", "give a reason for hiding this.")
            case Summarise():
                return self._judge_summary(body, deps)
            case Undertake() if not is_version and ballot is None:
                return Refusal("deed", "only a text or a vote can be carried out.")
            case Undertake(by=by, again=again) if not all(is_valid_date(day) for day in (by, again) if day is not None):
                return Refusal("deed-day", "that date does not exist.")
            case Classify() if body.on not in self._discussion.proposals and ballot is None:
                return Refusal("rule", "only a proposal or a vote can be marked as a rule or as something to do.")
            case NameFiles() if owner != author:
                return Refusal("names", "you can only name files that you attached yourself.")
            case EditComment() if body.on not in self._discussion.remarks or owner != author:
                return Refusal("edit", "you can only edit your own comments.")
            case Suggest() if not is_version:
                return Refusal("suggest", "you can only suggest a change to a text of a proposal.")
            case Like() if body.on not in self._discussion.remarks and self.suggestion(body.on) is None:
                return Refusal("like", "you can only like a comment or a suggestion.")
            case MarkDraft() if body.on not in self._discussion.proposals or owner != author:
                return Refusal("draft", "you can only mark your own proposal as a draft.")
            case SayInApp() if body.version not in deps or self._discussion.proposal_of.get(body.version) != body.on:
                return Refusal(
                    "app", "an app belongs to a text of a proposal, but this does not refer to one among its deps."
                )
            case SayInApp(own=own) if not is_portable_json(own):
                return Refusal(
                    "app-data",
                    "apps can only store whole numbers below 2^53, texts, true, false, null, lists and maps.",
                )
        return None

    def _can_hide(self, operation: bytes) -> bool:
        return operation in self._discussion.remarks or any(
            operation in one.operations for one in (self, *self.hideable)
        )

    def _judge_summary(self, body: Summarise, deps: tuple[bytes, ...]) -> Refusal | None:
        if body.on not in self._discussion.proposals:
            return Refusal("summary", "only proposals can have a summary.")
        if body.replaces is None:
            return None
        earlier = self.operations.get(body.replaces)
        if body.replaces not in deps or earlier is None or not isinstance(earlier.body, Summarise):
            return Refusal("summary-replaces", "it does not replace a summary among its deps.")
        return (
            None
            if earlier.body.on == body.on
            else Refusal("summary-replaces", "it replaces the summary of another proposal.")
        )

    def add(self, annotation: Annotation) -> None:
        """Store an annotation (a signed remark about a text or ballot), and index it by the operation that it is about.

        `judge` must have found it valid.
        """
        self.operations[annotation.id] = annotation
        insort(self._by_target.setdefault(annotation.body.on, []), (annotation.time, annotation.id))
        if (counter := self._counters.get(type(annotation.body))) is not None:
            counter[annotation.body.on] += 1
        elif isinstance(annotation.body, Hide):
            self.hides[annotation.id] = annotation

    def discard(self, operation: bytes) -> None:
        """Forget the annotation (a signed remark about a text or ballot) with this id, if there is one.

        This undoes `add` when the log no longer keeps the operation.
        """
        annotation = self.operations.pop(operation, None)
        if annotation is not None:
            self._by_target[annotation.body.on].remove((annotation.time, operation))
            self.hides.pop(operation, None)
            if (counter := self._counters.get(type(annotation.body))) is not None:
                counter -= Counter((annotation.body.on,))

    def about(self, *on: bytes) -> list[Annotation]:
        """Return all signed remarks (annotations) about any of these operations, in the order of the log.

        Examples are the edits of a comment, and requests to hide it.

        on: the ids of the operations.
        """
        annotations = [self.operations[id] for target in set(on) for _, id in self._by_target.get(target, ())]
        return sorted(annotations, key=lambda annotation: (annotation.depth, annotation.id))

    def touched(self, *on: bytes) -> list[Annotation]:
        """Return each member's latest declaration that these texts or ballots strongly affect them, in log order.

        Members who have taken their declaration back are left out.

        on: the ids of the texts and ballots.
        """
        last = _list_latest(annotation for annotation in self.about(*on) if isinstance(annotation.body, Touch))
        return [annotation for annotation in last if isinstance(annotation.body, Touch) and annotation.body.touched]

    def folding(
        self, on: bytes, author: Membership | None, roll: Collection[Membership]
    ) -> tuple[list[Annotation], bool]:
        """Return each member's latest request to hide or show a text, and whether the text is hidden.

        It is hidden if more of these requests are to hide it than to show it.

        on: the operation with the text.
        author: the author of the text, whose own annotation is an appeal to the others and does not count.
        roll: the council's current members. The requests of other people are ignored.
        """
        return tally_hides(
            _list_latest(annotation for annotation in self.about(on) if isinstance(annotation.body, Hide)), author, roll
        )

    def summaries(self, proposal: bytes) -> list[Annotation]:
        """Return the summaries of a proposal's discussion, in the order of the log. The last one is current."""
        return [annotation for annotation in self.about(proposal) if isinstance(annotation.body, Summarise)]

    def suggestion(self, operation: bytes) -> Suggest | None:
        """Return the fields of the suggestion with this id, or None if the operation is no suggestion."""
        annotation = self.operations.get(operation)
        return annotation.body if annotation is not None and isinstance(annotation.body, Suggest) else None

    def suggestions(self, *versions: bytes) -> list[tuple[Annotation, Suggest]]:
        """Return the suggestions that are based on any of these versions, each with its fields, in log order."""
        annotations = self.about(*(version for version in versions if version in self.suggested))
        return [(annotation, annotation.body) for annotation in annotations if isinstance(annotation.body, Suggest)]

    def likers(self, on: bytes, roll: Collection[Membership]) -> list[Membership]:
        """Return the members on the `roll` whose last word on a comment or suggestion is that they like it."""
        last = _list_latest(annotation for annotation in self.about(on) if isinstance(annotation.body, Like))
        return [like.author for like in last if isinstance(like.body, Like) and like.body.likes and like.author in roll]

    def edits(self, comment: bytes) -> list[Annotation]:
        """Return the edits of a comment, in the order of the log. Each contains a whole new text."""
        return [annotation for annotation in self.about(comment) if isinstance(annotation.body, EditComment)]

    def undertaking(self, *on: bytes, roll: Collection[Membership] | None = None) -> Assignment:
        """Return who has taken on the task of carrying out a decision, and the latest report on its progress.

        Only reports by these people count. While no one has taken on the task, any member can report.

        on: the ids of the texts and ballots that belong to the decision.
        roll: the present members, or None for everyone. People who have left no longer count, so that others can state
            the progress.
        """
        people: dict[Membership, None] = {}
        report: Annotation | None = None
        for annotation in self.about(*on):
            if not isinstance(annotation.body, Undertake):
                continue
            if annotation.body.does is not None:
                people.pop(annotation.author, None)
                if annotation.body.does:
                    people[annotation.author] = None
            is_report = (annotation.body.by, annotation.body.again, annotation.body.stands, annotation.body.text) != (
                None,
            ) * 4
            assignees = [member for member in people if roll is None or member in roll]
            if is_report and (not assignees or annotation.author in people):
                report = annotation
        return Assignment(tuple(people), report)

    def classification(
        self, on: bytes, author: Membership | None, among: Iterable[Annotation] | None = None
    ) -> tuple[Annotation, bool] | None:
        """Return `(annotation, is_rule)`, where the annotation classifies a proposal or ballot as a rule or as a task.

        None if it is not classified.

        on: the id of the proposal or ballot.
        author: its author, whose own annotation takes precedence over those of others.
        among: the annotations to consider, in log order. By default, all about `on`.
        """
        annotations = self.about(on) if among is None else among
        choices = [
            (annotation, annotation.body.rule) for annotation in annotations if isinstance(annotation.body, Classify)
        ]
        for annotation, rule in [*[choice for choice in choices if choice[0].author == author][-1:], *choices[-1:]]:
            if rule is not None:
                return annotation, rule
        return None

    def entries(self, app: bytes, after: int = -1) -> list[tuple[Annotation, SayInApp]]:
        """Return the entries that members made in an app (an HTML page attached to a proposal), in log order.

        app: the id of that proposal.
        after: only return entries that are later than this by their author's clock, ms.
        """
        index = self._by_target.get(app, [])
        annotations = [self.operations[id] for _, id in index[bisect_left(index, (after + 1,)) :]]
        entries = [(annotation, annotation.body) for annotation in annotations if isinstance(annotation.body, SayInApp)]
        return sorted(entries, key=lambda entry: (entry[0].depth, entry[0].id))

    def names(self, on: bytes) -> Annotation | None:
        """Return the latest annotation that gives the file names for the attachments of the operation `on`, or None."""
        return next(
            (annotation for annotation in reversed(self.about(on)) if isinstance(annotation.body, NameFiles)), None
        )


def tally_hides(hides: Iterable[H], author: Membership | None, roll: Collection[Membership]) -> tuple[list[H], bool]:
    """Return which of these operations are by present members, and whether more of them want a text hidden than shown.

    hides: the last operation of each member about hiding the text.
    author: the author of the text, whose own operation is returned but not counted.
    roll: the present members.
    """
    requests = [request for request in hides if request.author in roll]
    votes = [request.body.hidden for request in requests if request.author != author]
    return requests, 2 * sum(votes) > len(votes)


def _list_latest(annotations: Iterator[Annotation]) -> list[Annotation]:
    """Return only each author's last one of these signed remarks (annotations), keeping their order."""
    latest_by_author: dict[Membership, Annotation] = {}
    for annotation in annotations:
        latest_by_author.pop(annotation.author, None)
        latest_by_author[annotation.author] = annotation
    return list(latest_by_author.values())
