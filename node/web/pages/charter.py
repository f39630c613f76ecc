"""The pages that show a council's rules and office holders, with forms for proposing changes.

A member sees the consequences of a change before asking the other members to agree to it.
"""

from typing import Any, Final

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery

from node.api.messages.motions.charter_prices import list_charter_warnings
from node.api.messages.motions.motion_details import preview_assent_count
from node.api.messages.motions.rule_changes import (
    READERS,
    SHARES,
    describe_rule_changes,
    format_share,
    list_new_behaviours,
)
from node.api.messages.phrases import EARLIER_TASK_NAMES, TASKS
from node.api.messages.phrases import format_task as called
from node.api.queries import councils
from node.api.schemas.councils import OfficeAnswer
from node.councils.voters_decide import is_choice_suitable, let_voters_decide
from node.web.components.ballots.secret_votes import RulesOffer, build_rules_offer
from node.web.components.first_evening import build_base_charter
from node.web.rendering import get_reader, render_page
from node.web.visits import Visit, VisitDependency
from protocol.codec import encode
from protocol.council.charter import MAJORITY_MATTERS, NEWEST_RULES, VERSIONS, Charter, Threshold, parse_charter
from protocol.council.epoch.motions import compute_removal_threshold
from protocol.council.operations.kinds import CharterChange, Office
from protocol.errors import Malformed
from protocol.ids import digest as compute_digest

_DAY_SECONDS: Final = 86_400
_MATTERS: Final = ("adoption", "admission", "removal", "charter")


@get("/c/{council:str}/rules", sync_to_thread=False)
def show_rules(
    visit: VisitDependency,
    adoption: FromQuery[str] = "",
    admission: FromQuery[str] = "",
    removal: FromQuery[str] = "",
    charter: FromQuery[str] = "",
    quorum: FromQuery[str] = "",
    supporters: FromQuery[int | None] = None,
    discussion: FromQuery[int | None] = None,
    notice: FromQuery[int | None] = None,
    visibility: FromQuery[str] = "",
    smallest: FromQuery[int | None] = None,
    voters: FromQuery[str] = "",
) -> Response[str]:
    """Show the council's rules, and the form for changing them.

    The query parameters are proposed new values from the form, such as the threshold for `admission`. If there are any,
    the page also previews what they would change. `voters=decide` stands for all terms of *Those who vote decide*.
    """
    current, member_count, language = (
        visit.council.coming().charter,
        len(visit.council.head.members),
        get_reader(visit).language,
    )
    data = build_base_charter(visit.council)
    includes_usual = data != current.data()
    if voters == "decide" and is_choice_suitable(current):
        data = let_voters_decide(data)
    for matter, chosen in zip(_MATTERS, (adoption, admission, removal, charter), strict=True):
        data["thresholds"][matter] = _parse_share(chosen) or data["thresholds"][matter]
    data["ballots"]["quorum"] = _parse_share(quorum) or data["ballots"]["quorum"]
    if supporters is not None:
        data["ballots"]["supporters"] = supporters
    for name, days in (("discussion", discussion), ("notice", notice)):
        # A duration in hours is kept unless someone changes it.
        if days is not None and days != current.data()["durations"][name] // _DAY_SECONDS:
            data["durations"][name] = days * _DAY_SECONDS
    if visibility in READERS:
        data["visibility"] = visibility
    if smallest is not None:
        data = _lower_minimum(current, smallest, language.gettext("Fewer people joined than we expected"))
    changes = describe_rule_changes(current.data(), data, member_count, language)
    parse_charter(data)
    count = preview_assent_count(visit.council, CharterChange(data, current.digest()))
    choices = {
        matter: [
            (f"{kind}-{a}-{b}", format_share((kind, a, b), member_count, language), [kind, a, b] == data["thresholds"].get(matter, data["ballots"]["quorum"]))
            for kind, a, b in _list_shares(data["thresholds"].get(matter, data["ballots"]["quorum"]))
            if matter not in MAJORITY_MATTERS or Threshold(kind, a, b).majority  # type: ignore[arg-type]  # from SHARES
        ]
        for matter in (*_MATTERS, "quorum")
    }  # fmt: skip
    return render_page(
        visit,
        "charter.html",
        "us",
        choices=choices,
        rules=data,
        readers=[
            (name, language.gettext(label), name == data["visibility"])
            for name, label in READERS.items()
            if name != "seats" or name == current.data()["visibility"]
        ],
        days={name: data["durations"][name] // _DAY_SECONDS for name in ("discussion", "notice")},
        told=changes if visit.browser.url.query else [],
        prices=list_charter_warnings(current.data(), data, member_count, language),
        includes_usual=includes_usual,
        asked=bool(visit.browser.url.query),
        charter=msgspec.json.encode(data).decode(),
        effect=CharterChange(data, current.digest()).data(),
        replaces=current.digest().hex(),
        needed=count.needed,
        of=count.of,
        present=_build_current_rules(visit),
        better=find_rules_upgrade(visit),
        improvements=_list_improvements(visit),
        forming=visit.council.head.forming,
        smallest=current.size.min if current.behaviour.one_door else None,
    )


def _lower_minimum(charter: Charter, smallest: int, reason: str) -> dict[str, Any]:
    """Return a charter as plain data, with `smallest` as its minimum size if that is lower, and no other change.

    reason: the reason for its size, if it has none.
    """
    data = charter.data()
    size = {"reason": reason, **data["size"], "min": smallest}
    return {**data, "size": size} if smallest < charter.size.min else data


def _build_current_rules(visit: Visit) -> dict[str, Any]:
    """Return the template variables that describe the council's current charter.

    Besides its `purpose`, these are numbers of members: `voters`, `quorum`, `supporters`, and in `needed` how many have
    to agree to each type of decision, such as `removal`. `discussion` and `notice` are the shortest times for
    discussing and for voting, in days.
    """
    charter, voters = visit.council.charter, councils.count_voters(visit.council)
    needed = {matter: threshold.needed(voters) for matter, threshold in charter.thresholds.items()}
    if charter.behaviour.removals_count_the_member:
        needed["removal"] = max(compute_removal_threshold(charter, voters), voters // 2 + 1)
    return {
        "purpose": charter.purpose,
        "needed": needed,
        "voters": voters,
        "quorum": charter.ballots.quorum.needed(voters),
        "supporters": charter.ballots.supporters,
        "discussion": charter.durations.discussion // _DAY_SECONDS,
        "notice": charter.durations.notice // _DAY_SECONDS,
    }


def find_rules_upgrade(visit: Visit) -> RulesOffer | None:
    """Return a ready-made motion that upgrades the council to the newest version of the protocol's rules.

    None if the council already uses that version, or cannot decide yet.
    """
    charter, members = visit.council.coming().charter, visit.council.head.members
    if NEWEST_RULES in charter.rules or visit.council.head.forming or len(members) < 2:
        return None
    return build_rules_offer(visit, [NEWEST_RULES, *(rule for rule in charter.rules if rule not in VERSIONS)])


def _list_improvements(visit: Visit) -> list[str]:
    """List what the newest version of the protocol's rules would change for the council, in sentences."""
    rules = visit.council.coming().charter.rules
    return [get_reader(visit).language.gettext(text) for text in list_new_behaviours(rules, [*rules, NEWEST_RULES])]


def _list_shares(current: list[Any]) -> list[tuple[str, int, int]]:
    """Return the thresholds that the form offers: the usual ones, plus the current one if it differs.

    Each is a tuple of its type, such as `more_than`, its numerator and its denominator.
    """
    share = (current[0], current[1], current[2])
    return [*SHARES, *([] if share in SHARES else [share])]


def _parse_share(text: str) -> list[Any] | None:
    """Parse a threshold as the form sends it, such as `more_than-1-2` for more than half. None if it is empty."""
    if not text:
        return None
    kind, _, rest = text.partition("-")
    numerator, _, denominator = rest.partition("-")
    if not (numerator.isascii() and denominator.isascii() and numerator.isdigit() and denominator.isdigit()):
        raise Malformed("charter", "That is not a share.")
    return [kind, int(numerator), int(denominator)]


@get("/c/{council:str}/tasks", sync_to_thread=False)
def show_tasks(
    visit: VisitDependency, task: FromQuery[str] = "", who: FromQuery[list[str] | None] = None
) -> Response[str]:
    """Show who holds which office, such as treasurer, and the form for changing that.

    task: the preselected office, by its name in the log.
    who: the ids of the members who are preselected for it.
    """
    offices, language = (
        councils.list_offices(visit.service, visit.council, visit.council.coming()),
        get_reader(visit).language,
    )
    count = preview_assent_count(visit.council, Office("", []))
    return render_page(
        visit,
        "offices.html",
        "us",
        held=offices,
        known={
            name: called(name, language) for name in dict.fromkeys([*(office.office for office in offices), *TASKS])
        },
        earlier=EARLIER_TASK_NAMES,
        # The common fund's page links to the office even if it is vacant.
        chosen=next(
            (office for office in offices if office.office == task), OfficeAnswer(task, []) if task in TASKS else None
        ),
        members=_list_people(visit),
        task=task,
        ticked=who or [],
        needed=count.needed,
        of=count.of,
    )


def _list_people(visit: Visit) -> list[Any]:
    return sorted(
        (member for member in councils.list_members(visit.service, visit.council) if not member.sits),
        key=lambda member: member.name.casefold(),
    )


@post("/c/{council:str}/rules/signed/{digest:str}", status_code=200, sync_to_thread=False)
def get_charter(visit: VisitDependency, digest: FromPath[str]) -> dict[str, str | None]:
    """Return the charter with this digest as CBOR in hex, or None. A phone compares a proposed charter with it."""
    council = visit.council
    effects = [motion.effect for motion in council.pending().motions.values()]
    charters = [
        *(charter.encode() for charter in {one.digest(): one for one in council.charters}.values()),
        *(encode(effect.charter) for effect in effects if isinstance(effect, CharterChange)),
    ]
    return {"charter": next((data.hex() for data in charters if compute_digest(data).hex() == digest), None)}


ROUTES = [get_charter, show_rules, show_tasks]
