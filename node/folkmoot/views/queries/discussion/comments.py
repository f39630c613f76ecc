"""Build the API's lists of comments and replies on proposals, ballots, motions and questions."""

from collections.abc import Container, Mapping

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.comment_texts import comment_text, list_edits
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.discussion.hidden_comments import build_hiding_answer
from folkmoot.views.queries.discussion.proposal_status import list_comment_ids
from folkmoot.views.queries.discussion.repeated_comments import map_repeated_comments
from folkmoot.views.schemas import CommentAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation
from folkmoot_protocol.ids import format_operation_id


def list_comments(
    service: CouncilSource, council: Council, names: PeopleNames, on: bytes, shown: Container[bytes] | None = None
) -> list[CommentAnswer]:
    """List the comments on an operation, each followed by its replies, in the order of the log.

    A comment that was signed again is listed once, with the replies to all of its copies.

    shown: restrict the list to these comments. It has to include the comments that they reply to.
    on: the id of the operation.
    """
    # Return a flat list with levels, because a nested one could be deeper than a parser's stack.
    discussion = council.discussion
    replies = dict[bytes, bytes]()
    edits = dict[bytes, Annotation]()
    comments = list[tuple[bytes, int]]()
    ids = list_comment_ids(council, [on])
    copies = map_repeated_comments(service, council, ids)
    wanted = {copies.get(id, id) for id in ids if shown is None or id in shown}
    threads = dict[bytes, list[bytes]]()
    for id in ids:
        if id not in copies:
            parent = discussion.remarks[id].on
            threads.setdefault(copies.get(parent, parent), []).append(id)
    todo = [(on, -1)]
    while todo:
        id, level = todo.pop()
        children = sorted(threads.get(id, ()), key=lambda child: (discussion.remarks[child].depth, child), reverse=True)
        todo += [(child, level + 1) for child in children]
        if id not in wanted:
            continue
        comments.append((id, level))
        if comment_edits := list_edits(council, id):
            edits[id] = comment_edits[-1]
        if (parent_edit := edits.get(discussion.remarks[id].on)) is not None:
            replies[id] = parent_edit.id
    informed = find_informed_replies(council, replies)
    return [
        CommentAnswer(
            comment=format_operation_id(id),
            on=format_operation_id(copies.get(remark.on, remark.on)),
            level=level,
            author=names.person(remark.author),
            time=remark.time,
            text=comment_text(service, council, id),
            erased=remark.text in council.erased(id),
            folding=build_hiding_answer(service, council, names, id),
            edited=edits[id].time if id in edits else None,
            to_earlier=id in replies and id not in informed,
        )
        for id, level in comments
        for remark in [discussion.remarks[id]]
    ]


def find_informed_replies(council: Council, replies: Mapping[bytes, bytes]) -> set[bytes]:
    """Return the ids of the replies that were written after their authors had received an edit of the parent comment.

    These replies are descendants of the edit in the log's graph. Timestamps prove nothing, since each author sets their
    own.

    replies: the id of each reply -> the id of the edit to check for.
    """
    dag = council.dag
    rows = {dag.rows[id]: dag.rows[edit] for id, edit in replies.items()}
    if not rows:
        return set()
    # Rows are in topological order, so one pass finds the edits that each operation descends from.
    bits = {row: 1 << index for index, row in enumerate(sorted(set(rows.values())))}
    first = min(bits)
    masks = list[int]()
    for row in range(first, max(rows) + 1):
        mask = bits.get(row, 0)
        for dep in dag.deps(row):
            if dep >= first:
                mask |= masks[dep - first]
        masks.append(mask)
    return {dag.ids[row] for row, edit in rows.items() if row > edit and masks[row - first] & bits[edit]}


def get_comment_subject(council: Council, operation: bytes) -> bytes:
    """Return the proposal, ballot, motion or question that a discussion is about, given any comment in it."""
    discussion = council.discussion
    annotations = council.annotations.operations
    while operation in discussion.remarks or operation in annotations:
        operation = (
            discussion.remarks[operation].on if operation in discussion.remarks else annotations[operation].body.on
        )
    return hooks.find_question.ask(council, operation) or discussion.proposal_of.get(operation, operation)


def is_withdrawn_question(council: Council, operation: bytes) -> bool:
    """Return whether `operation` is the id of a feature's question that was withdrawn or erased.

    The comments on such a question are hidden too.
    """
    return bool(hooks.find_withdrawal.ask(council, operation))
