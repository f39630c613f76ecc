"""Generate docs/reference/errors.md from the places in the source that create an error with a rule."""

import ast
import re
import tomllib
from collections import Counter, defaultdict
from collections.abc import Iterator
from functools import cache
from itertools import groupby
from pathlib import Path
from statistics import fmean

from folkmoot.api.app import HTTP_ERROR_TEXTS
from scripts.command_reference import escape_markdown
from scripts.links import ROOT

__all__ = ["ERRORS", "choose_sentence", "collect_rules", "error_reference", "find_rules"]

ERRORS = ROOT / "docs" / "reference" / "errors.md"
_CREATORS = {
    "Malformed": 0,
    "Refusal": 0,
    "Refused": 0,
    "RefusalFrame": 0,
    "UnknownPath": 0,
    "_EmptyTokenFile": 0,
    "failed": 0,  # of ProgressAnswer, whose rule `wait_for` raises
    "LineError": 1,
    "raise_file_error": 1,
}
"""What creates an error -> the position of the rule among its arguments. The message follows."""
_MEANINGS = Path(__file__).with_name("error_meanings.toml")
_MIN_WORDS = 3
_PLACEHOLDER = re.compile(r"‹(.*?)›")
_HEAD = """# Error rules

`make docs` writes this page from the source code. An error of [the API](api.md), of the library, or of a command with [`--json-errors`](../guides/scripting.md#handle-errors-in-a-script)
has a `rule`, which is a stable name for programs, and a `message` for people, which can change.

A rule can have several causes. Its line here sums them up, or gives a typical one, with the parts that vary in *italics*. The `message` names the actual cause, and usually what to do.

Treat a rule that you do not know like any other refusal: later versions add rules, and a node passes on those of plug-ins, halls, gates and other nodes."""


def error_reference() -> dict[Path, str]:
    """Return the text of the list of rules. Raise `ValueError` if a rule's meaning is missing, or has no rule."""
    rules, meanings = collect_rules(), tomllib.loads(_MEANINGS.read_text("utf-8"))
    sentences = {rule: meanings.get(rule) or choose_sentence(rule, messages) for rule, messages in rules.items()}
    if wrong := [rule for rule in sentences | meanings if not sentences.get(rule)]:
        raise ValueError(f"Add or remove these rules in {_MEANINGS.name}: {', '.join(wrong)}")
    parts = [_HEAD]
    for letter, names in groupby(sorted(rules, key=str.lower), key=lambda name: name[0].upper()):
        parts += [f"## {letter}", "\n".join(f"- `{name}`: {sentences[name]}" for name in names)]
    return {ERRORS: "\n\n".join(parts) + "\n"}


def choose_sentence(rule: str, messages: list[str]) -> str:
    """Return the most typical first sentence of a rule's messages in Markdown, or "" if none says enough.

    That is the one whose words occur most in the rule's name and in the other messages.
    """
    sentences = [re.split(r"[.?](?: |‹)|; |: (?=moot )", message)[0].rstrip(".") for message in messages]
    words = {one: re.findall(r"\w+", _PLACEHOLDER.sub("", one).lower()) for one in sentences}
    counts = Counter(word for found in words.values() for word in set(found) if len(word) > 3)
    counts.update(re.findall(r"\w+", rule) * len(messages))
    telling = [one for one in words if len(words[one]) >= _MIN_WORDS]
    if not telling:
        return ""
    best = max(telling, key=lambda one: fmean(counts[word] for word in words[one]))
    best = re.sub(r"^[a-z]+ ", lambda word: word[0].capitalize(), best)  # but not ssh-agent
    return _PLACEHOLDER.sub(r"*\1*", escape_markdown(best.replace("›‹", "› ‹"))).replace("*…*", "…") + "."


@cache
def collect_rules() -> dict[str, list[str]]:
    """Return each rule with its different messages."""
    rules = defaultdict(list, {rule: [message] for rule, message in HTTP_ERROR_TEXTS.values()})
    # With strict handling, the state of an operation is its rule if it has no other.
    rules["waiting"].append("The operation waits for earlier operations, or for a later version of Folkmoot.")
    for path in sorted([ROOT / "cli.py", *ROOT.glob("node/**/*.py"), *ROOT.glob("protocol/**/*.py")]):
        source = path.read_text()
        if re.search(rf'({"|".join(_CREATORS)})[()]|rule: str, message|{{\s*"rule": ', source):
            for rule, message in find_rules(source):
                if message not in rules[rule]:
                    rules[rule].append(message)
    rules.pop("string", None)  # This is the type of `rule` in the OpenAPI schema.
    return dict(rules)


def find_rules(source: str) -> Iterator[tuple[str, str]]:
    """Yield the rule and the message of each error that a module creates.

    Raise `ValueError` if a rule is computed, since the list would then be incomplete.
    """
    module = ast.parse(source).body
    creators = _CREATORS | dict(_find_own_creators(module))
    for definition in module:
        is_error = isinstance(definition, ast.ClassDef) and any(
            ast.unparse(base) in creators for base in definition.bases
        )
        nodes = list(ast.walk(definition))
        scope = [node for node in (*nodes, *module) if isinstance(node, ast.Assign | ast.AnnAssign)]
        for node in nodes:
            values = _read_fields(node, creators | {"__init__": 0} if is_error else creators)
            if "rule" in values and "message" in values:
                for rule in _resolve(values["rule"], scope):
                    for message in _read_messages(values["message"], scope):
                        yield rule, " ".join(message.split())


def _find_own_creators(module: list[ast.stmt]) -> Iterator[tuple[str, int]]:
    """Yield a module's functions that take a rule and a message, as in `_CREATORS`."""
    for node in module:
        if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
            names = [argument.arg for argument in node.args.args]
            if "rule" in names and "message" in names:
                yield node.name, names.index("rule")


def _read_fields(node: ast.AST, creators: dict[str, int]) -> dict[object, ast.expr]:
    """Return the values that a call or a dictionary has, by name."""
    match node:
        case ast.Call(ast.Name("partial"), [ast.Name(name), *args], keywords) | ast.Call(
            ast.Name(name) | ast.Attribute(attr=name), args, keywords
        ):
            given = zip(("rule", "message"), args[creators.get(name, len(args)) :], strict=False)
            return dict([*given, *((keyword.arg, keyword.value) for keyword in keywords)])
        case ast.Dict(keys, values):
            return {key.value: value for key, value in zip(keys, values, strict=True) if isinstance(key, ast.Constant)}
    return {}


def _list_assigned(name: str, scope: list[ast.Assign | ast.AnnAssign]) -> Iterator[ast.expr]:
    """Yield the values that are assigned to a variable, or to a tuple that begins with it."""
    for node in scope:
        match node.targets[0] if isinstance(node, ast.Assign) else node.target:
            case ast.Name(target) | ast.Tuple([ast.Name(target), *_]) if target == name and node.value:
                yield node.value


def _resolve(rule: ast.expr, scope: list[ast.Assign | ast.AnnAssign]) -> list[str]:
    """Return the rules that an expression can stand for, without those that it only passes on from another error."""
    match rule:
        case ast.Constant(value):
            return [value] if isinstance(value, str) else []
        case (
            ast.Attribute()
            | ast.Subscript(slice=ast.Constant())
            | ast.Call(ast.Name("str" | "_read_text" | "clean_text"))
        ):
            return []
        case ast.Name(name):
            parts = list(_list_assigned(name, scope))
        case ast.IfExp(_, first, second) | ast.Call(ast.Attribute(ast.Name("rules") as first, "get"), [_, second]):
            parts = [first, second]
        case ast.BoolOp(values=values) | ast.Dict(values=values):
            parts = values
        case ast.Tuple([only, *_]) | ast.Call(ast.Name("getattr") | ast.Attribute(attr="get"), [_, *_, only]):
            parts = [only]
        case _:
            raise ValueError(f"Write out the rule {ast.unparse(rule)}, so that it can be listed in {ERRORS.name}.")
    return [found for part in parts for found in _resolve(part, scope)]


def _read_messages(message: ast.expr, scope: list[ast.Assign | ast.AnnAssign]) -> list[str]:
    """Return the texts that an expression can stand for, with ‹a name› for what is only known at run time."""
    match message:
        case ast.Constant(str(text)):
            return [text]
        case ast.JoinedStr(parts):
            return ["".join(_read_messages(part, scope)[0] for part in parts)]
        case ast.BinOp(left, ast.Add(), right):
            return [_read_messages(left, scope)[0] + _read_messages(right, scope)[0]]
        case ast.IfExp(_, first, second):
            return _read_messages(first, scope) + _read_messages(second, scope)
        case ast.Name(name) if len(values := list(_list_assigned(name, scope))) == 1:
            return _read_messages(values[0], [])
    return [f"‹{_name_value(message)}›"]


def _name_value(value: ast.expr) -> str:
    """Return words for a part of a message that varies, taken from its variable."""
    match value:
        case ast.Attribute(attr="strerror"):
            return "reason"
        case ast.Name(name) | ast.Attribute(attr=name) | ast.Subscript(slice=ast.Constant(str(name))):
            return "N" if re.match("_?(MAX|MIN)_", name) else name.strip("_").replace("_", " ").lower()
        case ast.Call(ast.Name("len")):
            return "N"
        case ast.FormattedValue(part) | ast.Subscript(part) | ast.BinOp(part) | ast.Call(args=[part, *_]):
            return _name_value(part)
    return "…"
