"""Build the pending items that ask members to admit a person or a council that wants to join."""

from collections.abc import Iterator
from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.motions.motion_details import preview_assent_count
from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.pending.feature import NO_MEMBERS, ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.queries import councils
from folkmoot.views.queries.ballots.already_voted import PriorVotes
from folkmoot.views.queries.federation.federation_start import can_start
from folkmoot.views.queries.members.repeated_requests import list_own_requests
from folkmoot.views.schemas import PersonAnswer
from folkmoot_protocol.council.operations.kinds import Admit
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_BEFORE_START: Final = gettext_noop("%(words)s has applied. You can start once all your communes have.")


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council = snapshot.council
    motions = council.pending().motions
    requests = councils.list_join_requests(snapshot.service, council)
    prior_votes = PriorVotes(council, min((join.time for join in requests), default=snapshot.now))
    for join in requests:
        request = parse_operation_id(join.request)
        if join.waits is not None:
            continue
        counts = {id: council.count(motions[id]) for id in map(parse_operation_id, join.motions)}
        best = max(counts.values(), key=lambda count: len(count.yes), default=None)
        answered = prior_votes.voters_since(request, Admit(request)) | set(
            list_objections(snapshot.service, council, list_own_requests(council, request))
        )
        if best is not None and not best.idle:
            # Add those who agreed at the same time to another motion for the same person.
            answered |= best.yes
        is_met = best is not None and best.met
        awaited = NO_MEMBERS if is_met else snapshot.voters - answered
        too_few = not awaited and not is_met and not council.head.forming
        inviter = snapshot.members & {council.membership_of(parse_operation_id(join.invitation)) or b""}
        # Members who agreed to any of several motions to admit the person can withdraw that.
        supporters = NO_MEMBERS.union(*(count.yes for motion, count in counts.items() if not council.passed(motion)))
        person = PersonAnswer(name=join.name, person=join.person, membership=None, petname=None, own_name=None)
        if too_few:
            action = ActionRequest("stuck", inviter or answered, join.time, person)
        else:
            action = ActionRequest("join", awaited, join.time, person)
        yield PendingItem(
            join.request,
            (action,),
            can={
                "motion.assent": snapshot.voters if best is None else snapshot.voters - best.done,
                "comment.write": snapshot.members,
            },
            undoable={"motion.assent": supporters},
            answered=frozenset(answered) & snapshot.members,
            participants=NO_MEMBERS if best is None else best.yes,
            # Show no count if no one agrees, whether or not someone agreed before.
            agree=len(best.yes) if best is not None and best.yes else None,
            needed=best.needed if best is not None and best.yes else None,
            idle=best is not None and best.idle,
            shares=(best or preview_assent_count(council, Admit(request))).shares,
        )
    for applicant in snapshot.service.seat_applications.list_waiting(council):
        says = _BEFORE_START if can_start(snapshot.service, council) else None
        yield PendingItem(
            format_operation_id(applicant.link.council),
            (ActionRequest("seat", snapshot.voters, applicant.time, words=applicant.name, says=says),),
            can={"motion.move": snapshot.members},
        )


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "join": ItemKind(
            5, gettext_noop("%(name)s wants to join. Do you agree?"), ("agree",), "m/{id}", "moot admit {id}"
        ),
        "seat": ItemKind(
            5,
            gettext_noop("%(words)s would like to decide with us. Do you agree?"),
            ("agree",),
            "communes",
            "moot seat grant {id}",
        ),
    },
    undo_operations={"motion.assent": "motion.withdraw"},
)
