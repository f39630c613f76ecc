"""File names, and the label as a rule or a task, as they stood at the first agreement or vote by someone else.

Authors choose the time and the depth of their operations, so this relies on what the others' answers build on.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from typing import NamedTuple
from weakref import WeakKeyDictionary

from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation
from folkmoot_protocol.council.operations.annotations import Classify, NameFiles
from folkmoot_protocol.council.operations.kinds import Adopt, Move
from folkmoot_protocol.ids import Membership

_DECISIONS: "WeakKeyDictionary[Council, CachedValue[dict[bytes, list[bytes]]]]" = WeakKeyDictionary()


class RuleLabel(NamedTuple):
    """Whether a proposal or ballot is a rule (True), a task (False) or neither, who says so,
    and whether that is final.
    """

    rule: bool | None
    author: Membership | None = None
    is_frozen: bool = False


def find_file_naming(council: Council, on: bytes) -> Annotation | None:
    """Return the annotation that names the files of the operation `on`, or None."""
    dag = council.dag
    namings = [one for one in council.annotations.about(on) if isinstance(one.body, NameFiles)]
    answers = _list_first_answers(council, on, [on]) if namings else []
    if not answers:
        return namings[-1] if namings else None
    namings = [one for one in namings if dag.absorbed[dag.rows[one.id]] <= dag.absorbed[answers[0]]]
    if seen := _select_seen(council, namings, answers):
        return seen[-1]
    # Names follow their files as an operation of its own, which a quick answer can overtake.
    return namings[0] if namings else None


def find_rule_label(council: Council, subject: bytes) -> RuleLabel:
    """Return the label of a proposal or ballot. One that was only added after the first answers can still change."""
    author = council.membership_of(subject)
    labels = [one for one in council.annotations.about(subject) if isinstance(one.body, Classify)]
    proposal = council.discussion.proposals.get(subject)
    answers: list[int] = []
    if labels:
        answers = _list_first_answers(council, subject, [] if proposal is None else proposal.versions)
    frozen = council.annotations.classification(subject, author, _select_seen(council, labels, answers))
    label = frozen or council.annotations.classification(subject, author)
    return RuleLabel(None) if label is None else RuleLabel(label[1], label[0].author, frozen is not None)


def _map_decisions(council: Council) -> dict[bytes, list[bytes]]:
    """Map each version of a text to the motions and ballots about it."""
    decisions: dict[bytes, list[bytes]] = {}
    for id, motion in council.motions.items():
        if isinstance(motion.body, Move) and isinstance(motion.body.effect, Adopt):
            decisions.setdefault(motion.body.effect.version, []).append(id)
    for id, ballot in council.ballot_box.ballots.items():
        for version in filter(None, {ballot.adopts, *ballot.body.pins}):
            decisions.setdefault(version, []).append(id)
    return decisions


def _list_first_answers(council: Council, subject: bytes, versions: Iterable[bytes]) -> list[int]:
    """Return the rows of each other member's first agreement or vote on `subject` or its `versions`, in log order.

    Once an epoch includes some of them, only those are returned, since nothing can be backdated into an epoch.
    """
    dag = council.dag
    author = council.membership_of(subject)
    cache = _DECISIONS.setdefault(council, CachedValue())
    decisions = cache.of((len(dag.ids), len(dag), council.head), lambda: _map_decisions(council))
    answers: list[bytes] = []
    for id in (subject, *(id for version in versions for id in decisions.get(version, ()))):
        ballot = council.ballot_box.ballots.get(id)
        answers += council.fold.list_assents(id) if ballot is None else ballot.casts
    first: dict[Membership | None, int] = {}
    ranked = sorted((dag.absorbed[row], dag.depth[row], id, row) for id in answers for row in [dag.rows[id]])
    for _, _, id, row in ranked:
        first.setdefault(council.membership_of(id), row)
    rows = [row for member, row in first.items() if member != author]
    return [row for row in rows if dag.absorbed[row] == dag.absorbed[rows[0]]]


def _select_seen(council: Council, annotations: Sequence[Annotation], answers: Sequence[int]) -> list[Annotation]:
    """Return the annotations on which the first answer builds, among the answers that build on any.

    The first is that on which most others build, so that a friend of the author cannot hand in an earlier one later.
    """
    dag = council.dag
    rows = {dag.rows[one.id] for one in annotations}
    if len(rows) <= 1:
        return list(annotations) if dag.past_among(answers, rows) else []
    pasts = dag.map_pasts(answers, rows.union(answers))
    followers = Counter(row for past in pasts.values() for row in past)
    first = max((row for row in answers if not rows.isdisjoint(pasts[row])), key=followers.__getitem__, default=None)
    return [] if first is None else [one for one in annotations if dag.rows[one.id] in pasts[first]]
