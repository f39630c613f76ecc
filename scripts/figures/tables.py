"""The tables of figures. Each function yields a table's headings, and then the rows of the benchmarks that have run."""

from collections.abc import Callable, Iterator, Mapping
from typing import Any, Final

__all__ = ["RESULT_TABLES", "Rows", "describe_headline", "list_setup"]

Rows = Iterator[tuple[str, ...]]
_Results = Mapping[str, Any]
"""The name of a benchmark -> what its `run` returned."""

_PEERS: Final = {"orbitdb": "OrbitDB", "hypercore": "hypercore", "automerge": "automerge-repo (unsigned)"}
_HABITS: Final = {
    "night": "All four are off at night",
    "office": "Two stay on, and two keep office hours",
    "one-dead": "One stays on, two keep office hours, and one is broken",
    "evenings": "Each is on for three hours on most evenings",
    "random": "One stays on, and the others for four hours at a random time of day",
    "pairs": "One stays on, and the others take turns",
    "dead-pairs": "One stays on, two take turns, and one is broken",
    "chain": "They take turns of five hours, which overlap",
    "brief": "They take turns of one hour, which overlap",
    "carried": "No two are ever on together",
}
_PAGES: Final = {
    "*Now*": "…",
    "*Topics*": "…/proposals",
    "a proposal": "…/p/{proposal}",
    "a vote": "…/b/{ballot}",
    "*Us*": "…/us",
    "*Shared costs*": "…/money",
    "*Yearly accounts*": "…/year",
    "search": "…/search?q=larch",
}


def _round(number: float) -> str:
    """Return two significant digits, since further ones differ between runs."""
    return f"{float(f'{number:.2g}'):,.10g}"


def _time(seconds: float) -> str:
    return f"{_round(seconds)} s" if seconds >= 1 else f"{_round(1000 * seconds)} ms"


def _size(size: float) -> str:
    unit, name = next((one for one in ((1e9, "GB"), (1e6, "MB"), (1e3, "kB")) if size >= one[0]), (1, "bytes"))
    return f"{_round(size / unit)} {name}"


def _factor(ratio: float) -> str:
    return f"{_round(ratio)}\N{MULTIPLICATION SIGN}"


def list_setup(run: Mapping[str, Any]) -> Rows:
    """Yield the table that says what was measured, when and on which computer."""
    setup, benchmarks = run["setup"], run["benchmarks"]
    yield "the run", "value"
    yield "commit", f"`{setup['commit'][:10]}`"
    yield "rules", f"`{setup['rules']}`"
    yield "date", ", ".join(sorted({one["date"].partition("T")[0] for one in benchmarks.values()}))
    yield "processor", f"{setup['processor']}, {setup['cores']} cores"
    yield "Python", setup["python"]
    for runs in sorted({one["runs"] for one in benchmarks.values()} - {1}):
        names = sorted(name for name, one in benchmarks.items() if one["runs"] == runs)
        yield f"medians of {runs} runs", ", ".join(f"`{name}`" for name in names)
    if peers := benchmarks.get("peers"):
        for key, name in (_PEERS | {"node": "Node.js"}).items():
            yield name, peers["result"]["versions"][key]


def describe_headline(results: _Results) -> str:
    """Return the rest of the README's sentence on the benchmarks: our processor time, and that of other programs."""
    peers = results.get("peers")
    if peers is None:
        return "nothing has been measured yet."
    fresh = {name: _time(peers[name]["fresh"]["cpu"]) for name in ("folkmoot", "hypercore", "orbitdb")}
    back = {name: _time(peers[name]["back"]["cpu"] / peers["times"]) for name in ("folkmoot", "hypercore")}
    return (
        f"syncing {peers['entries']:,} signed texts takes {fresh['folkmoot']} of processor time "
        f"(hypercore {fresh['hypercore']}, OrbitDB {fresh['orbitdb']}), "
        f"and a restart {back['folkmoot']} (hypercore {back['hypercore']})."
    )


def _list_room_waits(results: _Results) -> Rows:
    if one := results.get("phones"):
        phones, room = one["phones"], one["room"]
        yield f"the voter's page shows her vote, with {phones} phones connected", _time(room["shown"])
        yield "it says that her vote is confirmed", _time(room["confirmed"])


def _list_peer_tasks(peers: Mapping[str, Any]) -> Iterator[tuple[str, str, int]]:
    yield f"sync {peers['entries']:,} texts to a new replica", "fresh", 1
    yield "restart, and receive one more", "back", peers["times"]


def _list_peers(results: _Results) -> Rows:
    yield "task", "Folkmoot", *_PEERS.values(), "our libraries alone"
    if peers := results.get("peers"):
        for label, task, times in _list_peer_tasks(peers):
            for unit, words in (("cpu", "processor time"), ("seconds", "elapsed time")):
                seconds = [peers[name][task][unit] / times for name in ("folkmoot", *_PEERS)]
                cells = [f"**{_time(one)}**" if one == min(seconds) else _time(one) for one in seconds]
                yield f"{label}: {words}", *cells, _time(peers["bare"][task][unit] / times)


def _list_speeds(results: _Results) -> Rows:
    yield "work", "per second", "relative speed"
    for name, verb in (("ingest", "storing"), ("sync", "syncing")):
        if one := results.get(name):
            parts = {
                "plain operations": one,
                "plain operations on two cores": one["two_cores"],
                "comments with their texts": one["comments"],
            }
            for label, part in parts.items():
                yield f"{verb} {label}", _round(part[f"{name}_per_s"]), _round(part["ratio"])
    if one := results.get("federation"):
        label = f"counting {one['casts']:,} votes in {one['tiers']} tiers, for each core"
        yield label, _round(one["casts"] / one["checking"] / one["cores"]), _round(one["ratio"])


def _list_commands(results: _Results) -> Rows:
    yield "command", "processor time", "compared with `moot --help`"
    if one := results.get("commands"):
        yield "`moot --help`", _time(one["help"]), _factor(1)
        fastest, *_, slowest = sorted(one["asks"].values(), key=lambda row: row["seconds"])
        rows = {
            f"the fastest of {len(one['asks'])} commands that only read, such as `moot show`": fastest,
            "the slowest of them": slowest,
        }
        for name in ("moot comment", "moot propose", "moot ballot cast"):
            (rows[f"`{name}`"],) = (row for typed, row in one["signs"].items() if typed.startswith(name))
        for name, row in one.get("stopped", {}).items():
            rows[f"`{name}` while the node is stopped"] = row
        for label, row in rows.items():
            yield label, _time(row["seconds"]), _factor(row["ratio"])


def _list_resources(results: _Results) -> Rows:
    yield "what a node needs", "amount", "benchmark"
    if one := results.get("pages"):
        yield "memory without any council", _size(one["idle"]), "`pages`"
        yield "memory once it has served a page", _size(one["after_page"]), "`pages`"
    if one := results.get("memory"):
        yield "memory for each plain operation", _size(one["bytes_per_operation"]), "`memory`"
        yield "for comparison: memory for each id in a Python dictionary", _size(one["raw_bytes_per_id"]), "`memory`"
        yield "disk space for each plain operation", _size(one["disk_per_operation"]), "`memory`"
    if one := results.get("idle"):
        yield f"the share of a core with {one['councils']} idle councils", f"{_round(100 * one['cpu'])}%", "`idle`"
    if one := results.get("phones"):
        yield (
            f"the share of a core while {one['phones']} idle phones have a page open",
            f"{_round(100 * one['cpu'])}%",
            "`phones`",
        )


def _compare_ages(years: Mapping[str, Any] | None, describe: Callable[[Any], dict[str, str]]) -> Rows:
    if years:
        one, ten = describe(years["one"]), describe(years["ten"])
        yield from ((label, one[label], ten[label]) for label in one)


def _list_years(results: _Results) -> Rows:
    yield "the council", "after one year", "after ten years"
    yield from _compare_ages(results.get("years"), _describe_council)


def _describe_council(age: Mapping[str, Any]) -> dict[str, str]:
    return {
        "operations": f"{age['operations']:,}",
        "disk space": _size(age["disk"]),
        "additional memory for its state": _size(1e6 * age["megabytes"]),
        "loading that state at a start": _time(age["start"]),
        "loading it after an update that makes the node check the log again": _time(age["first_start"]),
        "for comparison: only reading and hashing the log": _time(age["raw"]),
        "the first view of *Now* after a start": _time(age["now"]),
        "preparing the other pages in the background": _time(age["ahead"][0]),
        "writing everyone's daily email": _time(age["mail"]),
        "one member votes, and then everyone opens *Now*: 45 pages in all": _time(age["vote"]),
    }


def _list_old_pages(results: _Results) -> Rows:
    yield "the council's page", "after one year", "after ten years"
    yield from _compare_ages(results.get("years"), _describe_pages)


def _describe_pages(age: Mapping[str, Any]) -> dict[str, str]:
    views, talk = {label: age["pages"][path] for label, path in _PAGES.items()}, age["talk"]
    long = {
        "a long text with many versions and comments": age["revised"],
        f"a talk with {talk['messages']:,} unread messages": talk["times"],
    }
    views |= {label: [times["the first view"], times["later views"]] for label, times in long.items()}
    views["the request with the slowest first view, including exports and the API"] = max(age["pages"].values())
    return {label: f"{_time(first)}, then {_time(later)}" for label, (first, later, *_) in views.items()}


def _list_old_federation(results: _Results) -> Rows:
    yield "the delegate's page", "nothing is new", "after a comment", "after a new epoch"
    if ages := results.get("old_federation"):
        for label, young in ages["one"]["pages"].items():
            page, council = label.split(" ", 1)
            epoch, comment, nothing = (
                f"{_time(one)} → {_time(ten)}" for one, ten in zip(young, ages["ten"]["pages"][label], strict=True)
            )
            yield f"*{page}* {council}", nothing, comment, epoch


def _list_sleeping(results: _Results) -> Rows:
    yield "when the four tellers are on", "ballots counted", "median wait", "longest wait", "votes left out"
    if habits := results.get("sleeping"):
        for habit, one in habits.items():
            counted = one["ballots"] - one["failed"]
            cells = (
                (f"{one['median']:.0f} hours", f"{one['longest']:.0f} hours", str(one["left_out"]))
                if counted
                else ("",) * 3
            )
            yield _HABITS[habit], f"{counted} of {one['ballots']}", *cells


def _list_secret_votes(results: _Results) -> Rows:
    yield "voters", "all tellers together", "each other node", "each other node, if the vote is open", "size in the log"
    for voters, one in results.get("secret", {}).items():
        yield voters, *(_time(one[key]) for key in ("tellers_s", "node_s", "open_node_s")), _size(1e6 * one["log_mb"])


def _list_visits(results: _Results) -> Rows:
    yield "visit", "round trips", "data", "wait"
    if one := results.get("loading"):
        labels = {
            "first page": "a member's first page",
            "returning": "a later visit",
            "sign-in expired": "a visit after her sign-in has expired",
        }
        for key, label in labels.items():
            visit = one["visits"][key]
            yield label, str(visit["round_trips"]), _size(1000 * visit["kb"]), _time(visit["seconds"])


def _list_large_votes(results: _Results) -> Rows:
    yield "page during a vote", "50 members", "500 members"
    if one := results.get("pages"):
        labels = {
            "Now": "*Now*",
            "vote": "the vote's form",
            "vote with all answers": "the vote with everyone's answers",
        }
        for page, label in labels.items():
            yield label, *(_time(one["pages"][members][page]) for members in ("50", "500"))


def _list_waits(results: _Results) -> Rows:
    yield "what someone waits for", "elapsed time", "benchmark"
    for label, wait in _list_room_waits(results):
        yield label, wait, "`phones`"
    if one := results.get("heard"):
        yield (
            "a comment appears on another node's page",
            f"{_time(one['median'])}, at worst {_time(one['worst'])}",
            "`heard`",
        )
    if one := results.get("gate"):
        through, without = (_time(one["ways"][way]["new"]) for way in ("gate", "without"))
        yield "a page loads through a gate", f"{through}, or {without} without one", "`gate`"
    if passed := results.get("old_federation", {}).get("passed"):
        (few, small), (many, large) = passed.items()
        for page, seconds in large.items():
            yield (
                f"{page} after 52 passed questions, with {many} communes (processor time)",
                f"{_time(seconds)}, or {_time(small[page])} with {few}",
                "`old_federation`",
            )
    if one := results.get("restart"):
        for label, part in (("plain operations", one), ("comments", one["comments"])):
            yield (
                f"a starting node loads {_round(part['operations'])} {label}",
                f"{_time(part['seconds'])}, or {_time(part['first_seconds'])} the first time",
                "`restart`",
            )
    if one := results.get("demo"):
        yield "`make demo` shows its first proposal", _time(one["story"]["proposal"]), "`demo`"
        yield "`make demo` ends", _time(one["story"]["end"]), "`demo`"


RESULT_TABLES: Final = (
    _list_peers,
    _list_speeds,
    _list_commands,
    _list_resources,
    _list_years,
    _list_old_pages,
    _list_old_federation,
    _list_sleeping,
    _list_secret_votes,
    _list_visits,
    _list_large_votes,
    _list_waits,
)
"""The tables of results in docs/figures.md."""
