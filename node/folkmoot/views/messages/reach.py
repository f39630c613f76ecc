"""Say whether other computers can connect to this one, and what to do if they cannot."""

from datetime import UTC, datetime
from typing import Final

from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE, Language, gettext_noop
from folkmoot.views.schemas.nodes import ReachAnswer

PORT_QUESTION: Final = (
    "Computers outside your home cannot reach this one. Shall Folkmoot ask your router to open a port? Anyone on the "
    "internet could then contact Folkmoot here, but could not read a private council."
)
SIMILAR_NETWORKS: Final = gettext_noop(
    "On this system, Folkmoot cannot tell routers apart. If you allow a port, it also asks for one in other networks that use the same addresses, such as a café’s."
)
_GATE_ADVICE: Final = "A gate can pass connections on: moot gate use INVITATION --meeting"
_WAYS: Final = {
    "router": gettext_noop("The router has opened a port."),
    "gate": gettext_noop("This computer is connected to a gate, which passes connections on."),
    "address": gettext_noop("This computer gives out a public address."),
}
_BLOCKED: Final = {
    "router": gettext_noop("The router has opened a port, but nothing arrives. Check this computer’s firewall."),
    "address": gettext_noop(
        "This computer gives out a public address, but nothing arrives there. Check the router and this computer’s firewall."
    ),
}
_ROUTER_PROBLEMS: Final = {
    "asking": gettext_noop("Folkmoot is asking the router to open a port."),
    "refused": gettext_noop("The router did not open a port."),
    "nested": gettext_noop(
        "Your router has no public address. It may be behind another one, perhaps your provider’s. Opening a port will not help."
    ),
    "closing": gettext_noop("The router has not confirmed that the port is closed. It closes within an hour."),
    "away": gettext_noop(
        "A port may only be opened in the network where you allowed it. This computer is not there now."
    ),
}
_ONLY_PERMANENT: Final = gettext_noop(
    "The router only opens ports permanently. Folkmoot does not ask for that, because the port could stay open when Folkmoot is off. You can forward a port in the router’s settings."
)


def format_check_time(reach: ReachAnswer) -> str:
    """Return the hour of the latest attempt for a terminal, such as `14:05`. Empty if there was none."""
    return "" if reach.checked is None else f"{datetime.fromtimestamp(reach.checked / 1000, UTC).astimezone():%H:%M}"


def has_failed_check(reach: ReachAnswer | None) -> bool:
    """Return whether other computers report that the addresses which this one gives out do not lead to it."""
    return reach is not None and reach.state in ("blocked", "elsewhere")


def describe_reach(reach: ReachAnswer, checked_text: str, language: Language = TERMINAL_LANGUAGE) -> str:
    """Return one or more sentences on whether other computers can connect, and how that is known.

    checked_text: `reach.checked` as the reader writes a time.
    """
    problem = _ONLY_PERMANENT if reach.only_permanent else _ROUTER_PROBLEMS.get(reach.router)
    if reach.state == "reachable" and reach.way == "gate":
        text = language.gettext(
            "Other computers can connect to this one through a gate (checked at %(time)s).", time=checked_text
        )
    elif reach.state == "reachable" and reach.way == "ipv6":
        text = language.gettext(
            "Computers that have IPv6 can connect to this one (checked at %(time)s). Others may not be able to.",
            time=checked_text,
        )
    elif reach.state == "reachable":
        text = language.gettext("Other computers can connect to this one (checked at %(time)s).", time=checked_text)
    elif reach.state == "untried":
        untried = (
            language.gettext("No other computer has tried it yet.")
            if reach.checked is None
            else language.gettext("No other computer has tried it in the last day.")
        )
        text = " ".join([language.gettext(_WAYS[reach.way or "address"]), untried])
    elif reach.state == "blocked":
        text = language.gettext(_BLOCKED["router" if reach.way == "router" else "address"])
    elif reach.state == "elsewhere":
        text = language.gettext(
            "Another computer sees this one at %(address)s, which is not an address that it gives out. So the others may not find it.",
            address=reach.seen_at or "",
        )
    elif reach.state == "gate-lost":
        text = language.gettext("The gate that passes connections on to this computer cannot be reached.")
    elif problem is not None:
        return language.gettext(problem)
    else:
        return language.gettext("This computer has no address at which computers outside its network can reach it.")
    if has_failed_check(reach) and reach.witnesses == 1:
        text += " " + language.gettext("Only one computer reports this, and the fault may be on its side.")
    is_settled = reach.state == "reachable" and reach.way != "ipv6" and reach.router != "closing"
    return text if is_settled or problem is None else " ".join([text, language.gettext(problem)])


def advise_on_reach(reach: ReachAnswer) -> str | None:
    """Return what to type so that other computers can connect, or None if there is nothing to do."""
    if reach.state == "gate-lost":
        return "Check this computer's network, or ask the gate's administrator."
    if reach.state == "reachable" or reach.way == "gate" or reach.router == "asking":
        return None
    if reach.state == "elsewhere" and reach.way != "router":
        return "Look up your public address in the router's settings. If it has changed, correct 'announce' in settings.toml, and restart the node."
    if has_failed_check(reach):
        return f"To try again: moot node port check. {_GATE_ADVICE}"
    if reach.state == "untried" and reach.router not in _ROUTER_PROBLEMS:
        return None
    if reach.router in ("refused", "nested"):
        return _GATE_ADVICE
    port_advice = "" if reach.router == "unavailable" else " To ask the router for a port: moot node port open."
    return f"That is fine if another computer of your council is reachable.{port_advice} {_GATE_ADVICE}"
