"""Build the pending items that ask members to admit a person or a council that wants to join."""

from collections.abc import Iterator
from typing import Final

from node.api.messages.objections import list_objections
from node.api.queries import councils
from node.api.queries.already_voted import PriorVotes
from node.api.schemas import PersonAnswer
from node.i18n.languages import gettext_noop
from node.pending.feature import NO_MEMBERS, ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from protocol.council.operations.kinds import Admit
from protocol.ids import format_operation_id, parse_operation_id


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council, motions = snapshot.council, snapshot.council.pending().motions
    requests = councils.list_join_requests(snapshot.service, council)
    answered = PriorVotes(council, min((one.time for one in requests), default=snapshot.now))
    for one in requests:
        request = parse_operation_id(one.request)
        counts = {id: council.count(motions[id]) for id in map(parse_operation_id, one.motions)}
        best = max(counts.values(), key=lambda count: len(count.yes), default=None)
        said = answered.voters_since(request, Admit(request)) | set(
            list_objections(snapshot.service, council, [request])
        )
        if best is not None and not best.idle:
            said |= best.yes  # `said` lacks those who agreed at the same time to another motion for the same person
        waits = NO_MEMBERS if best is not None and best.met else snapshot.members - said
        too_few = not waits and not (best is not None and best.met) and not council.head.forming
        wants = snapshot.members & {council.membership_of(parse_operation_id(one.invitation)) or b""}
        # Members who agreed to any of several motions to admit the person can withdraw that.
        given = NO_MEMBERS.union(*(count.yes for motion, count in counts.items() if not council.passed(motion)))
        who = PersonAnswer(name=one.name, person=one.person, membership=None, petname=None, own_name=None)
        yield PendingItem(
            one.request,
            (
                ActionRequest("stuck", wants or said, one.time, who)
                if too_few
                else ActionRequest("join", waits, one.time, who),
            ),
            can={
                "motion.assent": snapshot.members if best is None or best.idle else snapshot.members - best.yes,
                "comment.write": snapshot.members,
            },
            undoable={"motion.assent": given},
            answered=frozenset(said) & snapshot.members,
            participants=NO_MEMBERS if best is None else best.yes,
            # Show no count if no one agrees, whether or not someone agreed before.
            agree=len(best.yes) if best is not None and best.yes else None,
            needed=best.needed if best is not None and best.yes else None,
            idle=best is not None and best.idle,
        )
    for applicant in snapshot.service.seat_applications.list_waiting(council):
        yield PendingItem(
            format_operation_id(applicant.link.council),
            (ActionRequest("seat", snapshot.members, applicant.time, words=applicant.name),),
            can={"motion.move": snapshot.members},
        )


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "join": ItemKind(5, gettext_noop("%(name)s wants to join. Do you agree?"), ("agree",), "m/{id}", "moot admit {id}"),
        "seat": ItemKind(5, gettext_noop("%(words)s would like to decide with us. Do you agree?"), ("agree",), "communes", "moot seat grant {id}"),
    },
    undo_operations={"motion.assent": "motion.withdraw"},
)  # fmt: skip
