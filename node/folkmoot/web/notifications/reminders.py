"""Tell when to notify members of an unanswered item again.

A change that needs most of the roll to sign is mentioned after three days, after ten, and then monthly. A question from
above is mentioned once more when an answer begins to lead, and an endorsement every week.
"""

from collections.abc import Collection, Iterable

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries.members.margin import list_quiet_members
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot_protocol.council.epoch.door import changes_who_decides
from folkmoot_protocol.council.operations.kinds import Remove
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.time_units import DAY_MS


def format_reminder(service: CouncilSource, item: TurnAnswer) -> str:
    """Return a suffix for the key of an unanswered item, which changes whenever a reminder is due.

    It is empty before the first one, for other kinds of items, and for the removal of someone who takes part.
    """
    if item.kind == "endorse":
        weeks = _count_weeks_asked(service, item)
        return f" {weeks}" if weeks > 0 else ""
    days = (service.clock() - item.time) // DAY_MS
    if item.kind not in ("join", "motion") or days < 3:
        return ""
    if item.kind == "motion":
        council = service.councils[parse_operation_id(item.council)]
        effect = getattr(council.motions[parse_operation_id(item.id)].body, "effect", None)
        if not changes_who_decides(effect):
            return ""
        if isinstance(effect, Remove) and effect.membership not in list_quiet_members(council, service.clock()):
            return ""
    return f" {1 if days < 10 else 2 + (days - 10) // 30}"


def _count_weeks_asked(service: CouncilSource, item: TurnAnswer) -> int:
    """Return for how many whole weeks a parent's endorsement has been open."""
    assert item.until is not None
    parents = service.councils[parse_operation_id(item.council)].head.parents & service.councils.keys()
    opened = max(service.councils[parent].time_of(parse_operation_id(item.id)) for parent in parents)
    now = min(service.clock(), item.until - 2 * DAY_MS)  # The last day has a reminder of its own.
    return (now - opened) // (7 * DAY_MS)


def format_lead_key(item: TurnAnswer) -> str:
    """Return the key under which the web server stores that it has told a member of a lead on a question."""
    return f"lead {item.id[-12:]}"


def list_new_leads(items: Iterable[TurnAnswer], told: Collection[str]) -> list[TurnAnswer]:
    """List the items that have a lead, unless a lead on that question is among the keys `told`."""
    return [item for item in items if item.lead is not None and format_lead_key(item) not in told]


def list_lead_keys(items: Iterable[TurnAnswer], told: Collection[str]) -> list[str]:
    """List the keys of leads to store with those of `items`. They outlast a lead, since it can come and go at will."""
    return [format_lead_key(item) for item in items if item.lead is not None or format_lead_key(item) in told]
