"""The form that proposes a change of the charter, with its difference and its consequences."""

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from litestar import Response

from folkmoot.errors import Refused
from folkmoot.views.messages.motions.charter_notes import describe_changes, list_consequences, list_warnings
from folkmoot.views.messages.motions.motion_details import preview_assent_count
from folkmoot.views.messages.rule_versions import CHOICES_WARNING
from folkmoot.views.queries.members.invitations import list_choices_to_withdraw
from folkmoot.web.components.ballots.secret_votes import check_programs
from folkmoot.web.components.first_evening import build_base_charter
from folkmoot.web.components.motions.rule_controls import Control
from folkmoot.web.components.motions.rule_edits import check_charter
from folkmoot.web.components.motions.rule_rows import view_changes
from folkmoot.web.effect_views import EffectView
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import Visit
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.operations.kinds import CharterChange


class _Outcome(NamedTuple):
    """What the form would propose.

    fault: why it cannot be proposed.
    moved: the id of an open motion for the same change.
    effect: as hex CBOR. Empty if there is nothing to sign.
    choices: the ids of a group's open choices of people, which the proposer withdraws.
    """

    changes: EffectView | None = None
    warnings: Sequence[str] = ()
    consequences: Sequence[str] = ()
    fault: str | None = None
    moved: str | None = None
    effect: str = ""
    choices: Sequence[str] = ()


def render_rule_form(
    visit: Visit,
    read: Callable[[], dict[str, Any]],
    controls: Sequence[Control] = (),
    *,
    title: str = "",
    remarks: Sequence[str] = (),
    back: str = "rules",
) -> Response[str]:
    """Render the form.

    read: returns the proposed charter as plain data, or raises `Refused` with the reason why there is none.
    remarks: sentences that help to choose.
    """
    council = visit.council
    present = visit.council.coming().charter
    base = build_base_charter(visit.service, council)
    try:
        data = read()
        outcome = (
            _Outcome()
            if data in (base, present.data())
            else _preview(visit, check_charter(council, data, visit.names.language))
        )
    except Refused as refusal:
        outcome = _Outcome(fault=str(refusal))
    return render_page(
        visit,
        "rule_form.html",
        "us",
        heading=title,
        back=back,
        controls=controls,
        remarks=remarks,
        outcome=outcome,
        query=visit.browser.url.query,
        includes_usual=base != present.data(),
        count=preview_assent_count(council, CharterChange(base, present.digest())),
        refers=council.head.refers,
    )


def _preview(visit: Visit, new: Charter) -> _Outcome:
    council = visit.council
    names = visit.names
    language = visit.names.language
    old = council.coming().charter
    effect = CharterChange(new.data(), old.digest())
    fault = None
    warnings = list_warnings(council, old, new, language)
    consequences = list_consequences(council, names, old, new, language)
    if not set(new.rules) <= set(old.rules):
        fault, outdated = check_programs(visit, new.rules)
        warnings += outdated
    if new.behaviour != old.behaviour:
        consequences.append(
            language.gettext(
                "After that, a computer with an older version of Folkmoot can no longer follow our decisions until it is updated."
            )
        )
    if (waiting := council.head.amendment) is not None and not waiting.returned:
        if waiting.charter.data() == effect.charter:
            fault = language.gettext("We proposed this to the communes")
        else:
            warnings.append(
                language.gettext(
                    "Another change is waiting for the communes. If the delegates agree to this one first, it takes that one’s place."
                )
            )
    moved = visit.find_open_motion(effect)
    if choices := [] if moved else list_choices_to_withdraw(council, effect):
        warnings.append(language.gettext(CHOICES_WARNING))
    changes = describe_changes(council, names, old, new, language)
    signed = "" if fault or moved or not changes else encode(effect.data()).hex()
    return _Outcome(view_changes(changes, language), warnings, consequences, fault, moved, signed, choices)
