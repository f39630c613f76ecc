"""Find a counting rule by the name that someone typed."""

from difflib import get_close_matches
from os.path import commonpath

from folkmoot.errors import Refused
from folkmoot_protocol.counting.rules import COUNTING_RULES, CountingRule


def find_rule(name: str) -> CountingRule:
    """Return the counting rule called `name`. The version after the `/` can be omitted if there is only one.

    Raises `Refused` if the name is unknown or ambiguous, with the rules that were probably meant.
    """
    if rule := COUNTING_RULES.get(name):
        return rule
    versions = [rule for full_name, rule in COUNTING_RULES.items() if full_name.partition("/")[0] == name]
    if len(versions) == 1:
        return versions[0]
    suggestions = [
        full_name for full_name in COUNTING_RULES if name and full_name.startswith(name)
    ] or get_close_matches(name, COUNTING_RULES, n=3)
    if len(suggestions) > 1:
        raise Refused("count.rule", f"{name!r} can mean {join_names(suggestions)}. Write the full name.")
    if suggestions:
        raise Refused("count.rule", f"There is no counting rule {name!r}; did you mean {suggestions[0]}?")
    raise Refused("count.rule", f"There is no counting rule {name!r}. There are: {', '.join(_list_rule_families())}.")


def _list_rule_families() -> list[str]:
    """Return one name for each family of counting rules, such as `schulze` or `equal-shares`.

    It is the common beginning of their names. `find_rule` lists the rules for each of them.
    """
    families: dict[str, list[str]] = {}
    for full_name in COUNTING_RULES:
        path = full_name.partition("/")[0].replace("-", "/")
        families.setdefault(path.partition("/")[0], []).append(path)
    return [commonpath(names).replace("/", "-") for names in families.values()]


def join_names(names: list[str], conjunction: str = "or") -> str:
    return names[0] if len(names) == 1 else f"{', '.join(names[:-1])} {conjunction} {names[-1]}"
