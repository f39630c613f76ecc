"""Ask members for their figures once in each round, and delegates to pass plans down and to send totals up."""

from collections.abc import Iterator
from typing import Final

from folkmoot.features.plan.queries import Plan, list_plans
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    PendingItem,
    Responsibility,
)
from folkmoot_protocol.time_units import DAY_MS

_FOLLOW_UP_MS: Final = 90 * DAY_MS
"""How long after the last round delegates are still asked. Endorsement through five tiers takes weeks."""
_AGAIN: Final = gettext_noop("You are asked again. Can you change your figures?")
_CROSSED: Final = gettext_noop("Your devices sent different figures. Check them, and send them again.")
_NEWS: Final = gettext_noop("This plan has news for our communes. Pass it on.")


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    for plan in list_plans(snapshot.service, snapshot.council, snapshot.now - _FOLLOW_UP_MS):
        allowed = plan.allowed
        until = plan.highest.progress.until
        if not any(allowed.values()):
            continue
        is_asking = plan.is_open and not snapshot.has_passed(until)
        title = plan.highest.words.title
        if plan.highest.progress.state == "proposed":  # Its text has the same title, and a card of its own.
            title = snapshot.names.language.gettext("Figures for “%(title)s”", title=title)
        yield PendingItem(
            plan.id,
            tuple(request for request in _list_requests(snapshot, plan, is_asking) if request.members),
            title,
            until if is_asking else None,
            can={
                "plan.say": allowed.get("answer", NO_MEMBERS) | allowed.get("send", NO_MEMBERS),
                "plan.again": allowed.get("again", NO_MEMBERS),
                "plan.pass": allowed.get("pass", NO_MEMBERS),
            },
            undoable={"plan.open": allowed.get("withdraw", NO_MEMBERS)},
            answered=snapshot.members - plan.missing,
            is_optional=True,
        )


def _list_requests(snapshot: CouncilSnapshot, plan: Plan, is_asking: bool) -> Iterator[ActionRequest]:
    own = plan.own
    top = plan.highest
    progress = plan.highest.progress
    since = min(top.thread.asked_at or top.source.time, snapshot.now)
    if own is None:
        for seat, parent in plan.above.items() if is_asking else ():
            name = snapshot.names.council(parent.council.id)
            yield ActionRequest("plan-pass", plan.list_delegates(seat), since, words=name)
        return
    is_new_round = (own.progress.round, own.progress.until) != (progress.round, progress.until)
    if is_new_round or progress.state not in (own.progress.state, "proposed"):
        yield ActionRequest("plan-pass", plan.allowed.get("pass", ()), since, says=_NEWS)
    people = plan.allowed.get("answer", frozenset())
    yield ActionRequest("plan", people & {who for who, one in own.answers.items() if one.crossed}, since, says=_CROSSED)
    if is_asking:
        asked = {who for who in people & plan.missing if not plan.council.head.members[who].absent}
        yield ActionRequest("plan", asked - own.answers.keys(), since)
        yield ActionRequest("plan", asked & own.answers.keys(), since, says=_AGAIN)
    for seat in plan.list_unsent():
        changed = min(max((one.time for one in own.answers.values()), default=since), snapshot.now)
        name = snapshot.names.council(plan.above[seat].council.id)
        yield ActionRequest("plan-send", plan.list_delegates(seat), changed, words=name)
    if own.thread.opening and own.answers and progress.state == "open" and not (is_asking and plan.missing):
        yield ActionRequest("plan-propose", plan.allowed["withdraw"], since)


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    """Yield each member's part in an open plan. Her departure changes its totals, or ends the wait for her answer."""
    counts = gettext_noop("Your figures for this plan stop counting if you leave: %(words)s")
    waits = gettext_noop("The others are waiting for your figures, and go on without them if you leave: %(words)s")
    for plan in list_plans(snapshot.service, snapshot.council, snapshot.now - _FOLLOW_UP_MS):
        if plan.own is None:
            continue
        page = f"plans/{plan.id}"
        title = plan.highest.words.title
        for member in sorted(plan.allowed.get("answer", NO_MEMBERS)):
            if member in plan.own.answers:
                yield Responsibility(member, counts, page, title)
            elif not snapshot.has_passed(plan.highest.progress.until):
                yield Responsibility(member, waits, page, title)


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_items,
        list_responsibilities=_list_responsibilities,
        item_kinds={
            "plan": ItemKind(
                6, gettext_noop("What do you need, and what can you provide?"), ("look",), "plans/{id}", "moot hall"
            ),
            "plan-pass": ItemKind(
                5,
                gettext_noop("%(words)s is making a plan. Ask our members for their figures."),
                ("look",),
                "plans/{id}",
                "moot hall",
            ),
            "plan-send": ItemKind(
                6,
                gettext_noop("%(words)s does not have our latest totals. Send them."),
                ("look",),
                "plans/{id}",
                "moot hall",
            ),
            "plan-propose": ItemKind(
                6,
                gettext_noop("The figures are in. Do you want to propose this plan?"),
                ("look",),
                "plans/{id}",
                "moot hall",
            ),
        },
        undo_operations={"plan.open": "plan.end", "plan.say": "plan.say", "plan.again": "", "plan.pass": ""},
    )
)
